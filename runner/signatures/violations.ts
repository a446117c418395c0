/** Lists the violations of a run, from its checks, its findings and its replay. */
import { groupBy } from '../../base/group-by.ts';
import { type CheckResult, violationsOf } from '../../checker/checker.ts';
import type { BriefFinding } from '../../checker/contract/finding.ts';
import { declarationOf, harmOf } from '../../checker/rows/catalogue.ts';
import type { Headline } from '../../reports/model/run-summary.ts';
import { checkOf } from '../../rules/catalogue/index.ts';
import { type Evidence, shareTransaction } from '../../rules/evidence.ts';
import { harmsData } from '../../rules/harm.ts';
import { keyOf, type ViolationIdentity } from '../../rules/identity.ts';
import type { Violation } from '../../rules/violation.ts';
import { identityInEntry } from './entry.ts';
import { identify, identityIn, signatureOf } from './signature.ts';

/** The parts of a run's report that name violations. */
export interface CheckedRun extends Pick<CheckResult, 'verdict' | 'cause'> {
  /** The check that decided the verdict. */
  readonly check?: string;
  readonly checks: readonly Omit<CheckResult, 'examined' | 'unit'>[];
  readonly findings?: readonly BriefFinding[] | undefined;
}

/** The check of a violation that only the recorded replay has seen. */
export const REPLAY = 'replay';

type Facts = Pick<Violation, 'check' | 'cause'> & {
  readonly [Name in 'harm' | 'component' | 'atUs']?: Violation[Name] | undefined;
};

/** Completes a violation with what its rule declares. */
export function summaryOf(identity: ViolationIdentity, facts: Facts): Violation {
  const { check, cause, atUs, harm = harmOf(identity) } = facts;
  const { component = declarationOf(identity.rule)?.component ?? 'unknown' } = facts;
  const time = atUs !== undefined && { atUs };
  return { signature: signatureOf(identity), ...identity, check, harm, component, cause, ...time };
}

/** The reason why a run has no verdict. It has no harm. */
export function withoutVerdict(check: string, cause: string): Violation {
  const identity = identify({ name: check, cause });
  return { signature: signatureOf(identity), ...identity, check, component: 'unknown', cause };
}

/** Each identity once. The first has decided the verdict, and the expected ones come last. */
export function violationsOfRun(run: CheckedRun): Violation[] {
  const { verdict, cause, checks, findings = [] } = run;
  const deciding = checks.filter(({ name }) => name === run.check);
  const ordered = [...new Set([...deciding, ...checks])];
  const ofFindings = findings.map(ofFinding);
  const all = [
    ...(verdict === 'unknown' ? [withoutVerdict(deciding[0]?.name ?? 'run', cause)] : []),
    ...withLinks(ordered.flatMap(ofCheck)),
    ...ofFindings.filter(({ isExpected }) => !isExpected),
    ...checks.flatMap(expectedOfCheck),
  ];
  // A check names only its worst finding, and does not know whether that corrupts data.
  const withKnownHarm = (one: Violation): Violation => {
    const { harm, isKnownDefect } =
      ofFindings.find(({ variant }) => one.finding && variant === one.variant) ?? {};
    return { ...one, ...(harm && { harm }), ...(isKnownDefect && { isKnownDefect }) };
  };
  const byIdentity = groupBy(all, (one) => `${keyOf(one)} ${one.isExpected}`);
  return [...byIdentity.values()].map(([first]) => withKnownHarm(first));
}

/** Adds the cause that the replay has found. One that it only suspects is left out. */
export function withTracedCause(
  violations: readonly Violation[],
  headline: Headline | undefined,
): readonly Violation[] {
  const { symptom, sentence = '', evidence } = headline ?? {};
  const rule = symptom === undefined ? undefined : evidence?.subRule;
  if (rule === undefined || violations.some(({ isTraced }) => isTraced)) return violations;
  const listed = violations.find((one) => one.rule === rule && !one.isExpected);
  if (listed) return violations.map((one) => (one === listed ? { ...one, isTraced: true } : one));
  const facts = { check: REPLAY, cause: sentence, component: evidence?.component };
  return [...violations, { ...summaryOf({ rule }, facts), isTraced: true }];
}

type WithEvidence = readonly [Violation, Evidence | undefined];

/** Links damaged data to the first other violation by one of its transactions. */
function withLinks(all: readonly WithEvidence[]): Violation[] {
  return all.map(([violation, evidence]) => {
    if (!harmsData(violation.harm)) return violation;
    const [linked] =
      all.find(([other, its]) => other !== violation && shareTransaction(evidence, its)) ?? [];
    return linked === undefined ? violation : { ...violation, linkedTo: linked.signature };
  });
}

function ofCheck(check: CheckedRun['checks'][number]): WithEvidence[] {
  const { name, verdict, cause } = check;
  const stated = violationsOf(check);
  // A check that names no rule is identified by its name and its sentence.
  if (verdict === 'invalid' && stated.length === 0)
    return [[summaryOf(identify({ name, cause }), { check: name, cause }), undefined]];
  return stated.map((one) => {
    const facts = { check: name, cause: one.cause, harm: one.harm, atUs: one.atUs };
    const component = one.evidence?.component;
    const summary = summaryOf(identify({ name, ...one }), { ...facts, component });
    if (one.affected === undefined) return [summary, one.evidence];
    const { total, unit } = one.affected;
    return [{ ...summary, affected: { total, unit } }, one.evidence];
  });
}

function ofFinding(finding: BriefFinding): Violation {
  const { rule, name, signature, firstAtUs, isExpected, knownDefect } = finding;
  const summary = summaryOf(identityIn(signatureOf({ rule, variant: name })), {
    check: checkOf(rule),
    cause: signature,
    atUs: firstAtUs,
    harm: knownDefect?.corruptsData && 'corrupt data',
  });
  return {
    ...summary,
    ...(isExpected && { isExpected }),
    ...(knownDefect && { isKnownDefect: true }),
  };
}

function expectedOfCheck({ name, expected = [] }: CheckedRun['checks'][number]): Violation[] {
  return expected.map(({ signature, ...facts }) => ({
    ...summaryOf(identityInEntry(signature, name), { check: name, ...facts }),
    isExpected: true,
  }));
}

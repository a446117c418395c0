/** Applies labels to the result of a run. What does not fail it becomes an expected violation. */
import {
  type CheckResult,
  type RenderedViolation,
  violationsOf,
} from '../../../checker/checker.ts';
import { under } from '../../../checker/contract/contract-checker.ts';
import { type ContractFinding, worstFirst } from '../../../checker/contract/finding.ts';
import { signaturesToExpect } from '../../../checker/contract/known-defects.ts';
import type { ComparisonFacts } from '../../../reports/wording/base-answer.ts';
import { checkOf } from '../../../rules/catalogue/index.ts';
import type { Label } from '../../../rules/label.ts';
import { say } from '../../../rules/message.ts';
import { renderCause } from '../../../rules/render.ts';
import { violationOf } from '../../../rules/violation.ts';
import { acceptExpected, withExpected } from '../../../runner/phases/expected-violations.ts';
import type { PhasesInput, PhasesResult } from '../../../runner/phases/input-and-result.ts';
import { withMissingWork } from '../../../runner/phases/work-done.ts';
import { isListed } from '../../../runner/signatures/entry.ts';

export interface Labels extends ComparisonFacts {
  /** By the entry of `expected-findings` that would accept the violation. */
  readonly labels: ReadonlyMap<string, Label>;
  /** Those of the run and of the comparison, each with the example that has decided its label. */
  readonly findings: readonly ContractFinding[];
}

export function labelledResult(
  result: PhasesResult,
  { findings: given, ...base }: Labels,
  input: Pick<PhasesInput, 'server'>,
): PhasesResult {
  const { labels, incomplete } = base;
  const findings = given
    .map((finding) => {
      const label = labels.get(finding.name);
      return label ? { ...finding, label, isExpected: !label.fails } : finding;
    })
    .sort((a, b) => Number(a.isExpected) - Number(b.isExpected) || worstFirst(a, b));
  const accepted = [...labels].flatMap(([entry, { fails }]) => (fails ? [] : [entry]));
  const relabelled = result.checks.map((check) => {
    const own = findings.filter(({ rule, label }) => label && checkOf(rule) === check.name);
    const others = accepted.filter((entry) => !own.some(({ name }) => name === entry));
    return withFindings(acceptExpected(check, others), own);
  });
  const checks = withMissingWork({ ...result, checks: relabelled }, input);
  const failing = findings.filter(({ label }) => label?.fails).map(({ signature }) => signature);
  const isAccepted = (entry: string): boolean => accepted.some((one) => isListed(one, [entry]));
  const unneeded = entriesOfPassingOnly(findings);
  const offered = (result.unexpected ?? []).filter((entry) => !unneeded.includes(entry));
  const unexpected = [...new Set([...offered, ...failing])];
  const isInvalid = checks.some(({ verdict }) => verdict === 'invalid');
  return {
    ...result,
    checks: incomplete === undefined ? checks : leftOpen(checks, incomplete),
    contract: result.contract && {
      ...result.contract,
      findings: findings.filter(({ label }) => label?.partOf === undefined),
    },
    unexpected: isInvalid ? unexpected.filter((entry) => !isAccepted(entry)) : [],
    base,
  };
}

/** A run offers all signatures of a finding's defect, which an inherited one does not need. */
export function entriesOfPassingOnly(findings: readonly ContractFinding[]): string[] {
  const entriesOf = (isPassing: boolean): string[] =>
    findings
      .filter(({ label }) => (label?.fails === false) === isPassing)
      .flatMap(signaturesToExpect);
  const needed = entriesOf(false);
  return entriesOf(true).filter((entry) => !needed.includes(entry));
}

/** The first check is `run.complete`. */
function leftOpen([complete, ...others]: readonly CheckResult[], cause: string): CheckResult[] {
  if (complete === undefined) return [];
  const isDecided = complete.verdict === 'valid';
  return [isDecided ? { ...complete, verdict: 'unknown', cause } : complete, ...others];
}

/** The check with its labelled findings. A failing one shows the script that was repeated. */
function withFindings(check: CheckResult, findings: readonly ContractFinding[]): CheckResult {
  if (findings.length === 0) return check;
  const stated = violationsOf(check);
  const names = findings.map(({ name }) => name);
  const kept = stated.filter(({ variant = '' }) => !names.includes(variant));
  const failing = findings
    .filter(({ isExpected }) => !isExpected)
    .map((finding) => {
      const own = stated.find(({ variant }) => variant === finding.name);
      return own && finding.label?.repeatedBy === 'seed' ? own : violationOfFinding(finding);
    });
  const expected = findings
    .filter(({ isExpected }) => isExpected)
    .map(({ signature, observed }) => ({ signature, cause: observed }));
  const { rule, atUs, message, evidence, variant, site, harm, chain, alsoViolated, ...counts } =
    check;
  const rest = withExpected({ ...counts, ops: [] }, expected);
  const [first, ...others] = [...failing, ...kept];
  if (first === undefined) {
    if (check.verdict !== 'invalid') return rest;
    return {
      ...rest,
      verdict: check.undecided ? 'unknown' : 'valid',
      cause: check.undecided ?? '',
    };
  }
  const examined = Math.max(1, check.examined);
  const also = others.length > 0 && { alsoViolated: others };
  return { ...rest, verdict: 'invalid', examined, ...first, ...also };
}

function violationOfFinding(finding: ContractFinding): RenderedViolation {
  const { rule, firstAtUs, signature, name, expected, observed, sql } = finding;
  const violation = violationOf(rule, firstAtUs, {
    message: say`${under(finding)}${observed}${{ detail: say` (${signature})` }}`,
    variant: name,
    evidence: { kind: 'symptom', expected, observed, statement: { sql } },
  });
  return { ...violation, cause: renderCause(violation) };
}

/** Seeds with equal signatures have probably found the same defect. */

import { groupBy } from '../../base/group-by.ts';
import {
  isOfFinding,
  signatureOfCheck,
  signatureOfText,
} from '../../checker/violation-signature.ts';
import type { Signatures } from '../../reports/causes.ts';
import type { RunSummary } from '../../reports/model/run-summary.ts';
import { checkOf } from '../../rules/catalogue/index.ts';
import { type DecidedRun, decidingCheckOf } from '../store/deciding-check.ts';

/** A failure of a run that is independent of the one that decided its verdict. */
export interface FurtherFailure extends Signatures {
  readonly check: string;
  readonly cause: string;
}

/**
 * The signatures of a run. Each finding names its own cause, so it is a
 * failure of its own. The other violations are taken for the symptoms of one.
 */
export function signaturesOf(
  summary: DecidedRun & Partial<Pick<RunSummary, 'findings' | 'memory'>>,
): Signatures & { readonly further?: readonly FurtherFailure[] } {
  const { verdict, cause, checks } = summary;
  if (verdict === 'valid') return { signature: '' };
  const deciding = decidingCheckOf(summary);
  const signature =
    deciding?.rule === undefined
      ? signatureOfText(deciding?.name ?? 'run', cause)
      : signatureOfCheck(deciding);
  const violations = checks
    .filter((check) => check.verdict === 'invalid')
    .map((check) => ({
      signature: signatureOfCheck(check),
      check: check.name,
      cause: check.cause,
    }));
  // A check names only its worst finding.
  const findings = (summary.findings ?? [])
    .filter(({ isExpected }) => !isExpected)
    .map((one) => ({
      signature: `${one.rule}: ${one.name}`,
      check: checkOf(one.rule),
      cause: one.signature,
    }));
  const others = [...groupBy([...violations, ...findings], (one) => one.signature)].flatMap(
    ([other, [first]]) => (other === signature ? [] : first),
  );
  const further: FurtherFailure[] = others.filter((one) => isOfFinding(one.signature));
  const symptoms = others.filter((one) => !isOfFinding(one.signature));
  const [first, ...rest] = symptoms;
  const alsoOf = (alike: readonly Signatures[]): Pick<Signatures, 'also'> => {
    const also = new Set([...alike.map((one) => one.signature), ...unreportedRules(summary)]);
    return also.size === 0 ? {} : { also: [...also] };
  };
  if (first !== undefined && isOfFinding(signature)) further.push({ ...first, ...alsoOf(rest) });
  const leading = { signature, ...(!isOfFinding(signature) && alsoOf(symptoms)) };
  // Simulated nodes and their client report one defect of memory control under different rules.
  const ofMemory = [leading, ...further]
    .map((one) => one.signature)
    .filter((one) => summary.memory !== undefined && /^(?:quota|memory)\./.test(one));
  return {
    ...linked(leading, ofMemory),
    ...(further.length > 0 && { further: further.map((one) => linked(one, ofMemory)) }),
  };
}

/** Gives a failure the other signatures of a group, if it belongs to that group. */
function linked<Failure extends Signatures>(failure: Failure, group: readonly string[]): Failure {
  const { signature, also = [] } = failure;
  if (group.length < 2 || !group.includes(signature)) return failure;
  return { ...failure, also: [...also, ...group.filter((other) => other !== signature)] };
}

/** A check reports only its first violated rule, and the cause of a symptom shows in the replay. */
function unreportedRules({ checks, headline }: Pick<RunSummary, 'checks' | 'headline'>): string[] {
  const traced = headline?.symptom === undefined ? undefined : headline.evidence?.subRule;
  return [...checks.flatMap(({ alsoViolated = [] }) => alsoViolated), traced ?? []].flat();
}

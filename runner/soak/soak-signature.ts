/** Seeds with equal signatures have probably found the same defect. */

import { groupBy } from '../../base/group-by.ts';
import { namesFinding } from '../../checker/contract/signature.ts';
import type { Signatures } from '../../reports/causes.ts';
import type { RunSummary, SummaryCheck } from '../../reports/model/run-summary.ts';
import { checkOf, isInvariant, isSubRule } from '../../rules/catalogue/index.ts';
import { type DecidedRun, decidingCheckOf } from '../store/deciding-check.ts';

/** Longer texts are truncated. */
const TEXT_CHARS = 160;

/**
 * The data that varies between occurrences of one text, such as times and ids, in order. No pattern
 * depends on wording.
 */
const INCIDENTAL: readonly (readonly [RegExp, string])[] = [
  [/\s+/g, ' '],
  [/"[^"]*"/g, '"…"'],
  [/(?:file:\/\/)?(?:\/[\w.@+-]+)+\/([\w.-]+)/g, '$1'],
  [/\b(?:\d+(?:\.\d+)?(?:h|ms|us|µs|m|s))+\b/g, 'T'],
  [/\b\d+:\d\d:\d\d(?:\.\d+)?\b/g, 'T'],
  [/\b(?=[0-9a-f]*\d)(?=[0-9a-f]*[a-f])[0-9a-f]{8,}\b/gi, 'X'],
  [/[-−]?\d+(?:[.,]\d+)*/g, 'N'],
  [/N(?:, N)+/g, 'N, …'],
];

/** The signature of a failure that has only a text: a crash, or the reason for no verdict. */
export function signatureOfText(check: string, text: string): string {
  const masked = INCIDENTAL.reduce((left, [part, by]) => left.replace(part, by), text).trim();
  return `${check}: ${masked.length > TEXT_CHARS ? `${masked.slice(0, TEXT_CHARS - 1)}…` : masked}`;
}

/** Rules of cases that compare results under a quota. Their variant is the name of a finding. */
const SAME_ANSWER: readonly string[] = ['ledger.same-answer', 'generated-sql.quota'];

/** The signature of a violation is its rule and its variant. */
function signatureOfCheck({ name, cause, rule, variant }: SummaryCheck): string {
  if (rule === undefined) return signatureOfText(name, cause);
  const violated = isInvariant(rule) || isSubRule(rule) ? rule : name;
  if (variant === undefined) return violated;
  if (SAME_ANSWER.includes(rule) && namesFinding(variant)) return `quota.same-answer: ${variant}`;
  // A single word is a name or a code, whose digits matter.
  return /\s/.test(variant) ? signatureOfText(violated, variant) : `${violated}: ${variant}`;
}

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
  summary: DecidedRun & Pick<RunSummary, 'findings'>,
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
  return {
    signature,
    ...(!isOfFinding(signature) && alsoOf(symptoms)),
    ...(further.length > 0 && { further }),
  };
}

/** A check reports only its first violated rule, and the cause of a symptom shows in the replay. */
function unreportedRules({ checks, headline }: Pick<RunSummary, 'checks' | 'headline'>): string[] {
  const traced = headline?.symptom === undefined ? undefined : headline.evidence?.subRule;
  return [...checks.flatMap(({ alsoViolated = [] }) => alsoViolated), traced ?? []].flat();
}

export function isOfFinding(signature: string): boolean {
  return /^(?:quota|servers)\./.test(signature) && namesFinding(signature.split(': ')[1] ?? '');
}

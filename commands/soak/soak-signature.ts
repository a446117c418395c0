import type { Signatures } from '../../reports/causes.ts';
import type { RunSummary } from '../../reports/model/run-report.ts';

/** Longer signatures are truncated. */
const SIGNATURE_CHARS = 160;

/**
 * Details that vary between occurrences of one failure, such as times, nodes and operations. The
 * rules are applied in order.
 */
const INCIDENTAL: readonly (readonly [RegExp, string])[] = [
  [/\s+/g, ' '],
  [/ \((?:and \d+ more|operation \d+)\)/g, ''],
  [/ \((?:[\w-]+ × \d+(?:, )?)+\)$/, ''],
  // The fault that was active on a node.
  [/\b((?:tikv|tidb|pd)-\d+), [a-z ]+ \d[^,]*,/g, '$1'],
  [/\b(no answer|no response) within .*/, '$1'],
  [/ on key .* (cannot be linearized)\b.*/, ' $1'],
  [/\b(saw only part|dependency cycle|overwrote the update|only half of transfer)\b.*/, '$1'],
  [/"[^"]*"/g, '"…"'],
  [/(?:file:\/\/)?(?:\/[\w.@+-]+)+\/([\w.-]+)/g, '$1'],
  [/\b(tikv|tidb|pd|acc|conn|client|worker|region|store)([-_ #]?)\d+\b/gi, '$1$2N'],
  [/\b(?:\d+(?:\.\d+)?(?:h|ms|us|µs|m|s))+\b/g, 'T'],
  [/\b\d+:\d\d:\d\d(?:\.\d+)?\b/g, 'T'],
  [/\b(?=[0-9a-f]*\d)(?=[0-9a-f]*[a-f])[0-9a-f]{8,}\b/gi, 'X'],
  [/[-−]?\d+(?:\.\d+)?|\bnil\b/g, 'N'],
  [/N(?:, N)+/g, 'N, …'],
];

/**
 * Identifies a failure by its check and its cause without numbers, names and times. Seeds with
 * equal signatures have probably found the same defect.
 */
export function signatureOf(check: string, cause: string): string {
  const text = INCIDENTAL.reduce((left, [part, by]) => left.replace(part, by), cause).trim();
  const short = text.length > SIGNATURE_CHARS ? `${text.slice(0, SIGNATURE_CHARS - 1)}…` : text;
  return `${check}: ${short}`;
}

/** The signature of a run: that of the deciding check, or of its seeded defects if it has any. */
export function signaturesOf({ verdict, cause, checks, seededDefects }: SummaryOfRun): Signatures {
  if (verdict === 'valid') return { signature: '' };
  if (verdict === 'invalid' && seededDefects !== undefined) {
    return { signature: signatureOfSeeded(seededDefects.map(({ name }) => name)) };
  }
  const [first, ...others] = [
    ...checks.filter((check) => check.cause === cause),
    ...checks.filter((check) => check.verdict === 'invalid' && check.cause !== cause),
  ].map((check) => signatureOf(check.name, check.cause));
  return {
    signature: first ?? signatureOf('', cause),
    ...(others.length > 0 ? { also: others } : {}),
  };
}

type SummaryOfRun = Pick<RunSummary, 'verdict' | 'cause' | 'checks' | 'seededDefects'>;

/** A seeded defect has one signature, whichever checks detect it. */
export function signatureOfSeeded(names: readonly string[]): string {
  return `seeded defect: ${names.join(', ')}`;
}

/**
 * What makes two violations the same, across seeds, nights and targets. All code compares these
 * fields. Only `runner/signatures/` prints them as a signature, or reads one.
 */

/** The identity of a violation. */
export interface ViolationIdentity {
  /** The violated rule; for a rule that several cases share, the name of its check. */
  readonly rule: string;
  /** The name of an anomaly or a finding, a code, or a text without its numbers and ids. */
  readonly variant?: string;
  /** Which part broke the rule, such as the operator that leaked. It is not in the signature. */
  readonly site?: string;
  /** The parts of the variant, if that is the name of a finding. */
  readonly finding?: SignatureParts;
}

/** Worst first. */
export const FINDING_KINDS = [
  'wrong result',
  'inconsistency',
  'dead server',
  'session panic',
  'hang',
  'worker panic',
  'data race',
  'leak',
  'excess memory',
  'wrong error',
] as const;

export type FindingKind = (typeof FINDING_KINDS)[number];

/** The name of a finding as data. */
export interface SignatureParts {
  /** How bad it is, from `wrong result` to `wrong error`. */
  readonly kind: FindingKind;
  /** The top TiDB frame, or the symptom. */
  readonly symptom: string;
  /** For a symptom without a frame, the operators that may have caused it. */
  readonly suspects?: readonly string[];
  /** For a wrong result, what else those operators may need to return it. */
  readonly triggers?: readonly string[];
}

/** Equal for equal identities; for maps and sets. */
export function keyOf({ rule, variant = '', site = '' }: ViolationIdentity): string {
  return `${rule}\n${variant}\n${site}`;
}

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

/** The variant of a failure that has only a text: a user's words, or the reason for no verdict. */
export function variantOfText(text: string): string {
  const masked = INCIDENTAL.reduce((left, [part, by]) => left.replace(part, by), text).trim();
  return masked.length > TEXT_CHARS ? `${masked.slice(0, TEXT_CHARS - 1)}…` : masked;
}

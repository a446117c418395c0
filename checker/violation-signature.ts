/** The identity of a violation, by which soaks group it and `expected-findings` accepts it. */
import { isInvariant, isSubRule } from '../rules/catalogue/index.ts';
import { namesFinding } from './contract/signature.ts';

export interface ViolatedCheck {
  readonly name: string;
  readonly cause: string;
  readonly rule?: string;
  readonly variant?: string;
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

/** The signature of a failure that has only a text: a crash, or the reason for no verdict. */
export function signatureOfText(check: string, text: string): string {
  const masked = INCIDENTAL.reduce((left, [part, by]) => left.replace(part, by), text).trim();
  return `${check}: ${masked.length > TEXT_CHARS ? `${masked.slice(0, TEXT_CHARS - 1)}…` : masked}`;
}

/** Rules of cases that compare results under a quota. Their variant is the name of a finding. */
const SAME_ANSWER: readonly string[] = ['ledger.same-answer', 'generated-sql.quota'];

/** The signature of a violation is its rule and its variant. */
export function signatureOfCheck({ name, cause, rule, variant }: ViolatedCheck): string {
  if (rule === undefined) return signatureOfText(name, cause);
  const violated = isInvariant(rule) || isSubRule(rule) ? rule : name;
  if (variant === undefined) return violated;
  if (SAME_ANSWER.includes(rule) && namesFinding(variant)) return `quota.same-answer: ${variant}`;
  // The same error is a finding too, and one entry must accept both.
  if (rule.startsWith('generated-sql.') && variant.startsWith('inconsistency-'))
    return `servers.no-alarm: ${variant}`;
  // A single word is a name or a code, whose digits matter.
  return /\s/.test(variant) ? signatureOfText(violated, variant) : `${violated}: ${variant}`;
}

export function isOfFinding(signature: string): boolean {
  return /^(?:quota|servers)\./.test(signature) && namesFinding(signature.split(': ')[1] ?? '');
}

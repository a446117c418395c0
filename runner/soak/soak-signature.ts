/** Seeds with equal signatures have probably found the same defect. */

import type { Signatures } from '../../reports/causes.ts';
import type { RunSummary, SummaryCheck } from '../../reports/model/run-report.ts';
import { isInvariant, isSubRule } from '../../rules/catalogue/index.ts';
import { type DecidedRun, decidingCheckOf } from '../store/deciding-check.ts';
import type { SeedResult } from './results-log.ts';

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

/** The signature of a violation is its rule and its variant. */
function signatureOfCheck({ name, cause, rule, variant }: SummaryCheck): string {
  if (rule === undefined) return signatureOfText(name, cause);
  const violated = isInvariant(rule) || isSubRule(rule) ? rule : name;
  if (variant === undefined) return violated;
  // A single word is a name or a code, whose digits matter.
  return /\s/.test(variant) ? signatureOfText(violated, variant) : `${violated}: ${variant}`;
}

/** The signatures of a run: that of the deciding check, and those of the other violations. */
export function signaturesOf(
  summary: DecidedRun & Pick<RunSummary, 'findings' | 'headline'>,
): Signatures {
  const { verdict, cause, checks, headline } = summary;
  if (verdict === 'valid') return { signature: '' };
  const deciding = decidingCheckOf(summary);
  const also = checks
    .filter((check) => check.verdict === 'invalid' && check !== deciding)
    .map(signatureOfCheck);
  const signature =
    deciding?.rule === undefined
      ? signatureOfSeed({ check: deciding?.name ?? 'run', cause, ...(headline && { headline }) })
      : signatureOfCheck(deciding);
  // A check names only its worst finding, and a new one must not hide behind a known one.
  const found = (summary.findings ?? [])
    .filter(({ isExpected }) => !isExpected)
    .map(({ rule, name }) => `${rule}: ${name}`);
  const others = [...new Set([...also, ...found])].filter((other) => other !== signature);
  return { signature, ...(others.length > 0 && { also: others }) };
}

/** Older releases stored no signature. Their headline, if they had one, names the violated rule. */
export function signatureOfSeed(
  seed: Pick<SeedResult, 'signature' | 'check' | 'cause' | 'headline'>,
): string {
  const { signature, check, cause, headline } = seed;
  return signature ?? (headline?.evidence ? headline.violated : signatureOfText(check, cause));
}

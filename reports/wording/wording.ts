import { count } from '../../base/counted.ts';
import { groupBy } from '../../base/group-by.ts';
import type { CheckResult, VerdictKind } from '../../checker/checker.ts';
import type { ReportedCheck } from '../model/run-report.ts';
import type { RunSummary } from '../model/run-summary.ts';

/** Symbols for the verdicts, so that output is readable without colour. */
export const VERDICT_SIGN: Readonly<Record<VerdictKind, string>> = {
  valid: '✓',
  unknown: '?',
  invalid: '✗',
};

/** A verdict or another label, with the verdict's symbol: `✓ valid`, `✗ not reproduced`. */
export function signed(verdict: VerdictKind, words: string = verdict): string {
  return `${VERDICT_SIGN[verdict]} ${words}`;
}

/** Introduces the rule of a headline. An `unknown` run has not violated it. */
export function violatedOrNot(verdict: VerdictKind): string {
  return verdict === 'invalid' ? 'Broken rule' : 'Not confirmed';
}

export const LONG_NUMBERS = /(\d{16,})/g;
const LEAST_COMMON_DIGITS = 5;

/**
 * Abbreviates very long numbers, such as 63-bit ids, to their last digits: `…7808`. Timestamps
 * share their first digits, and keep all others, so that their order still shows.
 *
 * @param context a text with all the numbers that are shown together
 */
export function short(text: string, context = text): string {
  const numbers = context.match(LONG_NUMBERS) ?? [];
  const [first = ''] = numbers;
  const common = [...first].findIndex((digit, at) => numbers.some((each) => each[at] !== digit));
  const kept = common < LEAST_COMMON_DIGITS ? 4 : Math.max(4, first.length - common);
  return text.replace(LONG_NUMBERS, (number) => `…${number.slice(-kept)}`);
}

/** Capitalizes the first word, unless it is a name such as `tikv-0` or `bank(1)`. */
export function asSentence(text: string): string {
  return text.replace(/^[a-z](?=[a-z]*[ ,;])/, (letter) => letter.toUpperCase());
}

/** Bytes in binary units with at most one decimal: `1.3 GiB`. */
export function bytes(n: number): string {
  return roundedBytes(n, Math.round).text;
}

/** A size with a chosen rounding, and the number of bytes that its text stands for. */
export function roundedBytes(
  n: number,
  round: (value: number) => number,
  decimals = 1,
): { readonly text: string; readonly bytes: number } {
  const units = ['B', 'KiB', 'MiB', 'GiB', 'TiB'];
  let value = n;
  let unit = 0;
  while (value >= 1024 && unit < units.length - 1) {
    value /= 1024;
    unit++;
  }
  const amount = round(value * 10 ** decimals) / 10 ** decimals;
  return { text: `${amount} ${units[unit] as string}`, bytes: amount * 1024 ** unit };
}

/** Simulated time over wall time, as `1,234×`; a dash when no wall time was measured. */
export function speedUp(summary: RunSummary): string {
  if (summary.wallSeconds <= 0) return '–';
  return factor(summary.simulatedSeconds / summary.wallSeconds);
}

/** A factor: `1,234×`, `0.2×`. */
export function factor(ratio: number): string {
  return `${ratio < 1 ? Number(ratio.toPrecision(1)) : count(Math.round(ratio))}×`;
}

/** Unlike the rows of a result, this counts the operations of every client. */
export function describeOperations({ operations: { ok, fail, info } }: RunSummary): string {
  return `of all clients, ${count(ok)} succeeded, ${count(fail)} failed, and ${count(info)} had an unknown outcome`;
}

/** The finding of one or more checks that did not pass. */
export interface CheckLine extends Pick<CheckResult, 'verdict' | 'cause' | 'atUs'> {
  readonly names: readonly string[];
}

/**
 * The checks that did not pass, invalid ones first. Unknown checks with the same cause share a
 * line; if the run ended early, that is the cause of all of them.
 */
export function failedLines(checks: readonly ReportedCheck[]): CheckLine[] {
  const lines: CheckLine[] = checks
    .filter(({ verdict }) => verdict === 'invalid')
    .map(({ name, ...check }) => ({ ...check, names: [name] }));
  const unknown = checks.filter(({ verdict }) => verdict === 'unknown');
  const unfinished = unknown.find(({ name }) => name === 'run.complete');
  for (const [cause, sameCause] of groupBy(unknown, (check) => (unfinished ?? check).cause)) {
    lines.push({ verdict: 'unknown', cause, names: sameCause.map(({ name }) => name) });
  }
  return lines;
}

/** The name of the line's first check, and how many others share it: `run.complete and 11 more`. */
export function nameOfLine({ names }: CheckLine): string {
  const [first = '', ...others] = names;
  return others.length === 0 ? first : `${first} and ${others.length} more`;
}

/** Names the seeded defects of a run with their effects; empty if it has none. */
export function seededDefects({ seededDefects: defects = [] }: RunSummary): string {
  if (defects.length === 0) return '';
  const described = defects.map(({ name, effect }) => `${name} (${effect})`).join(', ');
  return `--bug has put a defect into the cluster on purpose: ${described}`;
}

/** `write #111 (upsert, prepared)`. */
export function withStyles(name: string, styles: readonly string[] | undefined): string {
  return styles ? `${name} (${styles.join(', ')})` : name;
}

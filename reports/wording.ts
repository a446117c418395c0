import type { CheckResult, VerdictKind } from '../checker/checker.ts';
import { groupBy } from './group-by.ts';
import type { ReportedCheck, RunSummary } from './model/run-report.ts';
import { span } from './virtual-time.ts';

/** Verdict as a sign that reads without colour. */
export const VERDICT_SIGN: Readonly<Record<VerdictKind, string>> = {
  valid: '✓',
  unknown: '?',
  invalid: '✗',
};

/** A verdict with its sign, or other words for it: `✓ valid`, `✗ not reproduced`. */
export function signed(verdict: VerdictKind, words: string = verdict): string {
  return `${VERDICT_SIGN[verdict]} ${words}`;
}

/** The rule of a headline, in a sentence: a run that is unknown has violated none. */
export function violatedOrNot(verdict: VerdictKind): string {
  return verdict === 'invalid' ? 'Violated' : 'Not confirmed';
}

/** Thousands apart, `1,234,567`: the same on each machine. */
export function count(n: number): string {
  return String(n).replace(/\B(?=(\d{3})+(?!\d))/g, ',');
}

/** Numbers too long to be read, such as ids of 63 bits, by their last digits: `…7808`. */
export function short(text: string): string {
  return text.replace(/\d{12,}(\d{4})/g, '…$1');
}

/** Whether a text has each of these words, whatever their letters. */
export function hasWords(text: string, words: string): boolean {
  const lower = text.toLowerCase();
  return words
    .toLowerCase()
    .split(/\s+/)
    .every((word) => lower.includes(word));
}

/** `1 seed`, `1,234 seeds`, `2 breaches`: for nouns whose plural is regular. */
export function counted(n: number, noun: string): string {
  if (n === 1) return `1 ${noun}`;
  return `${count(n)} ${noun}${/(ch|sh|s|x)$/.test(noun) ? 'es' : 's'}`;
}

/** Bytes in binary units with at most one decimal: `1.3 GiB`. */
export function bytes(n: number): string {
  const units = ['B', 'KiB', 'MiB', 'GiB', 'TiB'];
  let value = n;
  let unit = 0;
  while (value >= 1024 && unit < units.length - 1) {
    value /= 1024;
    unit++;
  }
  return `${Math.round(value * 10) / 10} ${units[unit] as string}`;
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

/** Number and lengths: `12 times, 10.4 s to 19.7 s, median 14.2 s`; `none`. */
export function durations(summary: NonNullable<RunSummary['cluster']>['withoutTso']): string {
  const { shortestUs, medianUs, longestUs } = summary;
  if (summary.count === 0) return 'none';
  if (summary.count === 1) return `once, ${span(longestUs)}`;
  const range = `${span(shortestUs)} to ${span(longestUs)}`;
  return `${count(summary.count)} times, ${range}, median ${span(medianUs)}`;
}

/** Only the ledger verifies while its load goes on. */
export function verificationRows({ verifications }: RunSummary): [string, string][] {
  const { ok, failed } = verifications;
  return ok + failed === 0 ? [] : [['verifications', `${ok} ok, ${failed} failed`]];
}

/** The finding of one or more checks that did not hold. */
export interface CheckLine extends Pick<CheckResult, 'verdict' | 'cause' | 'atUs'> {
  readonly names: readonly string[];
}

/**
 * Checks that did not hold, the invalid first. Those that one reason kept from running are one
 * line; where the run ended too early, that is the reason of all.
 */
export function failedLines(checks: readonly ReportedCheck[]): CheckLine[] {
  const lines: CheckLine[] = checks
    .filter(({ verdict }) => verdict === 'invalid')
    .map(({ name, ...check }) => ({ ...check, names: [name] }));
  const unknown = checks.filter(({ verdict }) => verdict === 'unknown');
  const unfinished = unknown.find(({ name }) => name === 'run.complete');
  for (const [cause, alike] of groupBy(unknown, (check) => (unfinished ?? check).cause)) {
    lines.push({ verdict: 'unknown', cause, names: alike.map(({ name }) => name) });
  }
  return lines;
}

/** `ledger.total-zero`; of several: how many, `12 checks could not run`. */
export function nameOfLine({ names }: CheckLine): string {
  return names.length === 1 ? (names[0] as string) : `${names.length} checks could not run`;
}

/** `this run has a seeded defect: tso.twoLeaders (…)`; empty if it has none. */
export function seededDefects({ seededDefects: defects = [] }: RunSummary): string {
  if (defects.length === 0) return '';
  const told = defects.map(({ name, effect }) => `${name} (${effect})`).join(', ');
  return `This run has a seeded defect: ${told}`;
}

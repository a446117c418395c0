import type { VerdictKind } from '../checker/checker.ts';
import type { IssueLine, Reproduction } from './model/reproduction.ts';
import type { RunSummary } from './model/run-report.ts';
import { span } from './virtual-time.ts';
import { bytes, count } from './wording.ts';

/** Whether an issue was reproduced: two words, and why. */
export function outcomeOf({ reproduced, interrupted, differences }: Reproduction): {
  readonly verdict: VerdictKind;
  readonly words: string;
  readonly cause: string;
} {
  if (reproduced) {
    const cause = 'it fails as in the issue, and only on the version that had it';
    return { verdict: 'valid', words: 'reproduced', cause };
  }
  const cause = differences.join('; ');
  if (interrupted === true) return { verdict: 'unknown', words: 'interrupted', cause };
  return { verdict: 'invalid', words: 'not reproduced', cause };
}

/** The wall time and the memory that a run took. */
export function costOf({ simulatedSeconds, wallSeconds, peakMemoryBytes }: RunSummary): string {
  const time = `${span(simulatedSeconds * 1e6)} simulated in ${span(wallSeconds * 1e6)}`;
  return `${time}, with ${bytes(peakMemoryBytes)}`;
}

/** Equal lines of a log as one: `destroy one token now × 14: 15 … 2 of 15 left`. */
export function lineRun({ words, detail, count: times }: Omit<IssueLine, 'found'>): string {
  const often = times > 1 ? ` × ${count(times)}` : '';
  return detail === '' ? `${words}${often}` : `${words}${often}: ${detail}`;
}

/** The logs of the worst statements side by side, the issue's first. */
export function logTable({ issueLog, columns }: Reproduction, told: (line: IssueLine) => string) {
  const sides = [issueLog.map(told), ...columns.map(({ lines }) => lines.map(lineRun))];
  const length = Math.max(...sides.map((side) => side.length));
  const rows = Array.from({ length }, (_, row) => sides.map((side) => side[row] ?? ''));
  return { head: ['log in the issue', ...columns.map(({ title }) => title)], rows };
}

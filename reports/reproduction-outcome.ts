import type { VerdictKind } from '../checker/checker.ts';
import type { LineRun } from '../runner/reproduce/memory-lines.ts';
import type { IssueLine, Reproduction } from '../runner/reproduce/reproduction.ts';
import { count } from './wording.ts';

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

/** Most lines of a round. */
const LONGEST_ROUND = 8;

/**
 * The lines of a log as a table shows them, one text a row. Statements that follow each other
 * exceed their quota in the same way: such rounds are shown once, and how often they came again.
 */
export function logLines(lines: readonly LineRun[]): string[] {
  const texts: string[] = [];
  for (let at = 0; at < lines.length; ) {
    const { length, again } = longestRepeat(lines, at);
    texts.push(...lines.slice(at, at + length).map(lineRun));
    const often = again === 1 ? 'once more' : `${count(again)} more times`;
    if (again > 0) texts.push(`the ${length} lines above, ${often}`);
    at += length * (1 + again);
  }
  return texts;
}

/** The round from `at` on that stands for the most lines; one line alone if none comes again. */
function longestRepeat(lines: readonly LineRun[], at: number): { length: number; again: number } {
  let best = { length: 1, again: 0 };
  for (let length = 2; length <= LONGEST_ROUND; length++) {
    let end = at + length;
    while (end < lines.length && lines[end]?.kind === lines[end - length]?.kind) end++;
    const again = Math.floor((end - at) / length) - 1;
    if (length * again > best.length * best.again) best = { length, again };
  }
  return best;
}

/** Equal lines of a log as one: `destroy one token now × 14: 15 … 2 of 15 left`. */
export function lineRun({ words, detail, count: times }: Omit<IssueLine, 'found'>): string {
  const often = times > 1 ? ` × ${count(times)}` : '';
  return detail === '' ? `${words}${often}` : `${words}${often}: ${detail}`;
}

/** The logs of the first breach side by side, the issue's first. */
export function logTable({ issueLog, columns }: Reproduction, told: (line: IssueLine) => string) {
  const sides = [issueLog.map(told), ...columns.map(({ lines }) => logLines(lines))];
  const length = Math.max(...sides.map((side) => side.length));
  const rows = Array.from({ length }, (_, row) => sides.map((side) => side[row] ?? ''));
  return { head: ['log in the issue', ...columns.map(({ title }) => title)], rows };
}

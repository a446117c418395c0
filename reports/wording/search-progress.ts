import { count, counted } from '../../base/counted.ts';
import { SECOND_US } from '../../base/time-units.ts';
import { clock } from '../../base/virtual-time.ts';
import type { MatrixCell } from '../../checker/contract/coverage-matrix.ts';

const HOUR_US = 3600 * SECOND_US;

/** A longer run counts several hours together. */
const MAX_PERIODS = 12;

/** The cell of the coverage matrix that was reached last; undefined if it has none. */
function newestOf(matrix: readonly MatrixCell[]): MatrixCell | undefined {
  return matrix.toSorted((a, b) => b.firstAtUs - a.firstAtUs)[0];
}

/** When a search last reached something new, and what; empty if there was no search. */
export function describeLastNew(matrix: readonly MatrixCell[] = []): string {
  const newest = newestOf(matrix);
  if (newest === undefined) return '';
  const { operator, event, ending, firstAtUs } = newest;
  return (
    `The generated statements covered ${counted(matrix.length, 'combination')} of an operator, ` +
    'what happened to it, and how its statement ended, ' +
    `the last new one at ${clock(firstAtUs)} (${operator}, ${event}, ${ending}).`
  );
}

/** `New in each hour: 121, 40, 17.` Empty for a run of less than two hours. */
export function describeGrowth(matrix: readonly MatrixCell[], lengthUs: number): string {
  const hours = Math.round(lengthUs / HOUR_US);
  if (hours < 2) return '';
  const step = Math.ceil(hours / MAX_PERIODS);
  const length = Math.ceil(hours / step);
  const periodOf = ({ firstAtUs }: MatrixCell): number =>
    Math.min(length - 1, Math.floor(firstAtUs / (step * HOUR_US)));
  const counts = Array.from({ length }, (_, period) =>
    count(matrix.filter((cell) => periodOf(cell) === period).length),
  );
  return `New in each ${step === 1 ? 'hour' : `period of ${step} hours`}: ${counts.join(', ')}.`;
}

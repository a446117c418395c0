import { expect, test } from 'vitest';
import type { ExecutionRecord } from '../../checker/contract/execution.ts';
import { Rng } from '../../cluster/sim/rng.ts';
import { Choices } from '../shared/choices.ts';
import { StorageEdge } from './storage-edge.ts';

const STORAGE_BYTES = 200_000;
const ALL_ROWS = 12_000;

/** The needs of the executions of a statement that spills so many bytes for a number of rows. */
function needsTried(spilledBytes: (rows: number) => number): number[] {
  const edge = new StorageEdge(new Choices(new Rng('1', 'edge')), STORAGE_BYTES, ALL_ROWS);
  const needs: number[] = [];
  while (edge.rows !== undefined && needs.length < 7) {
    const diskBytes = spilledBytes(edge.rows);
    const seen: Partial<ExecutionRecord> =
      diskBytes >= STORAGE_BYTES ? { ending: 'cancelled', event: 'full storage' } : { diskBytes };
    edge.learn({ sql: '', quotaBytes: 1, ending: 'completed', ...seen });
    needs.push(diskBytes);
  }
  return needs;
}

test.each([20, 130, 700])(
  'a spill of %i bytes for each row soon needs less than a tenth more than the storage',
  (bytes) => {
    const late = needsTried((rows) => 5000 + rows * bytes).filter(
      (need) => need >= STORAGE_BYTES && need < 1.1 * STORAGE_BYTES,
    );
    expect(late).not.toEqual([]);
  },
);

test('a statement is left if all its rows fit, or if it does not spill', () => {
  expect(needsTried((rows) => rows)).toHaveLength(1);
  expect(needsTried(() => 0)).toHaveLength(2);
});

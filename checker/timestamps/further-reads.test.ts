import { expect, test } from 'vitest';
import { write } from './accesses.ts';
import { TimestampReplay } from './replay.ts';
import type { FurtherRead, TimedTransaction } from './transaction.ts';

/** From x = y = 0, it commits x = y = 1 at 5, and is acknowledged at 6. */
const WRITER: TimedTransaction = {
  index: 1,
  process: 1,
  f: 'txn',
  outcome: 'ok',
  invokedAt: 1,
  completedAt: 6,
  startTs: 1n,
  commitTs: 5n,
  isOptimistic: false,
  accesses: [write('x', 1), write('y', 1)],
};

/** The kinds of violation of a transaction from 2 to 9, whose query returns rows such as `x1`. */
function check(rows: string, query: Partial<FurtherRead>, own?: number, styles?: string[]): string {
  const replay = new TimestampReplay({
    holds: 'register',
    hasRowIds: true,
    initial: () => 0,
    nameOf: String,
  });
  const found = rows.split(' ').map(([key = '', value]) => ({ key, value: Number(value) }));
  const accesses = own === undefined ? [] : [write('x', own)];
  const written = accesses.map(({ key }) => key);
  const read: FurtherRead = {
    sql: '',
    path: 'by range',
    kind: 'snapshot',
    sentAtUs: 7,
    written,
    found,
    absent: [],
    ...query,
  };
  replay.add({ ...WRITER, styles });
  replay.add({ ...WRITER, startTs: 2n, commitTs: 9n, completedAt: 9, accesses, reads: [read] });
  replay.completeUntil(Infinity);
  return [...replay.found.keys()].join();
}

test('under READ COMMITTED, a query sees what was acknowledged before it was sent', () => {
  expect(check('x0', { kind: 'statement', sentAtUs: 5 })).toBe('');
  expect(check('x0', { kind: 'statement' })).toBe('missed write in statement read by range');
});

test('under READ COMMITTED, all rows of a query are of one timestamp', () => {
  expect(check('x1 y1', { kind: 'statement', sentAtUs: 5 })).toBe('');
  expect(check('x1 y0', { kind: 'statement', sentAtUs: 5 })).toContain('mixed snapshots');
});

test('a plain read keeps its snapshot, and a locking one does not', () => {
  expect([check('x0', {}), check('x1', { kind: 'locked' })]).toEqual(['', '']);
  expect(check('x1', {})).toContain('later write');
  expect(check('x0', { kind: 'locked' })).toContain('missed write');
});

test('the snapshot may show instead of an own write only if that has changed nothing', () => {
  expect(check('x0', {}, 1)).toBe('');
  expect(check('x0', {}, 2)).toContain('after own write');
});

test('the snapshot may show beside an own write only if the row has been inserted again', () => {
  expect(check('x0 x2', {}, 2, ['replace'])).toBe('');
  expect(check('x0 x2', {}, 2, ['update'])).toContain('duplicate row');
  expect(check('x1 x2', {}, 2, ['replace'])).toContain('later write');
});

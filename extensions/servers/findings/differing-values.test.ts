import { expect, test } from 'vitest';
import type { QueryResult } from '../../../cluster/shared/session.ts';
import { differingValues } from './differing-values.ts';

/** @param rows such as `1,a 2,b` */
function result(rows: string): QueryResult {
  const values = rows.split(' ').map((row) => row.split(','));
  return { columns: ['id', 'sum'], rows: values, affectedRows: 0, lastInsertId: 0, warnings: 0 };
}

const LONG = 'x'.repeat(100);

test.each([
  ['1,5 2,7', '2,8 1,6', 'in the row (1, 5), sum was 6 instead of 5'],
  ['1,5 2,7', '1,5', 'it lacked the row (2, 7)'],
  ['1,5', '1,5 1,5', 'it had the additional row (1, 5)'],
  ['1,5 2,7', '2,7 1,5', 'row 1 was (2, 7) instead of (1, 5)'],
  [`1,${LONG}a`, `1,${LONG}b`, `xb instead of …${'x'.repeat(20)}a`],
])('the difference of two results has their values (%#)', (right, wrong, clause) => {
  expect(differingValues(result(right), result(wrong), true)).toContain(clause);
});

test('the order of an unordered result is no difference', () => {
  expect(differingValues(result('1,5 2,7'), result('2,7 1,5'), false)).toBeUndefined();
});

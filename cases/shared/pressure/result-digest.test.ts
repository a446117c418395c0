import { expect, test } from 'vitest';
import type { Datum } from '../../../cluster/shared/datum.ts';
import { digestOf } from './result-digest.ts';

const column = (values: readonly Datum[], affectedRows = 0) =>
  digestOf({ rows: values.map((value) => [value]), affectedRows });

test.each([
  [[1, 'a', null], true, 'same'],
  [['a', 1, null], false, 'same'],
  [['a', 1, null], true, 'reordered'],
  [[1, 'b', null], false, 'different'],
  [[1, 'a', ''], false, 'different'],
  [[2 ** 32 + 1, 'a', null], false, 'different'],
  [[1, 'a'], false, 'different'],
])('beside 1, a and NULL, the rows %j (ordered: %s) are %s', (values, isOrdered, comparison) => {
  expect(column(values).comparedWith(column([1, 'a', null]), isOrdered)).toBe(comparison);
});

test('writes differ by their affected rows', () => {
  expect(column([], 2).comparedWith(column([], 3), false)).toBe('different');
});

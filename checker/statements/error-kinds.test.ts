import { expect, test } from 'vitest';
import { isUnserved } from '../recovery/load-sample.ts';
import { errorKindOf } from './error-kinds.ts';

test.each([
  ["1062 Duplicate entry '7' for key 'accounts.PRIMARY'", '23000'],
  ["1406 Data too long for column 'name' at row 1", '22001'],
  ["1054 Unknown column 'x' in 'field list'", '42S22'],
])('%s blames the statement even without its SQLSTATE, and is no downtime', (error, sqlState) => {
  expect(errorKindOf(error, sqlState)).toBe('wrong statement');
  expect(errorKindOf(error)).toBe('wrong statement');
  expect(isUnserved(error)).toBe(false);
});

test('an error of the storage, or one that nobody knows, is downtime', () => {
  expect(isUnserved('9005 Region is unavailable')).toBe(true);
  expect(isUnserved('1105 something else')).toBe(true);
});

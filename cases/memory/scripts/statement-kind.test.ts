import { expect, test } from 'vitest';
import { determinedPart, kindOf, unfixesTime } from './statement-kind.ts';

test.each([
  ['SHOW TABLE STATUS', 'read'],
  ['EXPLAIN SELECT 1', 'read'],
  ['EXPLAIN ANALYZE DELETE FROM t', 'write'],
])('%s runs under pressure, and its rows are not compared', (sql, kind) => {
  expect([kindOf(sql), determinedPart(sql, '')]).toEqual([kind, 'nothing']);
});

test('only DEFAULT and 0 return a session to the clock of its server', () => {
  const values = ['DEFAULT', '0', '0.0', '1', '0.5', '1700000000'];
  const unfixing = values.filter((value) => unfixesTime(`SET @@timestamp = ${value}`));
  expect(unfixing).toEqual(['DEFAULT', '0', '0.0']);
});

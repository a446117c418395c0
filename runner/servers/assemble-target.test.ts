import { expect, test } from 'vitest';
import { REAL_CONTEXT } from './assemble-target.ts';

test('a client of real servers returns to its first node 5 s after a failover', () => {
  expect(REAL_CONTEXT.failbackUs).toBe(5_000_000);
});

test('an eighth of the clients of real servers may scan at once, but at least two', () => {
  expect([3, 32].map(REAL_CONTEXT.maxScans)).toEqual([2, 4]);
});

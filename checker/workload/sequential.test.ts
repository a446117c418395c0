import { expect, test } from 'vitest';
import type { Op } from '../history.ts';
import { WorkloadChecker } from './workload-checker.ts';

test.each([
  ['another client, after the first had ended', 'invalid', 1, 3],
  ['another client, as the first ended', 'valid', 1, 2],
  ['the same client, as the first ended', 'invalid', 0, 2],
])('a read of only an unfinished write, begun by %s, is %s', (_, verdict, process, invokedAtUs) => {
  const ops: Omit<Op, 'index'>[] = [
    { process: 0, f: 'write', value: [7, 0], outcome: 'ok', invokedAtUs: 1, completedAtUs: 2 },
    { process: 2, f: 'read', value: [7, [1]], outcome: 'ok', invokedAtUs: 1, completedAtUs: 5 },
    { process, f: 'write', value: [7, 1], outcome: 'info', invokedAtUs, completedAtUs: 6 },
  ];
  const checker = new WorkloadChecker('sequential', 'sequential', 'repeatable-read');
  for (const [index, op] of ops.entries()) checker.observe({ index, ...op });
  expect(checker.conclude()[0]?.verdict).toBe(verdict);
});

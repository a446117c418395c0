import { expect, test } from 'vitest';
import { EXECUTION } from '../contract/execution.ts';
import type { Op } from '../history.ts';
import { EXHAUSTED, MemoryChecker, SKIPPED } from './memory-checker.ts';

const COMPLETED = { f: EXECUTION, value: { ending: 'completed', quotaBytes: 9, memoryBytes: 1 } };
const SPILLED = { f: EXECUTION, value: { ending: 'spilled', quotaBytes: 9 } };

function searched(...ops: Partial<Op>[]) {
  const checker = new MemoryChecker();
  for (const op of ops) checker.observe(op as Op);
  return checker.conclude().find(({ name }) => name === 'memory.searched');
}

test('a search is valid once a statement has exceeded its quota', () => {
  expect(searched(COMPLETED, SPILLED)?.verdict).toBe('valid');
});

test('a search without a breach is unknown, and names the latest error', () => {
  const result = searched(COMPLETED, { f: SKIPPED, error: '1146 no such table' });
  expect(result?.verdict).toBe('unknown');
  expect(result?.cause).toContain('1146 no such table');
});

test('a search that has stopped to spare its server is unknown', () => {
  expect(searched(SPILLED, { f: EXHAUSTED, error: '20 statements hang' })?.verdict).toBe('unknown');
});

import { expect, test } from 'vitest';
import { EXECUTION } from '../contract/execution.ts';
import { EXHAUSTED, SKIPPED } from '../contract/search-log.ts';
import type { Op } from '../history.ts';
import { MemoryChecker } from './memory-checker.ts';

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
  const result = searched(COMPLETED, { f: SKIPPED, value: {}, error: '1146 no such table' });
  expect(result?.verdict).toBe('unknown');
  expect(result?.cause).toContain('1146 no such table');
});

test('a search that has stopped to spare its server is unknown', () => {
  expect(searched(SPILLED, { f: EXHAUSTED, error: '20 statements hang' })?.verdict).toBe('unknown');
});

test('a search is unknown if most statements fail without pressure and without a fault', () => {
  const failing = (value: object): Partial<Op>[] =>
    Array(10).fill({ f: SKIPPED, value, error: '9005 x' });
  expect(searched(SPILLED, ...failing({}))?.verdict).toBe('unknown');
  const excuse = { symptom: 'storage error', fault: 'kill tikv-0' };
  expect(searched(SPILLED, ...failing({ excuse }))?.verdict).toBe('valid');
});

import { expect, test } from 'vitest';
import type { ExecutionRecord } from './execution.ts';
import { judge } from './judge.ts';
import { signatureOf } from './signature.ts';

const MIB = 2 ** 20;
const LIMITED = { sql: 'SELECT 1', quotaBytes: 4 * MIB };
const SCENARIO = { ...LIMITED, setup: [], settings: [], past: [] };
const CANCELLED: ExecutionRecord = { ...LIMITED, ending: 'cancelled', memoryBytes: 4 * MIB };

function signaturesOf(changes: Partial<ExecutionRecord>): string[] {
  return judge({ ...CANCELLED, ...changes }).map(signatureOf);
}

test('a cancellation without a spill is wrong only in a probe', () => {
  const scenario = { ...SCENARIO, mustSpill: 'Sort' };
  expect(signaturesOf({ scenario })).toEqual(['wrong error: cancelled without a spill in Sort']);
  expect(signaturesOf({ scenario, spilledBy: ['Sort'] })).toEqual([]);
  expect(signaturesOf({ scenario, event: 'full storage' })).toEqual([]);
  expect(signaturesOf({ scenario: SCENARIO })).toEqual([]);
});

test('the server limit must not spare a clearly larger statement', () => {
  expect(signaturesOf({ event: 'server limit' })).toEqual([]);
  expect(signaturesOf({ event: 'server limit', sparedBytes: 32 * MIB })).toEqual([
    'wrong error: the server limit cancelled a smaller statement',
  ]);
});

import { expect, test } from 'vitest';
import { type ExecutionRecord, endingByUsage } from '../contract/execution.ts';
import type { SweepEvidence } from './sweep.ts';
import { checkSweep } from './sweep-checks.ts';

const MIB = 2 ** 20;
const FIRST: ExecutionRecord = {
  sql: 'SELECT 1',
  referenceRows: 10,
  quotaBytes: 64 * MIB,

  ending: 'completed',
  rows: 10,
  result: 'reference',
};
const SPILL: ExecutionRecord = { ...FIRST, quotaBytes: 8 * MIB, ending: 'spilled', result: 'same' };
const CANCEL: ExecutionRecord = {
  quotaBytes: MIB,
  sql: 'SELECT 1',
  ending: 'cancelled',
  session: 'usable',
};
const LOST: ExecutionRecord = { quotaBytes: MIB, sql: 'SELECT 1', ending: 'disconnected' };
const WRONG: ExecutionRecord = { ...SPILL, result: 'different' };
const WITH_LIMIT = { nondeterminism: { constructs: ['LIMIT'], affectsRowCount: false } };
const EXAMINED = { state: 'examined' } as const;
const DOUBTFUL = { state: 'doubtful', remark: 'another server' } as const;

/** The checks that did not pass, after a first execution that completed. */
function failures(
  executions: readonly ExecutionRecord[],
  more: Partial<SweepEvidence> = {},
): string[] {
  const { checks: results } = checkSweep({
    executions: [FIRST, ...executions],
    nondeterminism: { constructs: [], affectsRowCount: false },
    onlyLogs: false,
    throttles: false,
    sources: { log: EXAMINED, tmpStorage: EXAMINED, statusPort: EXAMINED },
    ...more,
  });
  return results.flatMap(({ name, verdict }) => (verdict === 'valid' ? [] : `${name} ${verdict}`));
}

test('a spill with the same result and a clean cancellation pass every check', () => {
  expect(failures([SPILL, CANCEL])).toEqual([]);
});

test("an alarm in the server's log fails a sweep", () => {
  const alarm = { name: 'missing value', description: 'no value', isRelayed: true };
  expect(failures([SPILL], { alarms: [{ ...FIRST, alarm }] })).toEqual([
    'servers.no-alarm invalid',
  ]);
});

test('a sweep in which no quota was exceeded is unknown', () => {
  expect(failures([{ ...SPILL, ending: 'completed' }])).toEqual(['quota.sweep-complete unknown']);
});

test('a statement that KILL ends is only slow; one that survives it violates the contract', () => {
  expect(failures([SPILL, { ...LOST, ending: 'timed out' }])).toEqual(['quota.ends unknown']);
  expect(failures([SPILL, { ...LOST, ending: 'hung' }])).toEqual(['quota.ends invalid']);
});

test('a different result is invalid only if no correct server could return it', () => {
  const [invalid, unknown] = [['quota.same-answer invalid'], ['quota.same-answer unknown']];
  expect(failures([WRONG])).toEqual(invalid);
  expect(failures([WRONG], WITH_LIMIT)).toEqual(unknown);
  expect(failures([{ ...WRONG, rows: 9 }], WITH_LIMIT)).toEqual(invalid);
  expect(failures([{ ...FIRST, result: 'different' }, WRONG])).toEqual(unknown);
  expect(failures([{ ...SPILL, result: 'approximate' }])).toEqual(unknown);
});

test('a runtime error in the log is invalid, though the client saw a cancellation', () => {
  const value = 'runtime error: invalid memory address or nil pointer dereference';
  expect(
    failures([{ ...CANCEL, panics: [{ message: 'executor panicked', value, stack: '' }] }]),
  ).toEqual(['quota.no-panic invalid']);
});

test('the error of KILL is a cancellation only if the statement exceeded its quota', () => {
  const killed = {
    ...LOST,
    ending: 'failed',
    error: '1317 Query execution was interrupted',
  } as const;
  expect(endingByUsage({ ...killed, memoryBytes: 3 * MIB })).toBe('cancelled');
  expect(endingByUsage({ ...killed, memoryBytes: MIB / 2 })).toBe('failed');
  expect(endingByUsage(killed)).toBe('failed');
  expect(failures([{ ...CANCEL, error: killed.error }])).toEqual(['quota.clean-cancel invalid']);
  expect(failures([SPILL, killed])).toEqual(['quota.clean-cancel unknown']);
});

test('a lost connection is invalid, unless the query never completed', () => {
  expect(failures([SPILL, LOST])).toEqual(['quota.no-panic invalid']);
  expect(failures([], { executions: [CANCEL, LOST] })).toEqual(['quota.no-panic unknown']);
});

test('a log or folder that may be of another server confirms nothing and proves nothing', () => {
  expect(
    failures([{ ...CANCEL, leakedFiles: 1 }], {
      sources: { log: DOUBTFUL, tmpStorage: DOUBTFUL, statusPort: EXAMINED },
    }),
  ).toEqual(['quota.no-panic unknown', 'quota.no-leak unknown']);
});

test('a result far above its quota is invalid, unless the server logs or throttles', () => {
  const unstopped = { ...SPILL, quotaBytes: 1024, memoryBytes: 16 * MIB };
  expect(failures([unstopped])).toEqual(['quota.enforced invalid']);
  expect(failures([unstopped], { onlyLogs: true })).toEqual([]);
  expect(failures([unstopped], { throttles: true })).toEqual(['quota.enforced unknown']);
  // The largest excesses of a real v8.5.0.
  const sort = { ...SPILL, quotaBytes: 16 * MIB, memoryBytes: 23 * MIB };
  expect(failures([sort, { ...CANCEL, memoryBytes: 5.7 * MIB }])).toEqual([]);
  // A TopN that copies a single response of 10.3 MiB.
  expect(failures([{ ...SPILL, quotaBytes: 10.5 * MIB, memoryBytes: 23.1 * MIB }])).toEqual([]);
});

test('a cancellation far below the quota is invalid, unless the server limit caused it', () => {
  const early = { ...CANCEL, memoryBytes: MIB / 2, error: '8175 Your query has been cancelled' };
  expect(failures([early])).toEqual(['quota.clean-cancel invalid']);
  expect(failures([{ ...early, memoryBytes: MIB }])).toEqual([]);
  expect(failures([{ ...early, error: '8176 Your query has been cancelled' }])).toEqual([]);
});

import { expect, test } from 'vitest';
import type { CaseName } from '../../cases/index.ts';
import { drain } from '../../runner/run/drain.ts';
import type { Settings } from '../../runner/settings/settings.ts';
import { runInMemory } from '../../testing/run-in-memory.ts';

const SHORT: Settings = {
  preset: 'hot',
  concurrency: 6,
  runTimeUs: 400_000,
  nemeses: [],
  quotaProbe: 'off',
};

async function check(name: CaseName, settings: Settings) {
  const { result } = await runInMemory(
    { ...SHORT, ...settings },
    drain,
    undefined,
    undefined,
    name,
  );
  return result.checks.find((one) => one.name === 'history.timestamps');
}

test.each<[CaseName, Settings]>([
  ['ledger', { txnMode: 'mixed' }],
  ['bank', { txnMode: 'optimistic', readLock: 'none' }],
  ['list-append', { isolation: 'read-committed' }],
  ['list-append', { readLock: 'none' }],
  ['rw-register', { txnMode: 'mixed' }],
  ['register', { txnMode: 'mixed' }],
  ['monotonic', {}],
  ['long-fork', {}],
  ['sequential', {}],
])('every transaction of a healthy %s agrees with its timestamps: %j', async (name, settings) => {
  const result = await check(name, settings);
  expect([result?.cause, result?.skipped]).toEqual(['', undefined]);
  expect(result?.examined).toBeGreaterThan(20);
});

test.each<[string, CaseName]>([
  ['tso.lowResolution', 'bank'],
  ['txn.isolationForgotten', 'list-append'],
  ['sql.insertLost', 'ledger'],
])('the timestamps show %s in %s', async (bug, name) => {
  expect((await check(name, { bugs: [bug] }))?.rule).toBe('history.timestamps.read');
});

test('the ledger notices a lost transfer within seconds, although the total stays 0', async () => {
  const load = {
    preset: 'oom',
    accounts: 2000,
    concurrency: 4,
    transfersPerSecond: 1,
    runTimeUs: 60e6,
    intervalUs: 30e6,
    tidb: 1,
  } as const;
  const result = await check('ledger', { ...load, bugs: ['sql.insertLost'] });
  expect(result?.cause).toMatch(/^read-recent #\d+, .* missed the write of transfer/);
  const [reader = 0, writer = 0] = result?.ops ?? [];
  expect(reader - writer).toBeLessThan(10);
});

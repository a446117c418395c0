import { expect, test } from 'vitest';
import type { CaseName } from '../../cases/index.ts';
import { WrappedSession } from '../../cases/shared/wrapped-session.ts';
import type { QueryResult } from '../../cluster/shared/session.ts';
import { drain } from '../../runner/run/drain.ts';
import type { Settings } from '../../runner/settings/settings.ts';
import { runInMemory } from '../../testing/runs/run-in-memory.ts';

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

/** Acknowledges the rows of a transfer without inserting them. */
class LosingSession extends WrappedSession {
  override execute(sql: string): Promise<QueryResult> {
    return super.execute(sql.startsWith('\nINSERT') ? 'SELECT 1' : sql);
  }
}

test('the ledger notices a lost transfer within seconds, although the total stays 0', async () => {
  const settings = { ...SHORT, accounts: 500, transfersPerSecond: 1, runTimeUs: 6e6 };
  const { result } = await runInMemory(settings, drain, undefined, (source) => ({
    nodeCount: source.nodeCount,
    connect: async (node) => new LosingSession(await source.connect(node)),
  }));
  const { cause, atUs } = result.checks.find(({ name }) => name === 'history.timestamps') ?? {};
  expect(cause).toMatch(/^read-recent #\d+, .* missed the write of transfer/);
  expect(atUs).toBeLessThan(result.planStartUs + 6e6);
});

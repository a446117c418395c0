import { expect, test } from 'vitest';
import { NO_RESPONSE } from '../../../checker/errors/symptoms.ts';
import { ConnectionLost } from '../../../cluster/shared/errors.ts';
import type { QueryResult, SessionSource } from '../../../cluster/shared/session.ts';
import { neverRan } from '../../../reports/summary/run-warnings.ts';
import { composeDimensions } from '../../../runner/report/compose-dimensions.ts';
import { drain } from '../../../runner/run/drain.ts';
import { trial } from '../../../runner/run/trial.ts';
import type { Settings } from '../../../runner/settings/settings.ts';
import { optionsOfPlainSeed } from '../../../runner/soak/plain-soak.ts';
import { runInMemory } from '../../../testing/runs/run-in-memory.ts';
import { WrappedSession } from '../wrapped-session.ts';

const SETTINGS: Settings = {
  nemeses: ['schema_changes'],
  concurrency: 4,
  transfersPerSecond: 20,
  runTimeUs: 12e6,
};

test('indexes are added beside writers, read and compared, and the owner is hit', async () => {
  const { verdict, result, options } = await runInMemory(
    SETTINGS,
    drain,
    undefined,
    undefined,
    'bank',
  );
  expect([verdict.verdict, verdict.cause]).toEqual(['valid', '']);
  const dimensions = composeDimensions(options, result);
  expect(Object.keys(dimensions ?? {})).toEqual([
    'add-index',
    'add-unique-index',
    'new-index-read',
    'ddl-owner',
  ]);
  expect(neverRan(dimensions)).toEqual([]);
  expect(result.checks.find(({ name }) => name === 'schema.indexes')?.examined).toBeGreaterThan(1);
});

test('an index that has missed a write fails its comparison', async () => {
  const settings: Settings = {
    nemeses: ['schema_changes'],
    preset: 'hot',
    concurrency: 5,
    runTimeUs: 3e5,
    bugs: ['sql.backfillMissesWrites'],
  };
  const { result } = await runInMemory(settings, drain, undefined, undefined, 'long-fork');
  expect(result.checks.find(({ name }) => name === 'schema.indexes')?.cause).toMatch(
    /differ after ALTER TABLE long_fork ADD/,
  );
});

test('an index that stays after its DROP fails the comparison of the definition', async () => {
  const settings: Settings = {
    ...SETTINGS,
    runTimeUs: 60e6,
    transfersPerSecond: 2,
    bugs: ['sql.droppedIndexStays'],
  };
  const { verdict } = await runInMemory(settings, drain, undefined, undefined, 'bank');
  expect(verdict.cause).toMatch(/wrong definition after .* DROP INDEX .* expected nothing, found/);
});

test('a new index that fails with an internal error makes the run invalid', async () => {
  const settings: Settings = { ...SETTINGS, bugs: ['sql.uniqueBackfillFails'] };
  const { verdict } = await runInMemory(settings, drain, undefined, undefined, 'bank');
  expect([verdict.verdict, verdict.check]).toEqual(['invalid', 'schema.no-internal-error']);
});

class StuckSession extends WrappedSession {
  override execute(sql: string): Promise<QueryResult> {
    return sql.startsWith('ALTER')
      ? Promise.reject(new ConnectionLost(NO_RESPONSE))
      : super.execute(sql);
  }
}

test('a job that never ends after the heal makes the run invalid', async () => {
  const over = (source: SessionSource): SessionSource => ({
    nodeCount: source.nodeCount,
    connect: async (node) => new StuckSession(await source.connect(node)),
  });
  const { verdict } = await runInMemory(
    { ...SETTINGS, runTimeUs: 2e6 },
    drain,
    undefined,
    over,
    'bank',
  );
  expect([verdict.verdict, verdict.check]).toEqual(['invalid', 'schema.jobs-end']);
});

test('a case without a common table, and a change that is not simulated, are refused', async () => {
  await expect(runInMemory(SETTINGS, drain, undefined, undefined, 'memory')).rejects.toThrow(
    'run one of ledger, bank',
  );
  const parameters = { change: 'add-column' };
  const fault = {
    nemesis: 'by_hand',
    fault: 'schema_change',
    target: 'table',
    atUs: 0,
    untilUs: 1,
    parameters,
  } as const;
  await expect(runInMemory(SETTINGS, drain, { faults: [fault] })).rejects.toThrow(
    'add-column needs real servers',
  );
});

test.each([
  ['an index that is dropped before ADMIN CHECK has its timestamp is not compared', 96_613],
  ['a DDL owner that a scale-in is about to remove is not killed', 97_685],
])('%s', async (_, seed) => {
  const options = optionsOfPlainSeed(seed);
  expect(options.nemeses).toContain('schema_changes');
  expect((await trial(options, () => false)).failures).toEqual([]);
});

import { expect, test } from 'vitest';
import type { QuotaSource, Scenario } from '../../checker/contract/scenario.ts';
import { Rng } from '../../cluster/sim/rng.ts';
import { Choices } from '../shared/choices.ts';
import type { ExecutedScenario, Pressure, ReferenceExecution } from './execute/scenario-runner.ts';
import { PressureSteps } from './pressure.ts';

const NEED_BYTES = 4_000_000;
const SOURCES: readonly QuotaSource[] = ['MEMORY_QUOTA', 'SET_VAR', 'global variable'];

function pressures(
  scenario: Partial<Scenario>,
  next = (steps: PressureSteps): Pressure => steps.next(undefined),
  sources = SOURCES,
): Pressure[] {
  const reference = { scenario, needBytes: NEED_BYTES, observed: { tookUs: 1000 } };
  const steps = new PressureSteps(
    new Choices(new Rng('1', 'pressure')),
    reference as ReferenceExecution,
    false,
    sources,
  );
  return Array.from({ length: 300 }, () => next(steps));
}

function sourcesOf(scenario: Partial<Scenario>, offered = SOURCES): Set<QuotaSource> {
  const all = pressures(scenario, undefined, offered);
  return new Set(all.flatMap(({ quotaSource }) => quotaSource ?? []));
}

test('reads and writes get their quota from every source', () => {
  expect(sourcesOf({ sql: 'SELECT 1' })).toEqual(new Set(SOURCES));
  expect(sourcesOf({ sql: 'DELETE FROM t' })).toEqual(new Set(SOURCES));
});

test('a source is left out where TiDB may not apply it', () => {
  expect(sourcesOf({ sql: 'SELECT 1', protocol: 'prepared' })).not.toContain('SET_VAR');
  expect(sourcesOf({ sql: 'REPLACE INTO t SELECT 1' })).not.toContain('SET_VAR');
  expect(sourcesOf({ sql: 'SHOW COLLATION' })).toEqual(new Set());
});

test('a set operation gets its quota from a hint only on a server that applies SET_VAR', () => {
  const union = { sql: 'SELECT 1 UNION SELECT 2' };
  expect(sourcesOf(union)).toEqual(new Set(SOURCES));
  expect(sourcesOf(union, ['MEMORY_QUOTA'])).toEqual(new Set());
  expect(sourcesOf({ sql: 'SELECT 1' }, ['MEMORY_QUOTA'])).toEqual(new Set(['MEMORY_QUOTA']));
});

test('only a read is executed again in its session', () => {
  const isRepeated = ({ executions }: Pressure): boolean => executions !== undefined;
  expect(pressures({ sql: 'SELECT 1' }).some(isRepeated)).toBe(true);
  expect(pressures({ sql: 'DELETE FROM t' }).some(isRepeated)).toBe(false);
});

test('quotas reach from the least that TiDB accepts to just below the need', () => {
  const bytesOf = (all: Pressure[]): number[] => all.map(({ quotaBytes }) => quotaBytes);
  const first = bytesOf(pressures({ sql: 'SELECT 1' }, (steps) => steps.atFirstAllocations()));
  expect(Math.min(...first)).toBeGreaterThanOrEqual(128);
  expect(first.filter((bytes) => bytes < 1024).length).toBeGreaterThan(50);
  const last = bytesOf(pressures({ sql: 'SELECT 1' })).filter((one) => one > 0.97 * NEED_BYTES);
  expect(last.filter((bytes) => bytes < NEED_BYTES).length).toBeGreaterThan(20);
});

test('after a spill, the storage is full at its last write, or at an earlier one', () => {
  const record = { ending: 'spilled', quotaBytes: 5000, diskBytes: 900 };
  const all = pressures({ sql: 'SELECT 1' }, (steps) => {
    steps.learn({ record, observed: { tookUs: 1000 } } as ExecutedScenario);
    return steps.withoutEnoughStorage() as Pressure;
  });
  const storage = all.map(({ server }) => server?.tmpStorageQuotaBytes ?? Number.NaN);
  expect(new Set(all.map(({ quotaBytes }) => quotaBytes))).toEqual(new Set([5000]));
  expect(Math.max(...storage)).toBe(899);
  expect(storage.filter((bytes) => bytes < 450).length).toBeGreaterThan(20);
});

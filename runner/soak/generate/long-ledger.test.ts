import { describe, expect, test } from 'vitest';
import { SECOND_US } from '../../../base/time-units.ts';
import { NEMESES } from '../../../nemesis/index.ts';
import { decidePlan } from '../../settings/decide-plan.ts';
import { type RunOptions, resolveOptions } from '../../settings/options.ts';
import { changedSettings, shownSettings } from '../../settings/replay-command.ts';
import type { SettingName } from '../../settings/settings.ts';
import { optionsOfSeed } from '../generate-run.ts';
import { forLongRuns } from '../long-runs.ts';
import type { Swarm } from '../swarm.ts';
import { SHORT_RUNS } from '../swarm-run-time.ts';

const HOUR_US = 3600 * SECOND_US;
const NAMES = NEMESES.map(({ name }) => name);

function runsOf(seeds: number, differs: Partial<Swarm> = {}): RunOptions[] {
  const runTime = { fromUs: 6 * HOUR_US, toUs: 6 * HOUR_US };
  const swarm = forLongRuns({ pins: {}, nemeses: NAMES, runTime, ...differs });
  const plan = { case: 'ledger', swarm, checkDeterminism: false };
  return Array.from({ length: seeds }, (_, i) => optionsOfSeed(String(1_000_000 + i), plan));
}

function valuesOf(runs: readonly RunOptions[], setting: SettingName): (string | undefined)[] {
  const values = runs.map((run) => shownSettings(run).find(({ name }) => name === setting)?.value);
  return [...new Set(values)].sort();
}

/** The share of a run's time in which no fault has been active for 30 s. */
function calmShareOf(run: RunOptions): number {
  const { faults } = decidePlan(run);
  const stepUs = 10 * SECOND_US;
  let [begun, busyUntilUs, calmUs] = [0, 0, 0];
  for (let nowUs = stepUs; nowUs <= run.runTimeUs; nowUs += stepUs) {
    for (let next = faults[begun]; next && next.atUs <= nowUs; next = faults[++begun]) {
      busyUntilUs = Math.max(busyUntilUs, next.untilUs);
    }
    if (nowUs - stepUs > busyUntilUs + 30 * SECOND_US) calmUs += stepUs;
  }
  return calmUs / run.runTimeUs;
}

describe('1,000 six-hour ledger seeds', () => {
  const runs = runsOf(1000);
  const plain = resolveOptions('ledger', {}, () => '1');

  // biome-ignore format: a word list is easier to scan in rows
  test.each<SettingName>([
    'preset', 'scaleDenominator', 'accounts', 'primaryKey', 'concurrency', 'transfersPerSecond',
    'memoryMix', 'memQuotaBytes', 'oomAction', 'serverMemoryLimit', 'tmpStorageQuotaBytes',
  ])('keep the %s of a plain run', (setting) => {
    expect(valuesOf(runs, setting)).toEqual(valuesOf([plain], setting));
  });

  // biome-ignore format: a word list is easier to scan in rows
  test.each<SettingName>([
    'tikv', 'txnMode', 'asyncCommit', 'onePhaseCommit', 'verifyFrom', 'intervalUs',
    'executorConcurrency', 'tmpStorage', 'gcLifeTimeUs', 'maxStoreDownTimeUs',
  ])('vary %s', (setting) => {
    expect(valuesOf(runs, setting).length).toBeGreaterThan(1);
  });

  test('mostly start near or beyond the quota, and sometimes new', () => {
    const ages = runs.map(({ caseOverrides }) => caseOverrides.ledgerAgeUs ?? 0);
    expect(ages.filter((us) => us >= 2 * HOUR_US).length).toBeGreaterThan(750);
    expect(ages.filter((us) => us === 0).length).toBeGreaterThan(150);
  });

  test('alternate between at least three nemeses and the mix', () => {
    for (const [at, { nemeses }] of runs.entries()) {
      if (at % 2 === 0) expect(nemeses.length).toBeGreaterThanOrEqual(3);
      else expect(nemeses).toEqual(['mix']);
    }
  });

  test('use all nemeses but those with long outages, and keep their table', () => {
    const used = new Set(runs.flatMap(({ nemeses }) => nemeses));
    expect(NAMES.filter((name) => !used.has(name))).toEqual([
      'bridge',
      'storm',
      'long_waits',
      'schema_changes',
    ]);
  });

  test('never verify by a stale read, which cannot be split once it is cancelled', () => {
    expect(valuesOf(runs, 'verifyFrom')).not.toContain('stale');
  });
});

test('a long ledger seed has faults in each of its hours', () => {
  for (const run of runsOf(10)) {
    const hours = decidePlan(run).faults.map(({ atUs }) => Math.floor(atUs / HOUR_US));
    expect(new Set(hours).size).toBe(6);
  }
});

test('one of any two long ledger seeds spends a third of its time far from every fault', () => {
  const shares = runsOf(4).map(calmShareOf);
  for (let at = 1; at < shares.length; at++) {
    expect(Math.max(...shares.slice(at - 1, at + 1))).toBeGreaterThan(1 / 3);
  }
});

test('a long ledger seed gets the mix without an excluded nemesis', () => {
  const runs = runsOf(4, { nemeses: NAMES.filter((name) => name !== 'bridge') });
  const kindsOf = (some: typeof runs) =>
    some.flatMap((run) => decidePlan(run).faults.map(({ fault }) => fault));
  expect(runs.flatMap(({ nemeses }) => nemeses)).toContain('mix');
  expect(kindsOf(runsOf(4))).toContain('bridge');
  expect(kindsOf(runs)).not.toContain('bridge');
});

test('a long ledger seed respects pinned settings and excluded nemeses', () => {
  const runs = runsOf(20, { pins: { accounts: 7, verifyFrom: 'stale' }, nemeses: ['loss'] });
  expect(valuesOf(runs, 'accounts')).toEqual(['7']);
  expect(valuesOf(runs, 'verifyFrom')).toEqual(['stale']);
  expect(valuesOf(runs, 'nemeses')).toEqual(['loss']);
  expect(valuesOf(runsOf(20, { pins: { nemeses: ['none'] } }), 'nemeses')).toEqual(['none']);
});

test('a table of another size gets no age, and a given age gets the table of the preset', () => {
  expect(valuesOf(runsOf(20, { pins: { scaleDenominator: 1 } }), 'ledgerAgeUs')).toEqual([
    undefined,
  ]);
  const short = runsOf(20, { pins: { ledgerAgeUs: 5 * HOUR_US }, runTime: SHORT_RUNS });
  expect(valuesOf(short, 'ledgerAgeUs')).toEqual(['5h']);
  expect(valuesOf(short, 'accounts')).toEqual([undefined]);
});

test.each(['oom', 'hot'] as const)('short ledger seeds of %s have both primary keys', (preset) => {
  const runs = runsOf(20, { pins: { preset }, runTime: SHORT_RUNS });
  expect(valuesOf(runs, 'primaryKey')).toEqual(['clustered', 'nonclustered']);
});

test('the command of a ledger seed repeats its nemeses and their mode', () => {
  const short = runsOf(20, { pins: { nemeses: ['random_kill'] }, runTime: SHORT_RUNS });
  for (const run of [...short, ...runsOf(5)]) {
    const { nemeses, nemesisMode, preset } = run;
    const named = changedSettings(run).map(({ name }) => name);
    const flags = {
      preset,
      ...(named.includes('nemeses') && { nemeses }),
      ...(named.includes('nemesisMode') && { nemesisMode }),
    };
    expect(resolveOptions('ledger', flags, () => '1')).toMatchObject({ nemeses, nemesisMode });
  }
});

import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { SECOND_US } from '../../base/time-units.ts';
import { ALL_CASES, CASES } from '../../cases/index.ts';
import { compose } from '../../checker/checker.ts';
import { NEMESES } from '../../nemesis/index.ts';
import { UNWATCHED } from '../phases/input-and-result.ts';
import { runPhasesOnNode } from '../phases/run-phases-on-node.ts';
import { drain } from '../run/drain.ts';
import { decidePlan } from '../settings/decide-plan.ts';
import type { RunOptions } from '../settings/options.ts';
import { replayCommand, shownSettings } from '../settings/replay-command.ts';
import { SETTING_LIST, type Settings } from '../settings/settings.ts';
import { assemble } from '../simulation/assemble.ts';
import { ROTATION } from './generate/rotation.ts';
import { optionsOfSeed } from './generate-run.ts';
import { GENERATOR_VERSION, NOT_GENERATED } from './swarm.ts';
import { ANY_RUNS, SHORT_RUNS } from './swarm-run-time.ts';

const SWARM = {
  pins: {},
  nemeses: NEMESES.map(({ name }) => name),
  generatorVersion: GENERATOR_VERSION,
} as const;
const ANY = {
  case: ALL_CASES,
  checkDeterminism: false,
  swarm: { ...SWARM, runTime: ANY_RUNS },
};
/** Runs that an earlier generator made, in which a healthy cluster was once reported as invalid. */
const FALSE_ALARMS = JSON.parse(
  readFileSync(new URL('testdata/former-false-alarms.json', import.meta.url), 'utf8'),
) as RunOptions[];
const LEDGER = { ...ANY, case: 'ledger', swarm: { ...SWARM, runTime: SHORT_RUNS } };
const SEEDS = Array.from({ length: 600 }, (_, i) => String(i + 1));

describe('a soak of all cases', () => {
  const all = SEEDS.map((seed) => optionsOfSeed(seed, ANY));

  test('covers every case within a few seeds, in every shard', () => {
    for (const machines of [1, 2, 4, 8]) {
      const own = all.filter((_, i) => i % machines === 0).slice(0, ROTATION.length);
      const cases = new Set(own.map((options) => options.case));
      expect(cases).toEqual(new Set(Object.keys(CASES)));
    }
  });

  test('generates every setting of a run, or documents why not', () => {
    const seen = new Map<string, Set<string>>();
    for (const options of all) {
      for (const { name, value } of shownSettings(options)) {
        seen.set(name, (seen.get(name) ?? new Set()).add(value));
      }
    }
    const fixed = SETTING_LIST.map(([name]) => name).filter(
      (name) => (seen.get(name)?.size ?? 0) < 2,
    );
    // Their other value is the default, which is left out.
    const switches = ['followerRead'];
    const excused = [...Object.keys(NOT_GENERATED).filter((name) => name !== 'seed'), ...switches];
    expect(fixed.sort()).toEqual(excused.sort());
  });

  test.each(FALSE_ALARMS)(
    'raises no false alarm on the memory limits of seed $seed',
    async (run) => {
      const { checks, memory, tally } = await runPhasesOnNode(assemble(run, UNWATCHED, drain));
      expect(compose(checks)).toMatchObject({ verdict: 'valid', cause: '' });
      // The seed still reaches its case: a limit is exceeded, but not by every verification.
      const reached = run.memory.serverMemoryLimit ? ['server-kill'] : ['cancel', 'sort-spill'];
      expect(reached.filter((action) => memory?.counts[action])).not.toEqual([]);
      expect(tally.verifications.ok).toBeGreaterThan(0);
    },
  );

  test('leaves a stale and parallel verification room below the server limit', () => {
    const swarm = { ...ANY.swarm, pins: { verifyFrom: 'stale', executorConcurrency: 5 } } as const;
    const limits = SEEDS.map((seed) => optionsOfSeed(seed, { ...ANY, swarm }))
      .filter(({ caseOverrides }) => caseOverrides.accounts === 2500)
      .flatMap(({ memory }) => memory.serverMemoryLimit ?? []);
    expect(new Set(limits)).toEqual(new Set(['2304KB', '14%']));
  });

  test('combines every case with a quota probe and with frequent GC', () => {
    const cases = (feature: (options: RunOptions) => unknown): number =>
      new Set(all.filter(feature).map((options) => options.case)).size;
    const exceedsQuotas = (options: RunOptions): boolean =>
      options.case === 'memory' || options.caseOverrides.quotaProbe === 'on';
    expect(cases(exceedsQuotas)).toBe(Object.keys(CASES).length);
    expect(cases(({ background }) => background?.gcLifeTimeUs)).toBe(Object.keys(CASES).length);
    expect(cases(({ caseOverrides }) => caseOverrides.memoryMix)).toBe(1);
  });

  test('picks no version that is known to panic', () => {
    expect(new Set(all.map(({ profile }) => profile))).toEqual(new Set(['v8.5.0']));
  });

  test('on such a version, accepts no panic, and provokes one only in the cases about memory', () => {
    const probing = (pins: Settings): Set<string> => {
      const swarm = { ...ANY.swarm, pins: { ...pins, profile: 'v6.5.0' } };
      const runs = SEEDS.slice(0, 200).map((seed) => optionsOfSeed(seed, { ...ANY, swarm }));
      for (const { memory } of runs) expect(memory.knownPanic).toBe(pins.knownPanic);
      return new Set(
        runs.flatMap((run) => (run.caseOverrides.quotaProbe === 'on' ? run.case : [])),
      );
    };
    expect(probing({})).toEqual(new Set(['ledger']));
    expect(probing({ knownPanic: 'expect' })).toContain('bank');
  });

  test('respects pinned settings', () => {
    const pins: Settings = { tikv: 7, profile: 'v6.5.0', txnMode: 'optimistic', nemeses: ['loss'] };
    for (const seed of SEEDS.slice(0, 100)) {
      const options = optionsOfSeed(seed, { ...ANY, swarm: { ...ANY.swarm, pins } });
      expect(options).toMatchObject({ tikv: 7, profile: 'v6.5.0', nemeses: ['loss'] });
      if (options.case !== 'memory') expect(options.caseOverrides.txnMode).toBe('optimistic');
    }
  });
});

test('in most runs of one case faults start and end while clients are active', () => {
  const withFaults = SEEDS.slice(0, 200).filter((seed) => {
    const options = optionsOfSeed(seed, LEDGER);
    const { faults } = decidePlan(options);
    return faults.some(({ untilUs }) => untilUs < options.runTimeUs - 5 * SECOND_US);
  });
  expect(withFaults.length).toBeGreaterThan(140);
});

test.each([
  [ALL_CASES, 'e07a3efd141b861c'],
  ['ledger', 'b22557b700b755e9'],
  ['bank', '55239fd41d7760d4'],
])(
  'the seeds of %s have the runs of this generator version, also in an older soak',
  (name, digest) => {
    const nemeses = ['random_kill', 'loss', 'pause', 'storm', 'region-shuffle', 'fault_points'];
    const runTime = { fromUs: 4_000_000, toUs: 900_000_000 };
    for (const generatorVersion of [2, GENERATOR_VERSION] as const) {
      const plan = { ...ANY, case: name, swarm: { pins: {}, nemeses, runTime, generatorVersion } };
      const runs = SEEDS.slice(0, 200).map((seed) => replayCommand(optionsOfSeed(seed, plan), ''));
      expect(createHash('sha256').update(runs.join('\n')).digest('hex').slice(0, 16)).toBe(digest);
    }
  },
);

test('with rows, no seed changes the table, the memory settings or the load', () => {
  const pins = { rows: 50e6, preset: 'oom' } as const;
  const plan = { ...LEDGER, swarm: { ...LEDGER.swarm, pins } };
  for (const seed of SEEDS.slice(0, 100)) {
    const { caseOverrides, memory, background, scaleDenominator } = optionsOfSeed(seed, plan);
    const { txnMode: _, ...sizes } = caseOverrides;
    expect({ sizes, memory, background, scaleDenominator }).toEqual({
      sizes: { rows: 50e6, accounts: 12.5e6 },
      memory: {},
      scaleDenominator: 1024,
    });
  }
});

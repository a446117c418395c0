import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { scenarioRows } from '../../reports/wording/scenario-rows.ts';
import { shownSettings } from '../../runner/settings/replay-command.ts';
import { optionsOfSeed } from '../../runner/soak/generate-run.ts';
import { readTrends } from '../../runner/soak/nights/trends.ts';
import { entriesOf, planOfSeed } from '../../runner/soak/scenarios/planned.ts';
import { wavetankIn } from '../../testing/commands/command-line.ts';
import { temporaryFolder } from '../../testing/commands/temporary-folder.ts';
import { scriptedSoak, withSpills } from '../../testing/samples/scenario-soak.ts';
import { planSoak } from './plan-soak.ts';
import type { SoakFlags } from './soak-options.ts';

const TWO_SCENARIOS = `cluster: { tikv: 4 }
scenarios:
  six-hours:
    case: ledger
    run-time: 6h
    nemesis: [random_kill, shuffle-leader-scheduler, subcritical_skews]
    require: [spill, cancel]
    for: 20m
  quotas:
    run-time: 10m
    matrix:
      memory.quota: [4MB, 16MB]
      memory.oom-action: [cancel, log]
    runs: 2
`;

function projectWith(config: string): string {
  const project = temporaryFolder();
  writeFileSync(join(project, 'harness.config.yaml'), config);
  return project;
}

/** Plans a soak in a project whose default configuration file has this text. */
async function planned(config: string, flags: SoakFlags = {}, caseName?: string) {
  const away = process.cwd();
  process.chdir(projectWith(config));
  const { plan } = await planSoak(caseName, flags, () => {}).finally(() => process.chdir(away));
  const runOf = (seed: number) => optionsOfSeed(`${seed}`, planOfSeed(plan, `${seed}`));
  return { plan, runOf, seeds: entriesOf(plan).map(({ seeds }) => seeds) };
}

describe('the plan of a soak', () => {
  test('has seeds for each combination, with the keys at the top as defaults', async () => {
    const { seeds, runOf } = await planned(TWO_SCENARIOS);
    expect(seeds).toEqual(['1..999992', ...[3, 5, 7, 9].map((n) => `99999${n}..${999991 + n}`)]);
    expect(runOf(1)).toMatchObject({ tikv: 4, runTimeUs: 6 * 3600e6, memory: {} });
    expect(runOf(1).nemeses).toHaveLength(3);
    const memory = { memQuotaBytes: 2 ** 22, oomAction: 'log' };
    expect(runOf(999995)).toMatchObject({ case: 'ledger', tikv: 4, preset: 'oom', memory });
  });

  test('takes flags over the file, also over a key of a matrix', async () => {
    const flags = { scenario: 'quotas', memQuota: '1MB', tikvReplicas: '5', seeds: '11..16' };
    const { seeds, runOf } = await planned(TWO_SCENARIOS, flags);
    expect(seeds).toEqual(['11..13', '14..16']);
    expect(runOf(16)).toMatchObject({ tikv: 5, memory: { memQuotaBytes: 2 ** 20 } });
  });

  test('has no scenario if a case is named', async () => {
    const { plan, runOf } = await planned(TWO_SCENARIOS, {}, 'bank');
    expect([plan.scenarios, runOf(1).tikv]).toEqual([undefined, 4]);
  });

  test('gives a fixed seed to every combination, whatever the seeds of the night', async () => {
    const config = 'scenarios:\n  same: { seed: 2, matrix: { cluster.tikv: [3, 4] } }';
    const { seeds, runOf } = await planned(config, { seeds: '7000..' });
    expect(seeds).toEqual(['2', '7000']);
    expect([runOf(2), runOf(7000)]).toMatchObject([3, 4].map((tikv) => ({ seed: '2', tikv })));
  });

  test('has the faults of an inline plan, whose step may be a nemesis for a time', async () => {
    const { runOf } = await planned(`nemesis: loss
scenarios:
  shuffle-then-pd:
    run-time: 23m
    runs: 2
    plan:
      - { at: 1m, until: 20m, nemesis: random_kill }
      - { at: 20m, until: 22m, fault: kill, target: pd-leader }`);
    const [first = [], second] = [1, 2].map((seed) => runOf(seed).plan?.faults);
    expect(first.at(-1)).toMatchObject({ atUs: 1200e6, target: 'pd-leader' });
    const kills = first.slice(0, -1);
    expect([kills[0]?.atUs, kills.at(-1)?.untilUs, kills.length > 5]).toEqual([60e6, 1200e6, true]);
    expect(second).not.toEqual(first);
  });

  test('of all cases is the swarm of a soak without a configuration', async () => {
    const swarm = await planned('scenarios:\n  swarm: { case: all }');
    const plain = await planned('');
    for (let seed = 1; seed <= 30; seed++) expect(swarm.runOf(seed)).toEqual(plain.runOf(seed));
  });

  test('leaves the defaults that an earlier `init` wrote to the generator', async () => {
    const header = '# Every uncommented line states its default and may be removed.';
    const { plan } = await planned(
      `${header}\ncase: ledger\nrun-time: 1h2m\ncluster: { tidb: 2, tikv: 5 }`,
    );
    expect([plan.case, plan.swarm.pins]).toEqual(['all', { tikv: 5 }]);
  });

  const WRITTEN: readonly (readonly [key: string, flag: string, value: string])[] = [
    ['run-time', 'run-time', '20m'],
    ['nemesis', 'nemesis', 'loss,pause'],
    ['nemesis-mode', 'nemesis-mode', 'round-robin'],
    ['preset', 'preset', 'hot'],
    ['cluster.tikv', 'tikv-replicas', '3'],
    ['cluster.pd', 'pd-replicas', '3'],
    ['cluster.tidb-version', 'tidb-version', 'v6.5.0'],
    ['cluster.async-commit', 'async-commit', 'off'],
    ['cluster.gc-life-time', 'gc-life-time', '3m'],
    ['memory.quota', 'mem-quota', '64MB'],
    ['memory.oom-action', 'oom-action', 'log'],
    ['memory.tmp-storage', 'tmp-storage', 'on'],
    ['ledger.concurrency', 'concurrency', '7'],
  ];

  test('never replaces what the user wrote, with or without scenarios', () => {
    const cases = fc.constantFrom('ledger', 'bank', 'all');
    const property = fc.asyncProperty(
      fc.subarray([...WRITTEN]),
      cases,
      fc.boolean(),
      async (keys, name, hasScenario) => {
        const file: Record<string, unknown> = {
          case: name,
          ...(hasScenario && { scenarios: { one: { runs: 12 } } }),
        };
        for (const [key, , value] of keys) {
          const [first = '', second] = key.split('.');
          file[first] = second ? { ...(file[first] as object), [second]: value } : value;
        }
        const { runOf } = await planned(JSON.stringify(file));
        for (let seed = 1; seed <= 12; seed++) {
          const run = runOf(seed);
          const written = keys.map(([, flag, value]) => expect.objectContaining({ flag, value }));
          expect(shownSettings(run)).toEqual(expect.arrayContaining(written));
          if (name !== 'all') expect(run.case).toBe(name);
        }
      },
    );
    return fc.assert(property, { seed: 143, numRuns: 40 });
  });
});

describe('a mistake in a scenario is refused with its line, before anything runs', () => {
  test.each([
    ['require: [spil]', /:3:15 scenarios.a.require\[0\]: .*did you mean spill\?/],
    ['run-tme: 1m', /:3:5 scenarios.a.run-tme: unknown key "run-tme": did you mean run-time\?/],
    ['nemesis: random_kil', /:3:5 scenarios.a.nemesis: unknown nemesis .*random_kill/],
    ['matrix: { quota: [1MB] }', /:3:15 .*did you mean memory.quota\?/],
    ['matrix: { memory: { quota: [1MB] } }', /:3:15 .*write each key in full/],
    ['matrix: { memory.quota: [1MB, lots] }', /:3:35 .*expected a number of bytes/],
    ['matrix: { memory.quota: [1MB, 1024KB] }', /:3:35 .*1MB is listed twice/],
    ['matrix: { memory.quota: [] }', /:3:15 .*at least one value/],
    ['memory: { quota: [1MB, 2MB] }', /:3:15 .*list them in the matrix/],
    ['memory.quota: 1MB', /:3:5 .*write "quota" below "memory:"/],
    ['{ case: bank, ledger: { age: 1h } }', /:3:29 scenarios.a.ledger.age: the case bank does not/],
    ['plan: [{ at: 0s, until: 1m, nemesis: kil }]', /:3:33 .*unknown nemesis "kil"/],
    ['plan: [{ at: 0s, until: 1m, fault: kill, target: tikv-9 }]', /:3:46 .*no node "tikv-9"/],
    ['plan: missing.yaml', /:3:5 scenarios.a.plan: no file missing.yaml/],
    ['{ seed: 1, runs: 2 }', /:3:7 scenarios.a.seed: every run would be the same/],
    [
      '{ cluster: { pd: 1 }, nemesis: kill_pd_nonleader_5min }',
      /:2:3 scenarios.a: nemesis .* needs 2 PD/,
    ],
  ])('%s', async (keys, message) => {
    await expect(planned(`scenarios:\n  a:\n    ${keys}`)).rejects.toThrow(message);
  });

  test('a list of scenarios, and a name that the file lacks', async () => {
    await expect(planned('scenarios:\n  - name: a')).rejects.toThrow(/:1:1 .*each name as a key/);
    await expect(planned(TWO_SCENARIOS, { scenario: 'quota' })).rejects.toThrow(
      'did you mean quotas?',
    );
  });

  test('a matrix of a million million combinations, at once', async () => {
    const values = `[${Array.from({ length: 1000 }, (_, n) => n + 2)}]`;
    const keys = ['ledger.accounts', 'ledger.concurrency', 'transactions.key-count', 'seed'];
    const matrix = keys.map((key) => `      ${key}: ${values}`).join('\n');
    await expect(planned(`scenarios:\n  a:\n    matrix:\n${matrix}`)).rejects.toThrow(
      ':2:3 scenarios.a: with it the file has 1,000,000,000,000 combinations, and the limit is 256',
    );
  });
});

describe('a soak of scenarios', () => {
  const config = `case: bank
scenarios:
  timed: { for: 3s, require: [spill], max-unknown: 40% }
  counted: { runs: 2, matrix: { cluster.tikv: [3, 4] } }`;

  test('says which key would provoke a required situation that never arose', async () => {
    const { report } = await scriptedSoak({ project: temporaryFolder(), config });
    expect(report?.exitCode).toBe(3);
    expect(report?.scenarios).toMatchObject([
      {
        verdict: 'unknown',
        cause: expect.stringMatching(/never arose: spill .*ledger.quota-probe: on/),
      },
      { verdict: 'valid', seeds: 4, combinations: [{ seeds: 2 }, { seeds: 2 }] },
    ]);
  });

  test('tolerates unknown seeds only in the scenario that allows them', async () => {
    const verdictWith = async (unknownSeed: string) => {
      const resultOf = (_: unknown, seed: string) =>
        seed === unknownSeed ? ({ outcome: 'unknown', check: 'run' } as const) : withSpills(1);
      return (await scriptedSoak({ project: temporaryFolder(), config, resultOf })).report?.verdict;
    };
    expect([await verdictWith('1'), await verdictWith('1000000')]).toEqual(['valid', 'unknown']);
  });

  test('resumes with the seeds and the time that are left, and is then finished', async () => {
    const project = temporaryFolder();
    const resultOf = (_: unknown, seed: string) => (seed === '2' ? 'interrupt' : withSpills(1));
    const { folder, started } = await scriptedSoak({ project, config, resultOf });
    expect(started).toEqual(['999997', '999998', '999999', '1000000', '1', '2']);
    const resume = { project, flags: { resume: folder }, resultOf: () => withSpills(1) };
    expect(await scriptedSoak(resume)).toMatchObject({
      started: ['2', '3'],
      report: { verdict: 'valid' },
    });
    await expect(scriptedSoak(resume)).rejects.toThrow('has run all its seeds');
  });

  test.each([
    ['runs: 3', '5', 'only 4 of 6 seeds ran to the end, because the soak was interrupted'],
    ['runs: 1', '2', 'only 1 of 2 seeds ran to the end, because the soak was interrupted'],
    ['for: 4s', '500001', '2 of 2 combinations are incomplete, because the soak was interrupted'],
  ])('says what an interrupted matrix with %s lacks as a whole', async (size, last, cause) => {
    const { report } = await scriptedSoak({
      project: temporaryFolder(),
      config: `scenarios:\n  stores: { case: bank, ${size}, matrix: { cluster.tikv: [3, 4] } }`,
      resultOf: (_, seed) => (seed === last ? 'interrupt' : {}),
    });
    expect(report?.scenarios).toMatchObject([{ verdict: 'unknown', cause }]);
  });

  test('accounts for every breach in its table, also for one that completed', async () => {
    const breaches = { total: 5, spilled: 2, cancelled: 0, panicked: 0, duringFaults: 0 };
    const { report } = await scriptedSoak({
      project: temporaryFolder(),
      config: 'scenarios:\n  one: { case: bank }',
      resultOf: () => ({ counters: { memory: { breaches } } }),
    });
    expect(scenarioRows(report?.scenarios ?? [])).toMatchObject([
      { breaches: '5: 2 spilled to disk, and 3 ended in another way' },
    ]);
  });

  test('has a trend for each combination, whatever else its night has run', async () => {
    const project = temporaryFolder();
    for (const [night, scenario] of ['counted', 'timed,counted'].entries()) {
      const flags = {
        scenario,
        seeds: `${night}0..`,
        folder: join(project, `store/soak/${night}`),
      };
      await scriptedSoak({ project, config, flags, resultOf: () => withSpills(3) });
    }
    expect(readTrends(join(project, 'store'), () => '').map(({ title }) => title)).toEqual([
      'counted (cluster.tikv 3)',
      'counted (cluster.tikv 4)',
    ]);
  });
});

describe('run and plan', () => {
  test('take one scenario, and a combination by the seed or by flags', async () => {
    const project = projectWith(`scenarios:
  stores: { run-time: 1m, nemesis: all_kill, matrix: { cluster.tikv: [3, 5] } }
  other:`);
    const stores = async (...flags: string[]): Promise<number | undefined> => {
      const { stdout } = await wavetankIn(project, 'plan', '--scenario=stores', ...flags);
      return stdout.match(/target: tikv-/g)?.length;
    };
    expect([
      await stores('--seed=2'),
      await stores('--seed=3'),
      await stores('--seed=2', '--tikv-replicas=4'),
    ]).toEqual([3, 5, 4]);
    const { stderr } = await wavetankIn(project, 'run', '--scenario=stores,other');
    expect(stderr).toContain('a run has one scenario');
  });

  test('take the plan that the configuration names, unless --nemesis replaces it', async () => {
    const project = projectWith('plan: plan.yaml');
    writeFileSync(
      join(project, 'plan.yaml'),
      'faults: [{ at: 1s, until: 9s, fault: pause, target: pd-1 }]',
    );
    expect((await wavetankIn(project, 'plan')).stdout).toContain('fault: pause');
    expect((await wavetankIn(project, 'plan', '--nemesis=loss')).stdout).not.toContain('pause');
  });
});

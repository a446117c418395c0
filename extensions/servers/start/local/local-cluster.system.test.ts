import { mkdirSync, writeFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { parse } from 'smol-toml';
import { afterEach, describe, expect, onTestFinished, test, vi } from 'vitest';
import { ALL_CASES } from '../../../../cases/index.ts';
import { AFTERMATH_US } from '../../../../checker/causes/fault-table.ts';
import { ISSUE_RUN } from '../../../../commands/reproduce/issue-32624.ts';
import { TIPOCKET_NEMESES } from '../../../../nemesis/entries.ts';
import type { FaultPlan } from '../../../../nemesis/plan/plan.ts';
import { planProblems } from '../../../../nemesis/plan/plan-problems.ts';
import { decidePlan } from '../../../../runner/settings/decide-plan.ts';
import { describesOtherTarget } from '../../../../runner/settings/fates.ts';
import {
  type RunOptions,
  resolveOptions,
  topologyFor,
} from '../../../../runner/settings/options.ts';
import { replayCommand } from '../../../../runner/settings/replay-command.ts';
import { LOCAL } from '../../../../runner/settings/servers-target.ts';
import type { Settings } from '../../../../runner/settings/settings.ts';
import { optionsOfSeed } from '../../../../runner/soak/generate-run.ts';
import type { Swarm } from '../../../../runner/soak/swarm.ts';
import { REAL_RUNS } from '../../../../runner/soak/swarm-run-time.ts';
import { wavetankIn } from '../../../../testing/commands/command-line.ts';
import { temporaryFolder } from '../../../../testing/commands/temporary-folder.ts';
import { carryOver } from '../../fault/carry-over.ts';
import { processProblem } from '../../fault/processes/process-problem.ts';
import { type ClusterFile, readClusterFile } from '../../process/cluster-file.ts';
import { realTarget, withNodesOf } from '../../real-target.ts';
import { onTarget } from '../../soak/generate-on-target.ts';
import { configProblems, RELEASES } from '../../testing/release-configs.ts';
import { localCluster } from './local-cluster.ts';

afterEach(() => {
  vi.unstubAllEnvs();
});

/** @param programs `tidb` or `tidb=v8.5.0` on the PATH, or `tidb:v8.5.0` in TiUP's layout */
function install(...programs: string[]): string {
  const root = temporaryFolder();
  for (const program of programs) {
    const [component = '', version = 'None'] = program.split(/[:=]/);
    const folder = program.includes(':')
      ? join(root, 'components', component, version)
      : join(root, 'my bin');
    mkdirSync(folder, { recursive: true });
    writeFileSync(
      join(folder, `${component}-server`),
      `#!/bin/sh\necho 'Release Version: ${version}'`,
      { mode: 0o755 },
    );
  }
  vi.stubEnv('PATH', join(root, 'my bin'));
  vi.stubEnv('TIUP_HOME', root);
  return root;
}

function runOn(name: NodeJS.Platform): void {
  const platform = vi.spyOn(process, 'platform', 'get').mockReturnValue(name);
  onTestFinished(() => platform.mockRestore());
}

const release = (version: string): string[] =>
  ['pd', 'tikv', 'tidb'].map((each) => `${each}:${version}`);

function optionsOf(settings: Settings = {}, name = 'ledger'): RunOptions {
  return resolveOptions(name, { target: 'local', ...settings }, () => '1');
}

function fileOf(settings?: Settings, name?: string): ClusterFile {
  return readClusterFile('servers.yaml', localCluster(optionsOf(settings, name)).fileText);
}

/** The folders of PD, TiKV and TiDB. */
function sources(settings?: Settings): string[] {
  return Object.values(fileOf(settings).servers).map(({ command }) =>
    basename(dirname(command[0] ?? '')),
  );
}

describe('the binaries', () => {
  test('a TiDB on the PATH runs with the newest release that has both PD and TiKV', () => {
    install(
      'tidb',
      ...release('v8.5.9'),
      ...release('v8.5.10'),
      ...release('v9.0.0-beta.1'),
      'pd:v9.1.0',
    );
    expect(sources()).toEqual(['v8.5.10', 'v8.5.10', 'my bin']);
  });

  test.each([
    ['v7.5.3-12-g1234567', 'v7.5.7'],
    ['v9.0.0-beta.2.pre-12-g1234567', 'v9.0.0-beta.2.pre-nightly'],
    ['v8.4.0-this-is-a-placeholder', 'v9.0.0-beta.2.pre-nightly'],
  ])('a TiDB that reports %s runs with PD and TiKV %s', (own, chosen) => {
    install(`tidb=${own}`, ...['v7.5.7', 'v8.5.5', 'v9.0.0-beta.2.pre-nightly'].flatMap(release));
    expect(sources()).toEqual([chosen, chosen, 'my bin']);
  });

  test.each([
    ['v8.5.3', undefined],
    ['v7.5.7', 'pd:v7.5.7 tikv:v7.5.7'],
    ['v7.5.3-12-g1234567', 'pd:v7.5.x tikv:v7.5.x'],
    ['v9.0.0-beta.2.pre-12-g1234567', 'pd:nightly tikv:nightly'],
  ])('if TiDB %s does not start on v8.5.5, the advice is to install %s', (own, wanted) => {
    install(`tidb=${own}`, ...release('v8.5.5'));
    expect(localCluster(optionsOf()).startAdvice?.split('tiup install ')[1]).toBe(wanted);
  });

  test.each([
    ['local', 'soak bank', 'tiup install pd:v7.5.1'],
    ['local', 'reproduce 32624', 'tiup install tidb:v7.5.1'],
    ['local', 'quota query.sql', 'tiup install tidb:v7.5.1'],
    ['mysql://root@127.0.0.1:1', 'soak bank', 'add --target=mysql://root@127.0.0.1:1'],
  ])(
    'with "target: %s" in the configuration, %s does not simulate',
    async (target, command, remedy) => {
      const folder = install();
      runOn('linux');
      writeFileSync(
        join(folder, 'harness.config.yaml'),
        `target: ${target}\ncluster: { tidb-version: v7.5.1 }`,
      );
      writeFileSync(join(folder, 'query.sql'), 'CREATE TABLE t (a INT); SELECT a FROM t;');
      const { exitCode, stderr } = await wavetankIn(folder, ...command.split(' '));
      expect([exitCode, stderr]).toEqual([2, expect.stringContaining(remedy)]);
    },
  );

  test('an explicit version overrides the PATH, and stays in the printed command', () => {
    install('tidb', ...release('v8.5.0'), ...release('v8.5.5'), ...release('v9.0.0-alpha-nightly'));
    expect(sources({ profile: 'v8.5.0' })).toEqual(Array(3).fill('v8.5.0'));
    expect(sources({ profile: 'nightly' })).toEqual(Array(3).fill('v9.0.0-alpha-nightly'));
    expect(replayCommand(optionsOf({ profile: 'v8.5.0' }), '')).toContain('--tidb-version=v8.5.0');
    expect(replayCommand(optionsOf(), '')).not.toContain('--tidb-version');
  });

  test.each([
    ['run bank', 'tiup install pd tikv'],
    ['run memory --tikv-replicas=4', 'tiup install pd tikv'],
    ['preflight bank', 'tiup install pd tikv'],
    ['soak --tidb-version=v7.5.1', 'tiup install pd:v7.5.1 tikv:v7.5.1 tidb:v7.5.1'],
    ['reproduce 32624 --tidb-version=v7.5.1', 'tiup install tidb:v7.5.1'],
    ['quota query.sql --tidb-version=v7.5.1', 'tiup install tidb:v7.5.1'],
  ])('%s exits with 2 for a missing one, and prints: %s', async (command, remedy) => {
    const folder = install('tidb');
    runOn('linux');
    writeFileSync(join(folder, 'query.sql'), 'CREATE TABLE t (a INT); SELECT a FROM t;');
    const { exitCode, stderr } = await wavetankIn(folder, ...command.split(' '), '--target=local');
    expect([exitCode, stderr]).toEqual([2, expect.stringContaining(remedy)]);
  });

  test('the case memory runs on TiDB alone, and says so', () => {
    install('tidb');
    expect(Object.keys(fileOf({}, 'memory').servers)).toEqual(['tidb']);
    expect(localCluster(optionsOf({}, 'memory')).notices.join()).toContain('embedded storage');
  });
});

test("blocks of seeds use production's GC", () => {
  install('pd', 'tikv', 'tidb');
  const hasFilter = (seed: string): boolean =>
    JSON.stringify(fileOf({ seed })).includes('enable-compaction-filter = true');
  expect(['1', '11', '12', '23', '24', '48'].filter(hasFilter)).toEqual(['12', '23', '48']);
});

describe('the releases', () => {
  test.each(RELEASES)('%s accepts the syntax and every key of its files', (version) => {
    install(`pd=${version}`, `tikv=${version}`, `tidb=${version}`);
    const { servers } = fileOf({
      seed: '12',
      tmpStorageQuotaBytes: 1024,
      maxStoreDownTimeUs: 60e6,
    });
    const problems = Object.entries(servers).map(([component, { files }]) =>
      configProblems(component, version, String(files['config.toml'])),
    );
    expect(problems).toEqual([[], [], []]);
  });

  test('a dotted key, and a key of a later release, would be noticed', () => {
    expect(configProblems('tidb', 'v5.4.3', 'log.file.max-size = 1\ntemp-dir = "x"')).toEqual([
      'not TOML 0.4: log.file.max-size = 1',
      'unknown key: temp-dir',
    ]);
  });

  test('a flag for a variable that the release lacks is refused before the start', () => {
    install(...release('v5.4.3'));
    expect(() => fileOf({ oomAction: 'log' })).toThrow(
      '--oom-action: TiDB v5.4.3 has no tidb_mem_oom_action',
    );
  });
});

describe('the settings', () => {
  test('topology, commit protocols and memory control reach the servers', () => {
    install('pd', 'tikv', 'tidb');
    const file = fileOf({
      pd: 1,
      tikv: 5,
      maxReplicas: 5,
      onePhaseCommit: 'off',
      executorConcurrency: 2,
      tmpStorageQuotaBytes: 1024,
    });
    const kinds = Object.values(file.servers);
    expect(kinds.map(({ count }) => count)).toEqual([1, 5, 2]);
    expect(file['set-up']).toEqual([
      expect.stringContaining('tikv_gc_run_interval'),
      expect.stringContaining('tikv_gc_safe_point'),
      "SET GLOBAL tidb_txn_assertion_level = 'STRICT'",
      "SET GLOBAL tidb_enable_1pc = 'off'",
      'SET GLOBAL tidb_executor_concurrency = 2',
    ]);
    expect(kinds.map(({ files }) => parse(files['config.toml'] ?? ''))).toMatchObject([
      { replication: { 'max-replicas': 5 } },
      { storage: { 'reserve-space': '0KB' } },
      { 'tmp-storage-quota': 1024 },
    ]);
  });

  test.each<[Settings, string]>([
    [{ gcLifeTimeUs: 30e6 }, 'use 10m or more'],
    [{ serverMemoryLimit: '64MB' }, 'use 512MB or more'],
    [{ tikv: 10 }, 'at most 9'],
    [{ bugs: ['txn.pointGetSkipsLock'] }, 'only with the simulated cluster'],
    [{ logFiles: ['tidb.log'] }, 'only with existing servers'],
    [{ target: 'sim', profile: 'v8.5.5' }, 'v8.5.5 is not simulated'],
  ])('%j is refused rather than ignored', (settings, message) => {
    expect(() => fileOf(settings)).toThrow(message);
  });

  test('the ledger is the scale model, and other cases are not paced', () => {
    expect([optionsOf().preset, optionsOf({}, 'bank').preset]).toEqual(['oom', 'hot']);
  });

  test('the version in a configuration file applies unless that is for another target', () => {
    const isLeftOut = (ofFile?: string) => describesOtherTarget(LOCAL, 'profile', ofFile);
    expect([undefined, 'local', 'sim'].map(isLeftOut)).toEqual([false, false, true]);
  });

  test('--tikv-replicas is checked against a servers file', async () => {
    const target = `--target=processes:${join(import.meta.dirname, '../../../../examples/tidb-cluster.yaml')}`;
    const plan = (stores: number) =>
      wavetankIn(temporaryFolder(), 'plan', 'ledger', target, `-tikv-replicas=${stores}`);
    expect((await plan(4)).exitCode).toBe(0);
    expect((await plan(5)).stderr).toContain('--tikv-replicas=5: the target has 4');
  });
});

test('Windows is refused before any binary is looked for', () => {
  install();
  runOn('win32');
  expect(() => realTarget(optionsOf())).toThrow('cannot start servers on Windows: run it in WSL');
});

describe('the faults', () => {
  /** Asserts that the plan is valid, and that the cluster refuses none of it. */
  function defaultPlanOn(platform: NodeJS.Platform): FaultPlan {
    install('pd', 'tikv', 'tidb');
    runOn(platform);
    const target = realTarget(optionsOf());
    const options = withNodesOf(target, optionsOf());
    const plan = decidePlan(options);
    expect(planProblems(plan, topologyFor(options), options.runTimeUs)).toEqual([]);
    expect(plan.faults.flatMap((fault) => target.problemWith?.(fault) ?? [])).toEqual([]);
    return plan;
  }

  test("the ledger's default mixes all that the cluster offers, and aims at held commits", () => {
    const { faults } = defaultPlanOn('linux');
    expect([...new Set(faults.map(({ fault }) => fault))].sort().join(' ')).toBe(
      'bridge delay kill partition pause point region_operation reset scale_out scheduler skew',
    );
    const aimed = faults.filter(({ after, fault }) => after && fault === 'kill');
    expect(new Set(aimed.map(({ target }) => target))).toEqual(new Set(['there', 'region-leader']));
  });

  test.each([20, 360, 600])("in %i s, each of the issue's nemeses has a turn", (seconds) => {
    install('pd', 'tikv', 'tidb');
    const given = optionsOf({ ...ISSUE_RUN, runTimeUs: seconds * 1e6 });
    const options = withNodesOf(realTarget(given), given);
    const plan = decidePlan(options);
    expect(planProblems(plan, topologyFor(options), options.runTimeUs)).toEqual([]);
    expect([...new Set(plan.faults.map(({ nemesis }) => nemesis))]).toEqual(ISSUE_RUN.nemeses);
  });

  test('a fifth of the hour excuses no storage error, and some outages are long', () => {
    const faults = defaultPlanOn('linux').faults.map(({ atUs, untilUs, after, fault }) => ({
      fault,
      fromUs: after?.fromUs ?? atUs,
      // A restart takes some seconds too.
      untilUs: (after?.untilUs ?? 0) + untilUs + 15e6,
    }));
    const activeAt = (us: number, aftermathUs: number) =>
      faults.filter(({ fromUs, untilUs }) => fromUs <= us && us <= untilUs + aftermathUs);
    const times = Array.from({ length: 3600 }, (_, second) => second * 1e6);
    const unexcused = times.filter(
      (us) => activeAt(us, AFTERMATH_US['storage error']).length === 0,
    );
    expect(unexcused.length).toBeGreaterThan(3600 / 5);
    const alone = faults.filter(
      ({ fault, fromUs, untilUs }) =>
        fault === 'kill' && untilUs - fromUs > 150e6 && activeAt(fromUs + 15e6, 0).length === 1,
    );
    expect(alone).toHaveLength(3);
  });

  test('without a proxy, the mix has no partition', () => {
    expect(defaultPlanOn('darwin').faults.map(({ fault }) => fault)).not.toContain('partition');
  });

  test('a simulated plan keeps what carries over, and every other fault is counted', () => {
    install('pd', 'tikv', 'tidb');
    const file = fileOf();
    const simulated = decidePlan(resolveOptions('ledger', {}, () => '1'));
    const { plan, omissions } = carryOver(simulated, (fault) => processProblem(fault, file));
    const omitted = omissions.map((line) =>
      Number(/omits ([\d,]+)/.exec(line)?.[1]?.replace(',', '') ?? 0),
    );
    expect(omitted.reduce((a, b) => a + b, plan.faults.length)).toBe(simulated.faults.length);
    expect(omissions.join('\n')).toMatch(/no such failpoint \(.*raft\.slow-apply/);
    expect(new Set(plan.faults.map(({ during }) => during))).toEqual(
      new Set([undefined, 'commit']),
    );
  });

  test("list nemeses refuses only the three of tipocket's that need single packets", async () => {
    const root = install('pd', 'tikv', 'tidb');
    runOn('linux');
    const { stdout } = await wavetankIn(root, 'list', 'nemeses', '--target=local');
    const refused = stdout.match(/^\S+(?= +refused)/gm) ?? [];
    expect(refused.filter((name) => name in TIPOCKET_NEMESES)).toEqual([
      'loss',
      'duplicate',
      'corrupt',
    ]);
    expect(stdout).toMatch(/^partition-ring +runs/m);
  });
});

test('the first seeds of a soak test transactions under faults, and memory without them', () => {
  install('pd', 'tikv', 'tidb');
  const swarm: Swarm = {
    pins: { target: 'local' },
    nemeses: ['random_kill', 'fault_points', 'rolling_restart'],
    runTime: REAL_RUNS,
    product: 'TiDB',
    allowsMix: true,
  };
  const runs = ['1', '2', '4', '6', '7'].map((seed) =>
    optionsOfSeed(seed, { case: ALL_CASES, swarm, checkDeterminism: false }, onTarget),
  );
  expect(runs.map((run) => [run.case, run.nemeses.length])).toEqual([
    ['memory', 0],
    ['ledger', 1],
    ['bank', 1],
    ['list-append', 1],
    ['register', 1],
  ]);
  const clients = [2, 8, 64].map((cores) => {
    const plan = { case: ALL_CASES, swarm: { ...swarm, cores }, checkDeterminism: false };
    return optionsOfSeed('2', plan, onTarget).caseOverrides.concurrency;
  });
  expect(clients).toEqual([32, 128, 256]);
  expect(runs[3]?.caseOverrides).toMatchObject({ concurrency: 8 });
});

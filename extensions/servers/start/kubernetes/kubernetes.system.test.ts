/** Runs against a real API server, with the Role from the manual. The rest is mocked. */
import { mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { afterAll, beforeAll, describe, expect, test, vi } from 'vitest';
import { parse, parseAllDocuments } from 'yaml';
import { type CheckResult, compose } from '../../../../checker/checker.ts';
import { ContractChecker } from '../../../../checker/contract/contract-checker.ts';
import { UNATTRIBUTED } from '../../../../checker/contract/execution.ts';
import type { PlannedFault } from '../../../../nemesis/faults/fault.ts';
import type { FaultName } from '../../../../nemesis/faults/fault-kinds.ts';
import type { ArmedFault } from '../../../../nemesis/inject/index.ts';
import type { RunSummary } from '../../../../reports/model/run-summary.ts';
import { UNWATCHED } from '../../../../runner/phases/input-and-result.ts';
import { runPhases } from '../../../../runner/phases/run-phases.ts';
import { parseClusterAddress } from '../../../../runner/settings/address.ts';
import { resolveOptions } from '../../../../runner/settings/options.ts';
import { wavetankIn } from '../../../../testing/commands/command-line.ts';
import { PROGRAM } from '../../../../testing/commands/program.ts';
import {
  type ExistingMariaDb,
  startExistingMariaDb,
} from '../../../../testing/programs/existing-mariadb.ts';
import { faultsSupportedBy, sampleFault } from '../../fault/fault-support.ts';
import { assembleTarget } from '../../run/assemble-target.ts';
import { startFreezableProxy } from '../../testing/freezable-proxy.ts';
import { KubernetesApi } from '../../testing/kubernetes/api-server.ts';
import { Controllers } from '../../testing/kubernetes/controllers.ts';
import { definitionOf, HAS_REAL_DEFINITIONS } from '../../testing/kubernetes/definitions.ts';
import { podsOf } from '../../testing/kubernetes/operator-pods.ts';
import { MockPd } from '../../testing/mock-pd.ts';
import { ApiServer } from './api-server.ts';
import { chaosFor } from './chaos-object.ts';
import { type Experiment, experimentFor } from './experiment.ts';
import { KubernetesServers } from './kubernetes-servers.ts';
import { ClusterLease } from './lease.ts';
import { ofVersion1 } from './operators.ts';

const POLLING = { interval: 300 };
const FIXED = ['--seed=1', '--no-config'];
const PD_PORT = 2379;
const TIDB_CLUSTER = { apiVersion: 'pingcap.com/v1alpha1', kind: 'TidbCluster' };

const folder = mkdtempSync(join(tmpdir(), 'wavetank-kubernetes-'));
const kubernetes = new KubernetesApi(folder);
let database: ExistingMariaDb;
let pd: MockPd;
let controllers: Controllers;

/** One cluster for each test. All TiDB pods lead to the same MariaDB. */
beforeAll(async () => {
  [database, pd] = await Promise.all([startExistingMariaDb(), MockPd.start(), kubernetes.start()]);
  const pods = [
    ...['plain', 'panic', 'stubborn', 'long', 'hang', 'late', 'again'].flatMap((cluster) =>
      podsOf('v1', cluster),
    ),
    ...['two', 'ready'].flatMap((cluster) => podsOf('v2', cluster)),
  ];
  const portOf = (_: string, port: number) => (port === PD_PORT ? pd.port : database.port);
  controllers = new Controllers(kubernetes.admin, 'default', pods, kubernetes.certificate, portOf);
  await controllers.start();
  const manual = readFileSync(
    new URL('../../../../docs/3-reference/kubernetes.md', import.meta.url),
    'utf8',
  );
  const { rules } = parse(/^```yml\n(apiVersion: rbac.*?)^```$/ms.exec(manual)?.[1] ?? '');
  await kubernetes.grant('wavetank', rules);
  await kubernetes.grant('viewer', rules.slice(0, 1));
  await controllers.objects.create(
    definitionOf(TIDB_CLUSTER.apiVersion, 'TidbCluster', 'tidbclusters'),
  );
  vi.stubEnv('KUBECONFIG', kubernetes.kubeconfig('wavetank'));
});

afterAll(async () => {
  await controllers.stop();
  database.stop();
  pd.stop();
  await kubernetes.stop();
  vi.unstubAllEnvs();
});

let plans = 0;

function flagsFor(cluster: string, runTime: string, ...faults: string[]): string[] {
  const plan = join(folder, `plan-${plans++}.yaml`);
  writeFileSync(plan, `faults: [${faults.map((fault) => `{ ${fault} }`).join()}]`);
  const target = `--target=kubernetes:default/${cluster}/${cluster}`;
  const load = ['--concurrency=2', '--transfers-per-second=10'];
  return ['ledger', target, `--plan=${plan}`, `--run-time=${runTime}`, ...load, ...FIXED];
}

function causesOf(
  checks: readonly Pick<CheckResult, 'name' | 'verdict' | 'cause'>[],
): Record<string, string> {
  const problems = checks.filter(({ verdict }) => verdict !== 'valid');
  return Object.fromEntries(problems.map(({ name, cause }) => [name, cause]));
}

/** A fault from the start of the run that is shorter than any polling interval. */
function short(fault: FaultName, target: string): PlannedFault {
  return { ...sampleFault(fault, target), untilUs: 100_000 };
}

/** @param first is awaited once the cluster has been opened */
async function run(cluster: string, faults: PlannedFault[], first = async () => {}) {
  const target = `kubernetes:default/${cluster}/${cluster}`;
  const settings = { target, runTimeUs: 2_000_000, concurrency: 2, transfersPerSecond: 10 };
  const options = resolveOptions('ledger', settings, () => '1');
  const input = await assembleTarget({ ...options, plan: { faults } }, UNWATCHED);
  await first();
  const { checks, faults: records } = await runPhases(input);
  const worked = records.map(({ tookEffect, healed }) => tookEffect && healed);
  return { verdict: compose(checks).verdict, causes: causesOf(checks), worked };
}

/** Keeps tikv-1 killed until `isLongEnough`, and waits until it has recovered. */
async function killUntil(cluster: string, isLongEnough: () => boolean | Promise<boolean>) {
  const servers = await KubernetesServers.open(
    parseClusterAddress(`kubernetes:default/${cluster}`),
    () => {},
  );
  const kill = servers.arm(short('kill', 'tikv-1')) as ArmedFault;
  kill.inject();
  await expect.poll(async () => kill.isActive() && (await isLongEnough()), POLLING).toBe(true);
  kill.heal();
  await expect.poll(() => kill.isOver(), POLLING).toBe(true);
  await servers.stop();
  const { crashes, ...uptime } = servers.uptime();
  const judged = new ContractChecker();
  for (const crash of crashes) judged.add({ ...UNATTRIBUTED, crash }, 0);
  return [judged.uptimeResult(uptime)];
}

function injectionsInto(cluster: string) {
  return controllers.chaosMesh.injections.filter(({ pod }) => pod.startsWith(`${cluster}-`));
}

describe('before a run', () => {
  const refusalOf = async (flags: readonly string[]): Promise<string> => {
    const { exitCode, stderr } = await wavetankIn(folder, 'run', ...flags, '--quiet');
    expect(exitCode).toBe(2);
    return stderr;
  };
  const KILL = 'at: 0s, until: 1s, fault: kill, target: pd-0';

  test('a fault that needs Chaos Mesh is refused without it', async () => {
    const skew = 'at: 0s, until: 1s, fault: skew, target: pd-0, parameters: { offsetUs: 1s }';
    expect(await refusalOf(flagsFor('plain', '2s', skew))).toContain(
      'cannot inject skew into pd-0: Chaos Mesh is not installed',
    );
  });

  test('every missing permission is named', async () => {
    vi.stubEnv('KUBECONFIG', kubernetes.kubeconfig('viewer'));
    const refusal = await refusalOf(flagsFor('plain', '2s', KILL));
    vi.stubEnv('KUBECONFIG', kubernetes.kubeconfig('wavetank'));
    expect(refusal).toContain('the account may not get pods/log, get pods/portforward, get leases');
  });

  test('a cluster into which another run injects faults is refused', async () => {
    const api = new ApiServer('default');
    const rival = await ClusterLease.acquire(api, 'plain');
    expect(await refusalOf(flagsFor('plain', '2s', KILL))).toContain('another wavetank');
    await rival.release();
    api.close();
  });

  test('a long PD fault is refused until the failover of Operator v1 is disabled', async () => {
    const kills = ['0s, until: 3m', '3m10s, until: 5m'].map(
      (times) => `at: ${times}, fault: kill, target: pd-0`,
    );
    // Another check fails in any case, so that the run never starts.
    const skew = 'at: 0s, until: 1s, fault: skew, target: pd-0, parameters: { offsetUs: 1s }';
    const flags = flagsFor('plain', '10m', ...kills, skew);
    expect(await refusalOf(flags)).toMatch(/deletes the member and its volumes: run kubectl patch/);
    const metadata = { name: 'plain', namespace: 'default' };
    const spec = { pd: { maxFailoverCount: 0 } };
    await controllers.objects.create({ ...TIDB_CLUSTER, metadata, spec });
    expect(await refusalOf(flags)).not.toContain('failover');
  });
});

test('without Chaos Mesh, a kill deletes the pod, which is not a crash', async () => {
  const before = await controllers.statusOf('plain-tikv-1');
  expect(causesOf(await killUntil('plain', () => true))).toEqual({});
  const after = await controllers.statusOf('plain-tikv-1');
  expect([after?.restartCount, after?.containerID === before?.containerID]).toEqual([0, false]);
});

describe.concurrent('with Chaos Mesh', () => {
  beforeAll(() => controllers.chaosMesh.install());

  test('an API server that hangs ends the run as unknown, and the process exits', async () => {
    const proxy = await startFreezableProxy(kubernetes.port);
    const env = { KUBECONFIG: kubernetes.kubeconfig('wavetank', proxy.port) };
    const args = [PROGRAM, 'run', ...flagsFor('hang', '1h'), '--json', '--quiet'];
    const limits = { timeout: 240_000, killSignal: 'SIGKILL' } as const;
    const running = execa(process.execPath, args, { cwd: folder, reject: false, env, ...limits });
    const hasTransfers = () => database.sql('SELECT COUNT(*) > 100 FROM hang.ledger_accounts');
    await expect.poll(hasTransfers, POLLING).toBe('1');
    proxy.freeze();
    const { exitCode, stdout } = await running.finally(proxy.stop);
    expect(causesOf((JSON.parse(stdout) as RunSummary).checks)).toMatchObject({
      'run.complete': expect.stringContaining('Kubernetes was unreachable for 20 s'),
      'servers.stayed-up': expect.stringContaining('cannot read the status of the pods'),
    });
    expect(exitCode).toBe(3);
  });

  test('a kill that Chaos Mesh reports, but that stops nothing, did not take effect', async () => {
    controllers.unkillable.add('stubborn-tidb-0');
    const { verdict, causes } = await run('stubborn', [short('kill', 'tidb-0')]);
    expect(injectionsInto('stubborn')).toHaveLength(1);
    expect([verdict, causes]).toEqual([
      'unknown',
      { 'faults.took-effect': expect.stringContaining('but the container kept running') },
    ]);
  });

  test('under Operator v2, faults hit their pods and are observed, however short', async () => {
    const { causes, worked } = await run('two', [short('kill', 'tidb-0'), short('skew', 'pd-0')]);
    expect([causes, worked]).toEqual([{}, [true, true]]);
    const hits = injectionsInto('two').map(({ kind, action, pod }) => `${action ?? kind} ${pod}`);
    expect(new Set(hits)).toEqual(
      new Set(['TimeChaos two-pd-x0pd', 'container-kill two-tidb-x0tidb']),
    );
  });

  test("a long kill is repeated after a restart, and skips the kubelet's back-off", async () => {
    const isBackingOff = async () => (await controllers.statusOf('long-tikv-1'))?.ready === false;
    expect(causesOf(await killUntil('long', isBackingOff))).toEqual({});
    expect(injectionsInto('long').length).toBeGreaterThan(1);
    expect((await controllers.statusOf('long-tikv-1'))?.restartCount).toBe(0);
  });

  test('a fault is injected again after a restart that has removed it', async ({ expect }) => {
    const address = parseClusterAddress('kubernetes:default/again');
    const servers = await KubernetesServers.open(address, () => {});
    const faults = (['skew', 'loss'] as const).map(
      (fault) => servers.arm({ ...sampleFault(fault, 'tikv-1'), untilUs: 600e6 }) as ArmedFault,
    );
    const counts = () =>
      ['TimeChaos', 'NetworkChaos'].map(
        (kind) => injectionsInto('again').filter((injection) => injection.kind === kind).length,
      );
    for (const fault of faults) fault.inject();
    await expect.poll(() => faults.every((fault) => fault.isActive()), POLLING).toBe(true);
    // The network of a pod outlives its process.
    controllers.exit('again-tikv-1', 137);
    await expect.poll(counts, POLLING).toEqual([2, 1]);
    const metadata = { name: 'again-tikv-1', namespace: 'default' };
    await controllers.objects.delete({ apiVersion: 'v1', kind: 'Pod', metadata });
    await expect.poll(counts, POLLING).toEqual([3, 2]);
    const effect = 'as reported by Chaos Mesh, and injected again after a restart';
    await expect
      .poll(() => faults.map((fault) => fault.effect?.()), POLLING)
      .toEqual([effect, effect]);
    for (const fault of faults) fault.heal();
    await expect.poll(() => faults.every((fault) => fault.isOver()), POLLING).toBe(true);
    await servers.stop();
  });

  test('the API server keeps every field of every kind of fault', async ({ expect }) => {
    const cluster = ofVersion1('default', 'absent');
    const storedSpecOf = async (object: ReturnType<typeof chaosFor>) => {
      const metadata = { ...object.metadata, namespace: 'default' };
      return (await controllers.objects.create({ ...object, metadata }, undefined, 'All')).spec;
    };
    for (const fault of faultsSupportedBy('chaosMesh')) {
      const planned = sampleFault(fault, 'tikv-0');
      const object = chaosFor(experimentFor(planned, cluster) as Experiment, planned, 'absent');
      expect(await storedSpecOf(object)).toMatchObject(object.spec);
      const misspelt = await storedSpecOf({ ...object, spec: { ...object.spec, mdoe: 'all' } });
      expect('mdoe' in misspelt).toBe(!HAS_REAL_DEFINITIONS);
    }
  });

  test('a TiKV panic, which exits with 1, makes the run invalid', async ({ expect }) => {
    const { verdict, causes } = await run('panic', [], async () => {
      controllers.exit('panic-tikv-1', 1);
      const restarts = async () => (await controllers.statusOf('panic-tikv-1'))?.restartCount;
      await expect.poll(restarts, POLLING).toBe(1);
    });
    expect([verdict, causes]).toEqual([
      'invalid',
      {
        'servers.stayed-up':
          'tikv-1 crashed: Error, exit code 1 (dead server: tikv Error exit code N)',
      },
    ]);
  });

  test('a crash after the end of a seed is seen by a second look', async ({ expect }) => {
    const address = parseClusterAddress('kubernetes:default/late');
    const servers = await KubernetesServers.open(address, () => {});
    await servers.stop();
    controllers.exit('late-tikv-1', 1);
    const restarts = async () => (await controllers.statusOf('late-tikv-1'))?.restartCount;
    await expect.poll(restarts, POLLING).toBe(1);
    await servers.lookAgain();
    expect(servers.uptime().crashes).toMatchObject([{ node: 'tikv-1' }]);
  });

  test('a crash that only the log shows is reported too', async () => {
    const servers = await KubernetesServers.open(
      parseClusterAddress('kubernetes:default/plain'),
      () => {},
    );
    await servers.prepare({ faults: [] });
    const line = '[2026/01/01 00:00:00.000 +00:00] [FATAL] [lib.rs:480] ["index out of bounds"]';
    const cause = (): string | undefined => {
      controllers.kubelet.log('plain-tikv-0', line);
      return servers.uptime().crashes[0]?.description;
    };
    await expect.poll(cause, POLLING).toBe('tikv-0 crashed; its log says: index out of bounds');
    await servers.stop();
  });

  test('the preflight tries faults of Chaos Mesh and PD, and leaves nothing behind', async () => {
    const flags = flagsFor(
      'ready',
      '1h',
      'at: 3m, until: 4m, fault: partition, target: pd-0, parameters: { direction: both }',
      'at: 5m, until: 6m, fault: scheduler, target: pd, parameters: { scheduler: shuffle-leader-scheduler }',
    );
    const { stdout } = await wavetankIn(folder, 'preflight', ...flags);
    expect(stdout).toMatch(/ok +Kubernetes +4 pods of TiDB Operator v2, with Chaos Mesh/);
    expect(stdout.match(/took effect/g)).toHaveLength(2);
    const objects = await controllers.chaosMesh.list();
    expect(objects.filter((each) => JSON.stringify(each).includes('"ready"'))).toEqual([]);
    expect(pd.schedulers).not.toContain('shuffle-leader-scheduler');
  });

  // Parsing a large export blocks this process, and with it the controllers of the other tests.
  test.for([['--run-time=24h', '--nemesis=random_kill,subcritical_skews'], ['--run-time=1h']])(
    'the API server keeps the whole export of a plan with %s',
    { concurrent: false },
    async (flags, { expect }) => {
      const plan = join(folder, `plan-${plans++}.yaml`);
      const wavetank = (...args: string[]) => execa(process.execPath, [PROGRAM, ...args]);
      writeFileSync(
        plan,
        (await wavetank('plan', 'ledger', '--seed=7', '--no-config', ...flags)).stdout,
      );
      const { stdout } = await wavetank('export', `--chaos-mesh=${plan}`);
      const workflows = parseAllDocuments(stdout).map((document) => document.toJS());
      expect(workflows).not.toEqual([]);
      for (const workflow of workflows)
        expect((await controllers.objects.create(workflow)).spec).toMatchObject(workflow.spec);
    },
  );
});

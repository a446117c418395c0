import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test, vi } from 'vitest';
import { LEDGER_PRESETS } from '../../../cases/index.ts';
import { LedgerCase } from '../../../cases/ledger/ledger.ts';
import type { PlannedFault } from '../../../nemesis/fault.ts';
import { KubernetesApi } from '../../../testing/kubernetes/api-server.ts';
import { Controllers, podsOf } from '../../../testing/kubernetes/controllers.ts';
import { type StrangeServers, startStrange } from '../../../testing/servers/strange-mariadb.ts';
import { resolveOptions } from '../../settings/options.ts';
import { simulate } from '../../simulation/simulate.ts';
import { UNWATCHED } from '../../simulation/simulation.ts';
import { assembleTarget } from '../assemble-target.ts';
import { ApiServer, type Thing } from './api-server.ts';
import { Claim } from './claim.ts';
import { leftoversOf } from './pod-faults.ts';
import { findCluster } from './pods.ts';

const KINDS = ['PodChaos', 'NetworkChaos', 'TimeChaos', 'IOChaos'];
const SECOND = 1_000_000;

const folder = mkdtempSync(join(tmpdir(), 'wavetank-kubernetes-'));
const kubernetes = new KubernetesApi(folder);
let database: StrangeServers;
let controllers: Controllers;
let api: ApiServer;

/** One cluster of each Operator, whose TiDB pods lead to a MariaDB. */
beforeAll(async () => {
  await kubernetes.start();
  vi.stubEnv('KUBECONFIG', kubernetes.kubeconfig);
  api = new ApiServer('default');
  database = await startStrange();
  const pods = [...podsOf('v1', 'old'), ...podsOf('v2', 'new')];
  controllers = new Controllers('default', pods, kubernetes.certificate, () => database.port);
  await controllers.start();
}, 180_000);

afterAll(async () => {
  await controllers.stop();
  database.stop();
  await kubernetes.stop();
  vi.unstubAllEnvs();
});

function fault(
  name: PlannedFault['fault'],
  target: string,
  atS: number,
  untilS: number,
  parameters = {},
) {
  const times = { atUs: atS * SECOND, untilUs: untilS * SECOND };
  return { ...times, nemesis: 'by-hand', fault: name, target, parameters } satisfies PlannedFault;
}

async function runOn(cluster: string, runTimeS: number, ...faults: PlannedFault[]) {
  const said: string[] = [];
  const target = `kubernetes:default/${cluster}/${cluster}`;
  const options = resolveOptions('ledger', { target, runTimeUs: runTimeS * SECOND }, () => '1');
  const observer = { ...UNWATCHED, say: (text: string) => void said.push(text) };
  const input = await assembleTarget({ ...options, plan: { faults } }, observer);
  const few = new LedgerCase({ ...LEDGER_PRESETS.hot(1), concurrency: 5, transfersPerSecond: 50 });
  const result = await simulate({ ...input, case: few });
  const bad = result.checks.filter(({ verdict }) => verdict !== 'valid');
  return { ...result, bad, said };
}

test('without Chaos Mesh a kill keeps the pod away, and other faults are refused', async () => {
  const skew = fault('skew', 'pd-0', 1, 3, { offsetUs: 1 });
  await expect(runOn('old', 4, skew)).rejects.toThrow(
    'cannot inject skew into pd-0 of old: Chaos Mesh is not installed there',
  );
  const { faults, bad, outages } = await runOn('old', 5, fault('kill', 'tikv-1', 1, 4));
  expect(bad).toEqual([]);
  expect(faults).toMatchObject([{ hit: 'tikv-1', tookEffect: true, healed: true }]);
  expect(outages?.[0]).toMatchObject({ node: 'tikv-1', fault: 'kill tikv-1' });
}, 120_000);

/** A kind of object of Chaos Mesh, as far as this test needs it. */
function definitionOf(kind: string): Thing {
  const group = 'chaos-mesh.org';
  const plural = kind.toLowerCase();
  const any = { type: 'object', x_kubernetes_preserve_unknown_fields: true };
  const spec = { ...any, required: ['mode', 'selector', 'duration'] };
  const openAPIV3Schema = { type: 'object', properties: { spec, status: any } };
  const version = { name: 'v1alpha1', served: true, storage: true, schema: { openAPIV3Schema } };
  return {
    apiVersion: 'apiextensions.k8s.io/v1',
    kind: 'CustomResourceDefinition',
    metadata: { name: `${plural}.${group}` },
    spec: { group, scope: 'Namespaced', names: { kind, plural }, versions: [version] },
  } as Thing;
}

test('each fault is an object of Chaos Mesh at its moment, on the pods it names', async () => {
  for (const kind of KINDS) await api.create(definitionOf(kind));
  await expect.poll(() => leftoversOf(api, 'new').catch(() => undefined)).toEqual([]);
  const { members } = await findCluster(api, 'new');
  expect(members[0]?.host).toMatch(/^new-tidb-\w+\.peer\.default\.svc$/);
  const rival = await Claim.take(api, 'new');
  await expect(runOn('new', 1, fault('kill', 'pd-0', 0, 1))).rejects.toThrow('another wavetank');
  await rival.release();
  const podOf = (node: string) => members.find(({ name }) => name === node)?.pod;
  const skew = fault('skew', 'pd-0', 1, 2, { offsetUs: 100_000 });
  const kills = [fault('kill', 'tikv-1', 0, 2), fault('kill', 'tidb-0', 3, 4)];
  const { faults, bad } = await runOn('new', 5, skew, ...kills);
  expect(bad).toEqual([]);
  expect(faults.map(({ tookEffect, healed }) => tookEffect && healed)).toEqual([true, true, true]);
  expect(controllers.lives).toMatchObject([
    { kind: 'PodChaos', pods: [podOf('tikv-1')], goneMs: expect.any(Number) },
    { kind: 'TimeChaos', pods: [podOf('pd-0')], goneMs: expect.any(Number) },
    { kind: 'PodChaos', pods: [podOf('tidb-0')], goneMs: expect.any(Number) },
  ]);
}, 120_000);

import { expect, test } from 'vitest';
import { PodStates } from './pod-states.ts';
import type { FoundCluster, Member, Pod } from './pods.ts';

const TIKV: Member = { name: 'tikv-0', kind: 'tikv', pod: 'basic-tikv-0', label: '', host: '' };

function pod(container: object): Pod {
  const status = { name: 'tikv', image: 'tikv', imageID: '', ready: true, restartCount: 1 };
  return {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name: TIKV.pod },
    status: { containerStatuses: [{ ...status, ...container }] },
  };
}

function exit(reason: string, exitCode: number) {
  return { terminated: { containerID: 'containerd://a', reason, exitCode } };
}

async function statesAfter(...polls: readonly Pod[]): Promise<PodStates> {
  const pods = [...polls];
  const listPods = async () => [pods.shift() as Pod];
  const states = new PodStates({ members: [TIKV], listPods } as unknown as FoundCluster);
  for (const _ of polls) await states.poll();
  return states;
}

test.each([
  ['Error', 1],
  ['Error', 2],
  ['Error', 101],
  ['Error', 135],
  ['Error', 139],
  ['OOMKilled', 137],
])('%s with exit code %i is a crash, even before the container restarts', async (reason, code) => {
  const terminated = pod({ state: exit(reason, code) });
  const restarted = pod({ lastState: exit(reason, code) });
  const crash = { node: 'tikv-0', how: `${reason}, exit code ${code}` };
  expect((await statesAfter(pod({}), terminated)).crashes).toEqual([crash]);
  expect((await statesAfter(pod({}), terminated, restarted)).crashes).toEqual([crash]);
});

test.each([
  ['Completed', 0],
  ['Error', 137],
  ['Error', 143],
  ['Unknown', 255],
])('%s with exit code %i is a stop from outside', async (reason, code) => {
  expect((await statesAfter(pod({}), pod({ lastState: exit(reason, code) }))).crashes).toEqual([]);
});

test("a timeout of the operator's start script explains one exit with code 1", async () => {
  const first = exit('Error', 1);
  const second = { terminated: { ...first.terminated, containerID: 'containerd://b' } };
  const states = await statesAfter(pod({}), pod({ lastState: first, state: second }));
  states.observeLog('pd-0', 'waiting for pd cluster ready timeout');
  expect(states.crashes).toHaveLength(2);
  states.observeLog('tikv-0', 'waiting for cluster ready timeout');
  expect(states.crashes).toHaveLength(1);
});

test('a crash from before the run is not a finding', async () => {
  const earlier = pod({ lastState: exit('Error', 1) });
  expect((await statesAfter(earlier, earlier)).crashes).toEqual([]);
});

test('a ready pod that runs the pause image of Chaos Mesh is not up', async () => {
  expect((await statesAfter(pod({ image: 'pingcap/tikv:v8.5.0' }))).isUp(TIKV)).toBe(true);
  expect((await statesAfter(pod({ image: 'google/pause:latest' }))).isUp(TIKV)).toBe(false);
});

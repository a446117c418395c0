import { expect, test } from 'vitest';
import type { FoundCluster, Member, Pod } from './pods.ts';
import { PodStates } from './pods.ts';

const TIDB: Member = { name: 'tidb-0', kind: 'tidb', pod: 'basic-tidb-0', mark: '', host: '' };

/** The pod of a TiDB, with the reason and the exit code of its last ending. */
function pod(image: string, containerID: string, reason: string, exitCode: number): Pod {
  const lastState = { terminated: { containerID, reason, exitCode } };
  const server = { name: 'tidb', image, imageID: '', ready: true, restartCount: 1, lastState };
  return {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name: TIDB.pod },
    status: { containerStatuses: [server] },
  };
}

async function statesAfter(...looks: readonly Pod[]): Promise<PodStates> {
  const pods = [...looks];
  const look = async () => [pods.shift() as Pod];
  const states = new PodStates({ members: [TIDB], look } as unknown as FoundCluster);
  for (const _ of looks) await states.look();
  return states;
}

test('a server that the kernel ends for want of memory is a finding', async () => {
  const before = pod('tidb', 'a', 'OOMKilled', 137);
  const { crashes } = await statesAfter(before, before, pod('tidb', 'b', 'OOMKilled', 137));
  expect(crashes).toEqual(['tidb-0 ended by itself: OOMKilled, exit code 137']);
});

test('a server that was killed or told to end is none', async () => {
  const first = pod('tidb', 'a', 'Completed', 0);
  const looks = [pod('tidb', 'b', 'Error', 137), pod('tidb', 'c', 'Error', 143)];
  expect((await statesAfter(first, ...looks)).crashes).toEqual([]);
});

test('a pod that Chaos Mesh has pause is not up, though it is ready', async () => {
  expect((await statesAfter(pod('pingcap/tidb:v8.5.0', 'a', '', 0))).isUp(TIDB)).toBe(true);
  expect((await statesAfter(pod('google/pause:latest', 'a', '', 0))).isUp(TIDB)).toBe(false);
});

import { expect, test } from 'vitest';
import { SECOND_US } from '../../base/time-units.ts';
import type { PdSnapshot } from '../../cluster/inspect/pd-snapshot.ts';
import { HealingJudge } from './judge.ts';

/** Twenty regions on four stores. Store 4 has some of the peers, and store 3 the rest. */
function snapshotWith(peers: number): PdSnapshot {
  const healthy = { changing: [], pending: [], hasDownPeer: false, size: 10 };
  return {
    maxReplicas: 3,
    maxStoreDownTimeUs: 1800 * SECOND_US,
    tolerance: 0,
    operators: [],
    balancers: {
      peers: { hasStarted: true, whyExempt: undefined },
      leaders: { hasStarted: true, whyExempt: 'off' },
    },
    stores: [1, 2, 3, 4].map((id) => ({ id, name: `tikv-${id}`, state: 'up', isBusy: false })),
    regions: Array.from({ length: 20 }, (_, id) => ({
      id,
      leader: 1,
      voters: [1, 2, id < peers ? 4 : 3],
      ...healthy,
    })),
  };
}

test.each<[string, string, readonly number[]]>([
  ['gets a peer', 'valid', [2, 3]],
  ['loses a peer in a merge, and then gets one', 'valid', [2, 1, 2]],
  ['keeps its peers', 'invalid', [2]],
  ['only loses a peer', 'invalid', [2, 1]],
])('the healing of a starved store that %s is %s', (_, verdict, peers) => {
  const judge = new HealingJudge();
  const at = (second: number): PdSnapshot => snapshotWith(peers[second] ?? peers.at(-1) ?? 0);
  for (let second = 0; judge.observe(at(second), second * SECOND_US); ) second++;
  expect(judge.result().verdict).toBe(verdict);
});

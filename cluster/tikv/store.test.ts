import { expect, test, vi } from 'vitest';
import { SECOND_US } from '../../base/time-units.ts';
import { KvCluster } from '../../testing/txn/kv-cluster.ts';

test('a store reports a heartbeat when it arrives, even if it cannot execute it', () => {
  const cluster = new KvCluster();
  const arrived = vi.spyOn(cluster.observer, 'heartbeatArrived');
  const startTs = cluster.lockInMemory('a');
  cluster.leaderOf('a').store.destroy(cluster.leaderOf('a'), undefined);
  cluster.pass(11 * SECOND_US);
  expect(arrived).toHaveBeenCalledWith(startTs);
});

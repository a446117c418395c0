import { expect, test, vi } from 'vitest';
import { KvCluster } from '../../testing/kv-cluster.ts';
import { SECOND_US } from '../shared/time-units.ts';

test('a store reports a heartbeat when it arrives, even if it cannot execute it', () => {
  const cluster = new KvCluster();
  const arrived = vi.spyOn(cluster.observer, 'heartbeatArrived');
  const startTs = cluster.lockInMemory('a');
  cluster.leaderOf('a').store.destroy(cluster.leaderOf('a'), undefined);
  cluster.pass(11 * SECOND_US);
  expect(arrived).toHaveBeenCalledWith(startTs);
});

import { expect, test } from 'vitest';
import { SECOND_US } from '../../../base/time-units.ts';
import { Rng } from '../../sim/index.ts';
import { Coordinator } from '../coordinator.ts';
import { scheduleConfig } from '../schedule-config.ts';

function coordinator(): Coordinator {
  const stream = (label: string): Rng => new Rng('1', label);
  const config = scheduleConfig();
  return new Coordinator({ config, nowUs: 0, stream, allocId: () => 99, schedulers: [] });
}

/** Stores 1 to 3 have a voter; any other has a learner. */
function reportRegion(
  pd: Coordinator,
  stores: readonly number[],
  downPeers: number[],
  pendingPeers: number[] = [],
): void {
  const peers = stores.map(
    (id) => ({ id, store: id, role: id < 4 ? 'voter' : 'learner' }) as const,
  );
  const region = { id: 10, startKey: '', endKey: '', epoch: { version: 1, confVer: 2 }, peers };
  const sizes = { approximateSizeBytes: 0, approximateKeys: 0 };
  pd.regionHeartbeat({ region, leader: 1, term: 6, downPeers, pendingPeers, ...sizes }, 0);
}

/** The operator for a region with an orphan learner, whose leader reports all others as down. */
function operatorWith(liveStores: readonly number[], removedStore = 0): string | undefined {
  const pd = coordinator();
  reportRegion(pd, [1, 2, 3, 4], [2, 3, 4]);
  const nowUs = 60 * SECOND_US;
  for (const store of liveStores)
    pd.cluster.storeHeartbeat({ store, regionCount: 1, leaderCount: 0 }, nowUs);
  pd.cluster.removeStore(removedStore);
  pd.tick(nowUs);
  return pd.operators.operatorOf(10)?.description;
}

test('the orphan learner of a hibernating region is removed, unless a voter is really down', () => {
  expect(operatorWith([1, 2, 3, 4])).toBe('remove-orphan-peer');
  expect(operatorWith([1, 2, 4])).toBeUndefined();
});

test('a voter on a store that is being removed does not count as down', () => {
  expect(operatorWith([1, 2, 3, 4], 3)).toBe('remove-orphan-peer');
});

/** The operator for a region that is first reported after store 3 became a tombstone. */
function operatorAfterTombstone(
  stores: readonly number[],
  pendingPeers: number[],
): string | undefined {
  const pd = coordinator();
  const nowUs = 60 * SECOND_US;
  const report = (store: number): void =>
    pd.cluster.storeHeartbeat({ store, regionCount: 0, leaderCount: 0 }, nowUs);
  for (const store of [1, 2, 3, 4]) report(store);
  pd.cluster.removeStore(3);
  report(3);
  expect(pd.cluster.store(3)?.isTombstone).toBe(true);

  reportRegion(pd, stores, [], pendingPeers);
  pd.tick(nowUs);
  return pd.operators.operatorOf(10)?.description;
}

test('a voter that is reported after its store became a tombstone is replaced', () => {
  expect(operatorAfterTombstone([1, 2, 3], [])).toBe('replace-offline-replica');
  expect(operatorAfterTombstone([1, 2, 3], [3])).toBe('replace-offline-replica');
});

test('a pending voter delays the removal of an orphan learner, unless it is on a tombstone', () => {
  expect(operatorAfterTombstone([1, 2, 3, 4], [2])).toBeUndefined();
  expect(operatorAfterTombstone([1, 2, 3, 4], [3])).toBe('remove-orphan-peer');
});

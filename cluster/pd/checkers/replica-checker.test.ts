import { expect, test } from 'vitest';
import { SECOND_US } from '../../../base/time-units.ts';
import { Rng } from '../../sim/index.ts';
import { Coordinator } from '../coordinator.ts';
import { scheduleConfig } from '../schedule-config.ts';

/** The operator for a region with an orphan learner, whose leader reports all others as down. */
function operatorWith(liveStores: readonly number[], removedStore = 0): string | undefined {
  const stream = (label: string): Rng => new Rng('1', label);
  const pd = new Coordinator({
    config: scheduleConfig(),
    nowUs: 0,
    stream,
    allocId: () => 99,
    schedulers: [],
  });
  const peers = [1, 2, 3, 4].map(
    (id) => ({ id, store: id, role: id < 4 ? 'voter' : 'learner' }) as const,
  );
  const region = { id: 10, startKey: '', endKey: '', epoch: { version: 1, confVer: 2 }, peers };
  const sizes = { approximateSizeBytes: 0, approximateKeys: 0 };
  pd.regionHeartbeat(
    { region, leader: 1, term: 6, downPeers: [2, 3, 4], pendingPeers: [], ...sizes },
    0,
  );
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

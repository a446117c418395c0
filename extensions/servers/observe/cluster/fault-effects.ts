/** A fault that never meets the workload's regions tests nothing, however well it was injected. */
import { counted } from '../../../../base/counted.ts';
import type { PlannedFault } from '../../../../nemesis/faults/fault.ts';
import { FAULT_KINDS } from '../../../../nemesis/faults/fault-kinds.ts';
import type { ArmedFault } from '../../../../nemesis/inject/index.ts';
import type { RegionChanges } from '../../../../reports/model/real-cluster.ts';
import { describeChanges } from '../../../../reports/wording/real-cluster.ts';
import { noSpareStore } from '../../fault/pd/pd-faults.ts';
import type { WorkloadRegions } from './workload-regions.ts';

/** The change that each scheduler is there to cause. For other schedulers, any change counts. */
const PURPOSES: Readonly<Record<string, readonly [change: keyof RegionChanges, noun: string]>> = {
  'shuffle-leader-scheduler': ['leaderChanges', 'leader change'],
  'shuffle-region-scheduler': ['peerMoves', 'peer move'],
  'random-merge-scheduler': ['merges', 'merge'],
};

type Effect = Pick<ArmedFault, 'effect' | 'whyIdle'>;

/**
 * Measures a fault that is about to begin; empty for one that does not act on regions.
 *
 * @param stores the id of each store, by the name of its node
 */
export function effectOnRegions(
  { fault }: PlannedFault,
  hit: string,
  regions: WorkloadRegions,
  stores: ReadonlyMap<string, number>,
): Effect {
  if (fault === 'scheduler') return ofScheduler(hit, regions, [...stores.values()]);
  // It counts the leaders that it evicts.
  if (fault === 'restart') return {};
  const store = stores.get(hit);
  if (store === undefined || FAULT_KINDS[fault].impact !== 'down' || regions.size === 0) return {};
  const { leaders, regions: peers } = regions.shareOf(store);
  const effect = `it had ${peers} of the workload's ${counted(regions.size, 'region')}, and led ${leaders}`;
  return {
    effect: () => effect,
    whyIdle: () =>
      peers === 0 ? 'the store had no region of the workload: use fewer stores' : undefined,
  };
}

function ofScheduler(name: string, regions: WorkloadRegions, stores: readonly number[]): Effect {
  const { changes: before, views } = regions;
  const [purpose, noun = 'change'] = PURPOSES[name] ?? [];
  return {
    effect: () => (regions.views > views ? describeChanges(regions.changesSince(before)) : ''),
    whyIdle() {
      if (regions.views === views) return "PD did not show the workload's regions meanwhile";
      const changes = regions.changesSince(before);
      if ((purpose ? [changes[purpose]] : Object.values(changes)).some((n) => n > 0))
        return undefined;
      const isFull = stores.every((store) => regions.shareOf(store).regions === regions.size);
      if (purpose === 'peerMoves' && isFull) return noSpareStore(stores.length);
      return `no ${noun} was seen in the workload's regions: give it more time`;
    },
  };
}

import type { FaultRecord } from '../../nemesis/faults/fault.ts';
import type { RegionEvents, RunCheck } from './run-check.ts';

type EventCounters = Partial<RegionEvents> & {
  /** Operations whose commit had an unknown outcome. */
  readonly unknownCommits: number;
};

/** What happened in the cluster. It has no row, and only counts situations. */
export const EVENTS: RunCheck<EventCounters> = {
  name: 'events',
  start: () => ({
    count: ({ operations, regions, effectiveFaults }) => ({
      unknownCommits: operations.info,
      ...(regions ?? seenTransfers(effectiveFaults)),
    }),
  }),
  describe: () => ({}),
  situations: ({ unknownCommits, leaderTransfers, elections, splits, merges }) => ({
    'unknown-commit': unknownCommits,
    'leader-transfer': leaderTransfers,
    election: elections,
    split: splits,
    merge: merges,
  }),
};

/**
 * Real servers show only the transfers that a fault has asked for and then seen. PD's schedulers
 * may have made others, so a run without those has no count.
 */
function seenTransfers(faults: readonly FaultRecord[]): Partial<RegionEvents> {
  const { length } = faults.filter(({ effect }) => effect.startsWith('transfer-leader'));
  return length === 0 ? {} : { leaderTransfers: length };
}

/** Nemeses that make PD transfer leaders, move peers, and merge or split regions. */

import { SECOND_US } from '../base/time-units.ts';
import { REGION_OPERATIONS } from './faults/fault-kinds.ts';
import { oneOf } from './faults/targets.ts';
import type { NemesisEntry, RandomSource } from './nemesis.ts';
import { type FaultSpec, FIVE_MINUTES_US, faultBetween, PICKS, roundOf } from './plan/round.ts';

/** Those of tipocket. */
export const SHUFFLES = {
  // The three that were enabled in the run of TiDB issue 32624.
  'shuffle-leader-scheduler': scheduler('shuffle-leader', 'moves leaders between stores'),
  'shuffle-region-scheduler': scheduler('shuffle-region', 'moves peers between stores'),
  'random-merge-scheduler': scheduler('random-merge', 'merges neighbouring regions'),
  // tipocket's `pd-leader-shuffler`, which works on the region of key "0".
  'leader-shuffle': {
    summary:
      'one operation on the first region every 10 s: transfer its leader, move a peer, merge or split',
    generate: (occasion) => roundOf(occasion, [regionOperation(occasion.random)], 10 * SECOND_US),
  },
} satisfies Record<string, NemesisEntry>;

export const ADDED_SHUFFLES = {
  // `leader-shuffle` works on the first region, which usually has none of the clients' rows.
  'region-shuffle': {
    summary:
      '16 operations on random regions within 4 s (transfer leader, move peer, merge, split), then rest',
    generate({ random, startUs }) {
      const timeOf = (turn: number): number => startUs + (turn * SECOND_US) / 4;
      const faults = Array.from({ length: 16 }, (_, turn) => {
        const spec = regionOperation(random);
        const parameters = { ...spec.parameters, region: random.nextInt(PICKS) };
        return faultBetween({ ...spec, parameters }, timeOf(turn), timeOf(turn + 1));
      });
      return { faults, untilUs: startUs + 30 * SECOND_US };
    },
  },
} satisfies Record<string, NemesisEntry>;

/**
 * These schedulers work against the balancers, so leaders, peers and region boundaries keep
 * changing. tipocket sends the request to the first PD in its list and ignores a refusal; here it
 * goes to the current leader and is retried, and so is the removal.
 */
function scheduler(name: string, does: string): NemesisEntry {
  const spec = { fault: 'scheduler', target: 'pd', parameters: { scheduler: `${name}-scheduler` } };
  return {
    summary: `PD ${does} at random for 5 min`,
    generate: (occasion) => roundOf(occasion, [spec], FIVE_MINUTES_US),
  };
}

function regionOperation(random: RandomSource): FaultSpec {
  const parameters = { operation: oneOf(random, REGION_OPERATIONS), pick: random.nextInt(PICKS) };
  return { fault: 'region_operation', target: 'pd', parameters };
}

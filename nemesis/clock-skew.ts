/** The nemeses of tipocket that skew or strobe the wall clocks of the nodes. */

import type { NemesisEntry, Occasion, RandomSource, Round } from './nemesis.ts';
import {
  between,
  type FaultSpec,
  faultBetween,
  MS_US,
  oneToThreeMinutesUs,
  untilTheLast,
} from './plan/round.ts';

export const CLOCK_SKEWS = {
  small_skews: skews(0, 100),
  subcritical_skews: skews(100, 200),
  critical_skews: skews(200, 250),
  big_skews: skews(250, 500),
  huge_skews: skews(500, 5000),
  // In tipocket a misspelling aborts the run for this one, and its implementation does not strobe.
  strobe_skews: {
    summary: "every node's wall clock jumps up to 199 ms ahead and back for 60 to 179 s",
    generate: everyClock('strobe', (random) => ({
      offsetUs: between(random, 1, 200) * MS_US,
      periodUs: between(random, 1, 1000) * MS_US,
    })),
  },
} satisfies Record<string, NemesisEntry>;

/**
 * Each node gets its own offset and duration. Only CLOCK_REALTIME is affected; Raft's leases use
 * the monotonic clock.
 */
function everyClock(fault: string, draw: (random: RandomSource) => FaultSpec['parameters']) {
  return ({ random, topology, startUs }: Occasion): Round => {
    const faults = topology.nodes.map(({ name }) => {
      const spec = { fault, target: name, parameters: draw(random) };
      return faultBetween(spec, startUs, startUs + oneToThreeMinutesUs(random));
    });
    return untilTheLast(faults);
  };
}

function skews(fromMs: number, toMs: number): NemesisEntry {
  return {
    summary: `skew every node's wall clock by ±${fromMs} to ${toMs - 1} ms, for 60 to 179 s each`,
    generate: everyClock('skew', (random) => {
      const ms = between(random, fromMs, toMs) * (random.nextInt(2) === 0 ? 1 : -1);
      // Adding 0 turns -0 into 0.
      return { offsetUs: ms * MS_US + 0 };
    }),
  };
}

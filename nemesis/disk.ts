/** Nemeses that slow or stall a disk, or cut its power so that unsynced writes are lost. */

import { SECOND_US } from '../base/time-units.ts';
import { nodesOfKind, oneOf, someOf } from './faults/targets.ts';
import type { FaultOfRound, NemesisEntry, Occasion } from './nemesis.ts';
import {
  between,
  faultBetween,
  oneToThreeMinutesUs,
  roundOf,
  secondsUs,
  untilTheLast,
  withRest,
} from './plan/round.ts';

/** How long a disk stalls before the power is cut. */
const STALL_US = SECOND_US;

export const DISK_FAULTS = {
  // A sync takes 5 ms to 50 ms instead of 0.25 ms.
  slow_disk: {
    summary: 'one store or PD member syncs 20 to 200 times slower for 60 to 179 s',
    generate(occasion) {
      const target = nodeWithDisk(occasion);
      const parameters = { factor: between(occasion.random, 20, 201) };
      return roundOf(occasion, [{ fault: 'slow_disk', target, parameters }]);
    },
  },
  // Like a disk whose controller resets.
  stall_disk: {
    summary: 'one store or PD member cannot sync at all for 1 to 30 s',
    generate(occasion) {
      const spec = { fault: 'stall_disk', target: nodeWithDisk(occasion) };
      return roundOf(occasion, [spec], secondsUs(occasion.random, 1, 31));
    },
  },
  // The disk stalls first, so that there are unsynced writes to lose. None may have been
  // acknowledged.
  lost_unsynced: {
    summary:
      'stall the disk of one store or PD member, then cut its power: unsynced writes are lost',
    generate(occasion) {
      const { random, startUs } = occasion;
      const name = nodeWithDisk(occasion);
      return untilTheLast([stall(name, startUs), cut(name, startUs, oneToThreeMinutesUs(random))]);
    },
  },
  // The hardest test of acknowledged writes: every replica keeps only what its disk had synced. A
  // leader on the healthy disk may be the only one with entries that it believes a quorum has. The
  // duration runs from the power cut until the process serves again.
  power_cut: {
    summary: 'stall the disks of all stores but one, then cut the power of all for 20 to 60 s',
    generate({ random, topology, startUs }) {
      const stores = nodesOfKind(topology, 'tikv');
      const stalls = someOf(random, stores, stores.length - 1).map(({ name }) =>
        stall(name, startUs),
      );
      const cuts = stores.map(({ name }) => cut(name, startUs, secondsUs(random, 20, 61)));
      return withRest(untilTheLast([...stalls, ...cuts]));
    },
  },
} satisfies Record<string, NemesisEntry>;

function nodeWithDisk({ random, topology }: Occasion): string {
  return oneOf(random, nodesOfKind(topology, 'tikv', 'pd')).name;
}

/** The disk stalls from shortly before the power cut until after it. */
function stall(target: string, startUs: number): FaultOfRound {
  return faultBetween({ fault: 'stall_disk', target }, startUs, startUs + 2 * STALL_US);
}

/** A power cut in the middle of `stall`. */
function cut(target: string, startUs: number, lengthUs: number): FaultOfRound {
  return faultBetween({ fault: 'power_cut', target }, startUs + STALL_US, startUs + lengthUs);
}

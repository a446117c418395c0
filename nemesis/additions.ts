/** The nemeses that this project adds to tipocket's, except the storm. */

import { SECOND_US } from '../base/time-units.ts';
import { nodesOfKind, oneOf, someOf } from './faults/targets.ts';
import type { AddedEntry, FaultOfRound, Occasion } from './nemesis.ts';
import {
  between,
  faultBetween,
  MS_US,
  oneToThreeMinutesUs,
  onOneNode,
  roundOf,
  secondsUs,
  untilTheLast,
  withRest,
} from './plan/round.ts';
import { ROLLING_RESTART, ROLLING_RESTART_ENTRY } from './rolling-restart.ts';
import { netem, PICKS, regionOperation } from './tipocket.ts';

/** How long a disk stalls before the power is cut. */
const STALL_US = SECOND_US;

export const ADDITIONS = {
  partition_one_way: {
    generatorVersion: 1,
    summary: 'partition one node in one direction only (inbound or outbound) for 60 to 179 s',
    generate: (occasion) =>
      onOneNode(occasion, 'partition', { direction: oneOf(occasion.random, ['in', 'out']) }),
  },
  // From Jepsen: quorums overlap in a single node, and a leader in each half counts on that node.
  bridge: {
    generatorVersion: 1,
    summary: 'partition the cluster into halves that only one node connects, for 60 to 179 s',
    generate(occasion) {
      const names = occasion.topology.nodes.map(({ name }) => name);
      const [target, ...others] = someOf(occasion.random, names, names.length);
      if (target === undefined) throw new Error('a topology without nodes has no bridge');
      const half = others.slice(0, Math.floor(others.length / 2));
      const side = names.filter((name) => half.includes(name)).join(',');
      return roundOf(occasion, [{ fault: 'bridge', target, parameters: { side } }]);
    },
  },
  // A clog may be shorter or longer than the keep-alive timeout of 13 s.
  clog: {
    generatorVersion: 1,
    summary: 'repeatedly hold all traffic of one node for up to 20 s, then release it in order',
    generate({ random, topology, startUs }) {
      const target = oneOf(random, topology.nodes).name;
      const untilUs = startUs + oneToThreeMinutesUs(random);
      const faults: FaultOfRound[] = [];
      for (let atUs = startUs; atUs < untilUs; ) {
        const endUs = Math.min(untilUs, atUs + secondsUs(random, 1, 21));
        faults.push(faultBetween({ fault: 'clog', target }, atUs, endUs));
        atUs = endUs + secondsUs(random, 1, 11);
      }
      return { faults, untilUs };
    },
  },
  // From FoundationDB: the set of connected nodes keeps changing.
  swizzle: {
    generatorVersion: 1,
    summary: 'clog several nodes one after the other, then release them in a different order',
    generate({ random, topology: { nodes }, startUs }) {
      let us = startUs;
      const clogs = someOf(random, nodes, between(random, 1, nodes.length + 1)).map(({ name }) => {
        const clog = { atUs: us, untilUs: us, fault: 'clog', target: name };
        us += secondsUs(random, 1, 6);
        return clog;
      });
      for (const clog of someOf(random, clogs, clogs.length)) {
        us += secondsUs(random, 1, 6);
        clog.untilUs = us;
      }
      return untilTheLast(clogs);
    },
  },
  // Affects one-way messages only.
  reorder: {
    generatorVersion: 1,
    summary: 'reorder 40 % of the one-way messages between nodes for 60 to 179 s',
    generate: netem('reorder', { percent: 40, correlation: 25 }),
  },
  // Its messages are out of date by the time they arrive.
  far_node: {
    generatorVersion: 2,
    summary: 'delay the packets of one node by up to about 1 s, for 60 to 179 s',
    generate(occasion) {
      const { random } = occasion;
      const latencyUs = between(random, 1, 2 ** (1 + random.nextInt(10))) * MS_US;
      const jitterUs = random.nextInt(2) * latencyUs;
      return onOneNode(occasion, 'delay', { latencyUs, jitterUs, correlation: 0 });
    },
  },
  // Connections break although both ends are alive, so a request is executed but its response is
  // lost.
  reset: {
    generatorVersion: 2,
    summary: 'reset 1 to 30 % of the requests and responses of one node for 60 to 179 s',
    generate: (occasion) =>
      onOneNode(occasion, 'reset', { percent: between(occasion.random, 1, 31), correlation: 0 }),
  },
  // Like a long GC pause, a debugger or a VM migration: the process resumes with expired leases and
  // does not know how long it was paused. Keep-alive may miss a short pause.
  pause: {
    generatorVersion: 1,
    summary: 'pause one process (SIGSTOP) for 1 to 19 s or for 60 to 179 s, then resume it',
    generate(occasion) {
      const { random, topology } = occasion;
      const specs = [{ fault: 'pause', target: oneOf(random, topology.nodes).name }];
      if (random.nextInt(2) > 0) return roundOf(occasion, specs);
      return roundOf(occasion, specs, secondsUs(random, 1, 20));
    },
  },

  // A sync takes 5 ms to 50 ms instead of 0.25 ms.
  slow_disk: {
    generatorVersion: 1,
    summary: 'one store or PD member syncs 20 to 200 times slower for 60 to 179 s',
    generate(occasion) {
      const target = nodeWithDisk(occasion);
      const parameters = { factor: between(occasion.random, 20, 201) };
      return roundOf(occasion, [{ fault: 'slow_disk', target, parameters }]);
    },
  },
  // Like a disk whose controller resets.
  stall_disk: {
    generatorVersion: 1,
    summary: 'one store or PD member cannot sync at all for 1 to 30 s',
    generate(occasion) {
      const spec = { fault: 'stall_disk', target: nodeWithDisk(occasion) };
      return roundOf(occasion, [spec], secondsUs(occasion.random, 1, 31));
    },
  },
  // The disk stalls first, so that there are unsynced writes to lose. None may have been
  // acknowledged.
  lost_unsynced: {
    generatorVersion: 1,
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
    generatorVersion: 1,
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

  // `leader-shuffle` works on the first region, which usually has none of the clients' rows.
  'region-shuffle': {
    generatorVersion: 2,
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

  [ROLLING_RESTART]: ROLLING_RESTART_ENTRY,
} satisfies Record<string, AddedEntry>;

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

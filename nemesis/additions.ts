/** The nemeses that this project adds to tipocket's, but for the storm. */

import type { FaultOfRound, NemesisEntry, Occasion } from './nemesis.ts';
import {
  between,
  faultBetween,
  MS_US,
  oneToThreeMinutesUs,
  onOneNode,
  roundOf,
  SECOND_US,
  secondsUs,
  untilTheLast,
  withRest,
} from './round.ts';
import { nodesOfKind, oneOf, someOf } from './targets.ts';
import { netem, PICKS, regionOperation } from './tipocket.ts';

/** How long a disk hangs before its power goes. */
const HANG_US = SECOND_US;

export const ADDITIONS = {
  partition_one_way: {
    summary: 'cut one node off in one direction only for 60 to 179 s: deaf, or mute',
    generate: (occasion) =>
      onOneNode(occasion, 'partition', { direction: oneOf(occasion.random, ['in', 'out']) }),
  },
  // Jepsen's: quorums that overlap in one node only, and a leader in each half that thinks the
  // bridge is on its side.
  bridge: {
    summary: 'split the cluster in halves that only one node can see both of, for 60 to 179 s',
    generate(occasion) {
      const names = occasion.topology.nodes.map(({ name }) => name);
      const [target, ...others] = someOf(occasion.random, names, names.length);
      if (target === undefined) throw new Error('a topology without nodes has no bridge');
      const half = others.slice(0, Math.floor(others.length / 2));
      const side = names.filter((name) => half.includes(name)).join(',');
      return roundOf(occasion, [{ fault: 'bridge', target, parameters: { side } }]);
    },
  },
  // A clog may be shorter or longer than the 13 s after which keep-alive notices.
  clog: {
    summary: 'hold all traffic of one node for up to 20 s, let it go in order, and again',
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
  // FoundationDB's: each moment has a different set of nodes that can talk.
  swizzle: {
    summary: 'clog several nodes one after the other, then let them go in another order',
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
  // One-way messages only, as on links without a stream.
  reorder: {
    summary: '40 % of the messages between nodes are overtaken by later ones for 60 to 179 s',
    generate: netem('reorder', { percent: 40, correlation: 25 }),
  },
  // Its news hold no longer when they arrive.
  far_node: {
    summary: 'packets of one node are late by 1 to 1023 ms for 60 to 179 s',
    generate(occasion) {
      const { random } = occasion;
      const latencyUs = between(random, 1, 2 ** (1 + random.nextInt(10))) * MS_US;
      const jitterUs = random.nextInt(2) * latencyUs;
      return onOneNode(occasion, 'delay', { latencyUs, jitterUs, correlation: 0 });
    },
  },
  // Connections break although both ends live: an answer is lost, and its work is done.
  reset: {
    summary: 'break off 1 to 30 % of the calls and answers of one node for 60 to 179 s',
    generate: (occasion) =>
      onOneNode(occasion, 'reset', { percent: between(occasion.random, 1, 31), correlation: 0 }),
  },
  // As by a long collection of garbage, a debugger or a moved virtual machine: it comes back with
  // old leases in hand and does not know how long it was away. Keep-alive may miss a short pause.
  pause: {
    summary: 'stop one process (SIGSTOP) for 1 to 19 s or for 60 to 179 s, then let it go on',
    generate(occasion) {
      const { random, topology } = occasion;
      const specs = [{ fault: 'pause', target: oneOf(random, topology.nodes).name }];
      if (random.nextInt(2) > 0) return roundOf(occasion, specs);
      return roundOf(occasion, specs, secondsUs(random, 1, 20));
    },
  },

  // A sync takes 5 ms to 50 ms instead of a quarter of one.
  slow_disk: {
    summary: 'one store or PD member syncs 20 to 200 times slower for 60 to 179 s',
    generate(occasion) {
      const target = nodeWithDisk(occasion);
      const parameters = { factor: between(occasion.random, 20, 201) };
      return roundOf(occasion, [{ fault: 'slow_disk', target, parameters }]);
    },
  },
  // As a disk whose controller resets.
  stall_disk: {
    summary: 'one store or PD member cannot sync at all for 1 to 30 s',
    generate(occasion) {
      const spec = { fault: 'stall_disk', target: nodeWithDisk(occasion) };
      return roundOf(occasion, [spec], secondsUs(occasion.random, 1, 31));
    },
  },
  // It hangs first so that there is something to lose: nothing held back may be acknowledged.
  lost_unsynced: {
    summary:
      'hang the disk of one store or PD member, then cut its power: unsynced writes are lost',
    generate(occasion) {
      const { random, startUs } = occasion;
      const name = nodeWithDisk(occasion);
      return untilTheLast([hang(name, startUs), cut(name, startUs, oneToThreeMinutesUs(random))]);
    },
  },
  // The hardest test of acknowledged writes: every copy keeps only the data that its disk had
  // synced. A leader on the disk that does not hang may be alone with entries that it believes a
  // quorum has. The time is that from power to a serving process.
  power_cut: {
    summary: 'hang the disks of all stores but one, then cut the power of all for 20 to 60 s',
    generate({ random, topology, startUs }) {
      const stores = nodesOfKind(topology, 'tikv');
      const hung = someOf(random, stores, stores.length - 1).map(({ name }) => hang(name, startUs));
      const cuts = stores.map(({ name }) => cut(name, startUs, secondsUs(random, 20, 61)));
      return withRest(untilTheLast([...hung, ...cuts]));
    },
  },

  // The first region, that of `leader-shuffle`, mostly holds no rows of the clients.
  'region-shuffle': {
    summary:
      '16 operations on any regions within 4 s: move leaders and peers, merge, split; then rest',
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

function nodeWithDisk({ random, topology }: Occasion): string {
  return oneOf(random, nodesOfKind(topology, 'tikv', 'pd')).name;
}

/** The disk hangs from shortly before the power goes until after. */
function hang(target: string, startUs: number): FaultOfRound {
  return faultBetween({ fault: 'stall_disk', target }, startUs, startUs + 2 * HANG_US);
}

/** The power goes while the disk, if it is made to, hangs. */
function cut(target: string, startUs: number, lengthUs: number): FaultOfRound {
  return faultBetween({ fault: 'power_cut', target }, startUs + HANG_US, startUs + lengthUs);
}

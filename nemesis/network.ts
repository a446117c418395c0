/** Nemeses that partition the network, or lose, delay, duplicate and reorder its packets. */

import { oneOf, someOf } from './faults/targets.ts';
import type { FaultOfRound, Nemesis, NemesisEntry } from './nemesis.ts';
import {
  between,
  type FaultSpec,
  faultBetween,
  MS_US,
  oneToThreeMinutesUs,
  onOneNode,
  roundOf,
  secondsUs,
  untilTheLast,
} from './plan/round.ts';

/** Those of tipocket. */
export const NETWORK_FAULTS = {
  // The client machine is never partitioned, so it can still reach an isolated node.
  partition_one: {
    summary: 'partition one node from all others, in both directions, for 60 to 179 s',
    generate: (occasion) => onOneNode(occasion, 'partition', { direction: 'both' }),
  },
  // TCP retransmits them, so the loss shows as delay.
  loss: {
    summary: 'every node loses 25 % of its packets for 60 to 179 s',
    generate: netem('loss', { percent: 25, correlation: 25 }),
  },
  delay: {
    summary: 'delay the packets of every node by 90 ms ± 90 ms for 60 to 179 s',
    generate: netem('delay', { latencyUs: 90_000, jitterUs: 90_000, correlation: 25 }),
  },
  // Affects one-way messages only; for a call, TCP drops the duplicate.
  duplicate: {
    summary:
      'duplicate 40 % of the packets of every node for 60 to 179 s; one-way messages arrive twice',
    generate: netem('duplicate', { percent: 40, correlation: 25 }),
  },
  // They are retransmitted, and occasionally a connection breaks.
  corrupt: {
    summary:
      'corrupt 40 % of the packets of every node for 60 to 179 s; they fail the checksum and are dropped',
    generate: netem('corrupt', { percent: 40, correlation: 25 }),
  },
} satisfies Record<string, NemesisEntry>;

export const ADDED_NETWORK_FAULTS = {
  partition_one_way: {
    summary: 'partition one node in one direction only (inbound or outbound) for 60 to 179 s',
    generate: (occasion) =>
      onOneNode(occasion, 'partition', { direction: oneOf(occasion.random, ['in', 'out']) }),
  },
  // From Jepsen: quorums overlap in a single node, and a leader in each half counts on that node.
  bridge: {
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
    summary: 'reorder 40 % of the one-way messages between nodes for 60 to 179 s',
    generate: netem('reorder', { percent: 40, correlation: 25 }),
  },
  // Its messages are out of date by the time they arrive.
  far_node: {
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
    summary: 'reset 1 to 30 % of the requests and responses of one node for 60 to 179 s',
    generate: (occasion) =>
      onOneNode(occasion, 'reset', { percent: between(occasion.random, 1, 31), correlation: 0 }),
  },
} satisfies Record<string, NemesisEntry>;

/** Affects the packets that every node sends, including those to the client machine. */
function netem(fault: string, parameters: FaultSpec['parameters']): Nemesis['generate'] {
  return (occasion) => {
    const specs = occasion.topology.nodes.map(({ name }) => ({ fault, target: name, parameters }));
    return roundOf(occasion, specs);
  };
}

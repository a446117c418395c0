/**
 * tipocket's nemeses, with its names and figures. It has three kinds of kill. A *pod failure*
 * replaces the container with an idle one, so the process is killed and stays down for the whole
 * fault. After a *container kill* the kubelet restarts the process at once. After a *pod kill* the
 * pod is recreated.
 */

import { SECOND_US } from '../base/time-units.ts';
import { REGION_OPERATIONS } from './faults/fault-kinds.ts';
import { nodesOfKind, oneOf, someOf, type Target } from './faults/targets.ts';
import type { Nemesis, NemesisEntry, Occasion, RandomSource, Round } from './nemesis.ts';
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
  withRest,
} from './plan/round.ts';

/** Longer than an election, shorter than it takes for a store to count as down. */
const FIVE_MINUTES_US = 300 * SECOND_US;
/** The kubelet restarts a container at once, but the server needs time to start. */
const CONTAINER_SECONDS = [1, 5] as const;
/** A pod has to be scheduled and its volume mounted too. */
const POD_SECONDS = [5, 20] as const;
/**
 * Upper bound of `pick`. Every number of candidates up to 6 divides it, so the choice is uniform.
 */
export const PICKS = 60;

export const TIPOCKET_NEMESES = {
  random_kill: {
    summary: 'kill one node of any component for 60 to 179 s, then restart it',
    generate: (occasion) => podFailure(occasion, [oneOf(occasion.random, occasion.topology.nodes)]),
  },
  all_kill: {
    summary: 'kill all nodes at once for 60 to 179 s, then rest 60 s',
    generate: (occasion) => podFailure(occasion, occasion.topology.nodes),
  },
  minor_kill: {
    summary: 'kill n/2 - 1 of all n nodes at once for 60 to 179 s, then rest 60 s',
    generate: (occasion) => podFailure(occasion, half(occasion, -1)),
  },
  major_kill: {
    summary: 'kill n/2 + 1 of all n nodes at once for 60 to 179 s, then rest 60 s',
    generate: (occasion) => podFailure(occasion, half(occasion, 1)),
  },
  kill_tikv_1node_5min: {
    summary: 'kill one TiKV store for 5 min',
    generate: (occasion) => killStores(occasion, 1),
  },
  // With three replicas, most regions lose their quorum.
  kill_tikv_2node_5min: {
    summary: 'kill two TiKV stores at once for 5 min, then rest 60 s',
    generate: (occasion) => withRest(killStores(occasion, 2)),
  },
  // tipocket looks up the leader when it generates the fault, and aborts the run if that fails.
  kill_pd_leader_5min: {
    summary: 'kill the PD member that leads when the fault begins, for 5 min',
    generate: (occasion) => roundOf(occasion, [kill({ name: 'pd-leader' })], FIVE_MINUTES_US),
  },
  // In tipocket a misspelling turns this one into `random_kill`; here it does what its name says.
  kill_pd_nonleader_5min: {
    summary: 'kill a PD member that does not lead when the fault begins, for 5 min',
    leastPd: 2,
    generate(occasion) {
      const parameters = { pick: occasion.random.nextInt(PICKS) };
      return roundOf(occasion, [{ ...kill({ name: 'pd-follower' }), parameters }], FIVE_MINUTES_US);
    },
  },
  short_kill_tikv_1node: {
    summary: 'kill one TiKV store, restart it within 5 s, then wait 60 to 179 s',
    generate(occasion) {
      const store = oneOf(occasion.random, nodesOfKind(occasion.topology, 'tikv'));
      return briefKills(occasion, [store], CONTAINER_SECONDS);
    },
  },
  short_kill_pd_leader: {
    summary: 'kill the PD leader, restart it within 5 s, then wait 60 to 179 s',
    generate: (occasion) => briefKills(occasion, [{ name: 'pd-leader' }], CONTAINER_SECONDS),
  },
  pod_kill: {
    summary: 'kill all nodes at once, restart each within 20 s, then wait 60 to 179 s',
    generate: (occasion) => briefKills(occasion, occasion.topology.nodes, POD_SECONDS),
  },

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
  // tipocket also adds PD members; here PD's membership is fixed.
  scaling: {
    summary: 'add two TiDB nodes and two stores for 60 to 179 s, then remove them',
    generate(occasion) {
      const twoMore = { fault: 'scale_out', parameters: { count: 2 } };
      const specs = ['tidb', 'tikv'].map((target) => ({ ...twoMore, target }));
      return roundOf(occasion, specs);
    },
  },
} satisfies Record<string, NemesisEntry>;

function kill({ name }: Pick<Target, 'name'>): FaultSpec {
  return { fault: 'kill', target: name };
}

function killStores(occasion: Occasion, count: number): Round {
  const stores = someOf(occasion.random, nodesOfKind(occasion.topology, 'tikv'), count);
  return roundOf(occasion, stores.map(kill), FIVE_MINUTES_US);
}

/** A standalone server is restarted within seconds, because nothing is tested while it is down. */
function podFailure(occasion: Occasion, nodes: readonly Target[]): Round {
  if (occasion.topology.nodes.length === 1) return briefKills(occasion, nodes, CONTAINER_SECONDS);
  const round = roundOf(occasion, nodes.map(kill));
  return nodes.length > 1 ? withRest(round) : round;
}

/** Half of all nodes, rounded down, and `extra` more; at least one. */
function half({ random, topology: { nodes } }: Occasion, extra: number): readonly Target[] {
  return someOf(random, nodes, Math.max(1, Math.floor(nodes.length / 2) + extra));
}

/** Each target is down for a few seconds; the rest of the round has no faults. */
function briefKills(
  { random, startUs }: Occasion,
  targets: readonly Pick<Target, 'name'>[],
  seconds: readonly [from: number, to: number],
): Round {
  const untilUs = startUs + oneToThreeMinutesUs(random);
  const faults = targets.map((target) =>
    faultBetween(kill(target), startUs, startUs + secondsUs(random, ...seconds)),
  );
  return { faults, untilUs };
}

/** Affects the packets that every node sends, including those to the client machine. */
export function netem(fault: string, parameters: FaultSpec['parameters']): Nemesis['generate'] {
  return (occasion) => {
    const specs = occasion.topology.nodes.map(({ name }) => ({ fault, target: name, parameters }));
    return roundOf(occasion, specs);
  };
}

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

export function regionOperation(random: RandomSource): FaultSpec {
  const parameters = { operation: oneOf(random, REGION_OPERATIONS), pick: random.nextInt(PICKS) };
  return { fault: 'region_operation', target: 'pd', parameters };
}

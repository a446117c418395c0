/**
 * tipocket's nemeses, with its names and figures. Of its kills, a *pod failure* replaces the
 * container by one that does nothing: the process ends as by SIGKILL and stays away for the whole
 * time. A *container kill* lets the kubelet start the process again at once; a *pod kill* has the
 * pod made anew.
 */

import { REGION_OPERATIONS } from './fault-kinds.ts';
import type { Nemesis, NemesisEntry, Occasion, RandomSource, Round } from './nemesis.ts';
import {
  between,
  type FaultSpec,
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
import { nodesOfKind, oneOf, someOf, type Target } from './targets.ts';

/** Longer than an election, shorter than it takes for a store to count as down. */
const FIVE_MINUTES_US = 300 * SECOND_US;
/** A kubelet starts a container that ended again without delay, but the server takes a moment. */
const CONTAINER_SECONDS = [1, 5] as const;
/** A pod has to be scheduled and its volume mounted too. */
const POD_SECONDS = [5, 20] as const;
/** Bound of `pick`, which chooses when the fault begins: any count of up to 6 divides it. */
export const PICKS = 60;

export const OF_TIPOCKET = {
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
  // Of three replicas most regions lose their quorum.
  kill_tikv_2node_5min: {
    summary: 'kill two TiKV stores at once for 5 min, then rest 60 s',
    generate: (occasion) => withRest(killStores(occasion, 2)),
  },
  // tipocket asks for the leader when it generates, and ends the run if that does not answer.
  kill_pd_leader_5min: {
    summary: 'kill the PD member that leads when the fault begins, for 5 min',
    generate: (occasion) => roundOf(occasion, [kill({ name: 'pd-leader' })], FIVE_MINUTES_US),
  },
  // In tipocket a misspelling turns this one into `random_kill`; here it does as its name says.
  kill_pd_nonleader_5min: {
    summary: 'kill a PD member that does not lead when the fault begins, for 5 min',
    leastPd: 2,
    generate(occasion) {
      const parameters = { pick: occasion.random.nextInt(PICKS) };
      return roundOf(occasion, [{ ...kill({ name: 'pd-follower' }), parameters }], FIVE_MINUTES_US);
    },
  },
  short_kill_tikv_1node: {
    summary: 'kill one TiKV store that is back within 5 s, then wait 60 to 179 s',
    generate(occasion) {
      const store = oneOf(occasion.random, nodesOfKind(occasion.topology, 'tikv'));
      return comesBack(occasion, [store], CONTAINER_SECONDS);
    },
  },
  short_kill_pd_leader: {
    summary: 'kill the PD leader, which is back within 5 s, then wait 60 to 179 s',
    generate: (occasion) => comesBack(occasion, [{ name: 'pd-leader' }], CONTAINER_SECONDS),
  },
  pod_kill: {
    summary: 'kill all nodes at once; each is back within 20 s; then wait 60 to 179 s',
    generate: (occasion) => comesBack(occasion, occasion.topology.nodes, POD_SECONDS),
  },

  // The machine of the case's sessions is in no partition: it can talk to a node that is cut off.
  partition_one: {
    summary: 'cut one node off from all others, both ways, for 60 to 179 s',
    generate: (occasion) => onOneNode(occasion, 'partition', { direction: 'both' }),
  },
  // TCP sends them again, so it shows as delay.
  loss: {
    summary: 'every node loses 25 % of its packets for 60 to 179 s',
    generate: netem('loss', { percent: 25, correlation: 25 }),
  },
  delay: {
    summary: 'packets of every node are late by 90 ms, give or take 90 ms, for 60 to 179 s',
    generate: netem('delay', { latencyUs: 90_000, jitterUs: 90_000, correlation: 25 }),
  },
  // One-way messages only; of a call, TCP drops the copy.
  duplicate: {
    summary:
      'every node sends 40 % of its packets twice for 60 to 179 s; messages arrive twice, late',
    generate: netem('duplicate', { percent: 40, correlation: 25 }),
  },
  // They are sent again, and now and then a connection breaks.
  corrupt: {
    summary:
      'a bit flips in 40 % of the packets of every node for 60 to 179 s; the checksum drops them',
    generate: netem('corrupt', { percent: 40, correlation: 25 }),
  },

  small_skews: skews(0, 100),
  subcritical_skews: skews(100, 200),
  critical_skews: skews(200, 250),
  big_skews: skews(250, 500),
  huge_skews: skews(500, 5000),
  // A misspelling makes tipocket end the run when asked for this one, and it would not strobe.
  strobe_skews: {
    summary: "every node's wall clock jumps up to 199 ms ahead and back for 60 to 179 s",
    generate: everyClock('strobe', (random) => ({
      offsetUs: between(random, 1, 200) * MS_US,
      periodUs: between(random, 1, 1000) * MS_US,
    })),
  },

  // The three that the run of TiDB's issue 32624 had on.
  'shuffle-leader-scheduler': scheduler('shuffle-leader', 'moves leaders between stores'),
  'shuffle-region-scheduler': scheduler('shuffle-region', 'moves peers between stores'),
  'random-merge-scheduler': scheduler('random-merge', 'merges neighbouring regions'),
  // tipocket's `pd-leader-shuffler`, which works on the region of key "0".
  'leader-shuffle': {
    summary: 'one operation on the first region each 10 s: move its leader or a peer, merge, split',
    generate: (occasion) => roundOf(occasion, [regionOperation(occasion.random)], 10 * SECOND_US),
  },
  // tipocket adds members of PD, too; here their group is fixed.
  scaling: {
    summary: 'add two TiDB nodes and two stores for 60 to 179 s, then have them leave again',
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

/** A server that is all there is comes back at once: nothing can be learnt while it is away. */
function podFailure(occasion: Occasion, nodes: readonly Target[]): Round {
  if (occasion.topology.nodes.length === 1) return comesBack(occasion, nodes, CONTAINER_SECONDS);
  const round = roundOf(occasion, nodes.map(kill));
  return nodes.length > 1 ? withRest(round) : round;
}

/** Half of all nodes, rounded down, and `extra` more; at least one. */
function half({ random, topology: { nodes } }: Occasion, extra: number): readonly Target[] {
  return someOf(random, nodes, Math.max(1, Math.floor(nodes.length / 2) + extra));
}

/** The targets are gone for some seconds each; then there is peace for the rest of the round. */
function comesBack(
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

/** On the packets that every node sends, also those to the machine of the case's sessions. */
export function netem(fault: string, parameters: FaultSpec['parameters']): Nemesis['generate'] {
  return (occasion) => {
    const specs = occasion.topology.nodes.map(({ name }) => ({ fault, target: name, parameters }));
    return roundOf(occasion, specs);
  };
}

/**
 * Each by its own amount and for its own time. Only CLOCK_REALTIME is touched; Raft's leases run on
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
    summary: `set every node's wall clock off by ±${fromMs} to ${toMs - 1} ms, 60 to 179 s each`,
    generate: everyClock('skew', (random) => {
      const ms = between(random, fromMs, toMs) * (random.nextInt(2) === 0 ? 1 : -1);
      // A skew of -0 ms is spelt 0.
      return { offsetUs: ms * MS_US + 0 };
    }),
  };
}

/**
 * PD's own schedulers fight the balancers, so leaders, peers and borders of regions never come to
 * rest. tipocket asks the first PD in its list and overlooks that it refused; here the current
 * leader is asked, until it is done, and asked again to take it back.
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

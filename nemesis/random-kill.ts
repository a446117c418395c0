/**
 * `random_kill` and the other nemeses of tipocket that kill nodes. It has three kinds of kill. A
 * *pod failure* replaces the container with an idle one, so the process is killed and stays down
 * for the whole fault. After a *container kill* the kubelet restarts the process at once. After a
 * *pod kill* the pod is recreated.
 */

import { nodesOfKind, oneOf, someOf, type Target } from './faults/targets.ts';
import type { NemesisEntry, Occasion, Round } from './nemesis.ts';
import {
  type FaultSpec,
  FIVE_MINUTES_US,
  faultBetween,
  oneToThreeMinutesUs,
  PICKS,
  roundOf,
  secondsUs,
  withRest,
} from './plan/round.ts';

/** The kubelet restarts a container at once, but the server needs time to start. */
const CONTAINER_SECONDS = [1, 5] as const;
/** A pod has to be scheduled and its volume mounted too. */
const POD_SECONDS = [5, 20] as const;

export const KILLS = {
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

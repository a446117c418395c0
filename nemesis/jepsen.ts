/**
 * The names of Jepsen's TiDB suite (`tidb/core.clj`) for faults that Wavetank has. They keep
 * Wavetank's durations. A soak does not choose among them, because the other nemeses cover them.
 */

import { TIPOCKET_NEMESES } from './entries.ts';
import type { FaultName } from './faults/fault-kinds.ts';
import { nodesOfKind, oneOf, someOf, type TargetKind } from './faults/targets.ts';
import type { Nemesis, NemesisEntry, Occasion } from './nemesis.ts';
import { type FaultSpec, onOneNode, roundOf } from './plan/round.ts';

const PARTITIONS = {
  'partition-one': sameAs('partition_one'),
  'partition-pd-leader': {
    summary: 'partition the PD leader from all other nodes for 60 to 179 s',
    generate: (occasion) => roundOf(occasion, [partitionOf('pd-leader')]),
  },
  'partition-half': {
    summary: 'partition the nodes into two random halves for 60 to 179 s',
    generate(occasion) {
      const { nodes } = occasion.topology;
      const half = someOf(occasion.random, nodes, Math.ceil(nodes.length / 2));
      return roundOf(occasion, [partitionOf(half.map(({ name }) => name).join(','))]);
    },
  },
} satisfies Record<string, NemesisEntry>;

const SCHEDULERS = {
  'shuffle-leader': sameAs('shuffle-leader-scheduler'),
  'shuffle-region': sameAs('shuffle-region-scheduler'),
  'random-merge': sameAs('random-merge-scheduler'),
};

const ENTRIES: Readonly<Record<string, NemesisEntry>> = {
  kill: sameAs('random_kill'),
  'kill-db': onComponent('kill', 'tidb', 'TiDB node'),
  'kill-kv': onComponent('kill', 'tikv', 'TiKV store'),
  'kill-pd': onComponent('kill', 'pd', 'PD member'),
  stop: {
    summary: 'stop one node with SIGTERM for 60 to 179 s',
    generate: (occasion) => onOneNode(occasion, 'stop', {}),
  },
  'stop-db': onComponent('stop', 'tidb', 'TiDB node with SIGTERM'),
  'stop-kv': onComponent('stop', 'tikv', 'TiKV store with SIGTERM'),
  'stop-pd': onComponent('stop', 'pd', 'PD member with SIGTERM'),
  'pause-db': onComponent('pause', 'tidb', 'TiDB node'),
  'pause-kv': onComponent('pause', 'tikv', 'TiKV store'),
  'pause-pd': onComponent('pause', 'pd', 'PD member'),
  ...PARTITIONS,
  'partition-ring': {
    summary: 'each node reaches only its neighbours on a ring, a majority, for 60 to 179 s',
    generate: (occasion) => roundOf(occasion, ringOf(occasion)),
  },
  partition: anyOf(PARTITIONS),
  ...SCHEDULERS,
  // A turn of five minutes would keep the other nemeses out of a short run.
  schedules: { ...anyOf(SCHEDULERS), isBackground: true },
  netem: sameAs('delay'),
  'clock-skew': sameAs('huge_skews'),
};

export const JEPSEN_NEMESES: readonly Nemesis[] = Object.entries(ENTRIES).map(([name, entry]) => ({
  name,
  origin: 'jepsen',
  ...entry,
}));

function sameAs(name: keyof typeof TIPOCKET_NEMESES): NemesisEntry {
  return { ...TIPOCKET_NEMESES[name], summary: `the same as ${name}` };
}

function anyOf(entries: Readonly<Record<string, NemesisEntry>>): NemesisEntry {
  return {
    summary: `in each round one of ${Object.keys(entries).join(', ')}`,
    generate: (occasion) => oneOf(occasion.random, Object.values(entries)).generate(occasion),
  };
}

function onComponent(fault: FaultName, kind: TargetKind, noun: string): NemesisEntry {
  return {
    summary: `${fault} one ${noun} for 60 to 179 s`,
    generate(occasion) {
      const { name } = oneOf(occasion.random, nodesOfKind(occasion.topology, kind));
      return roundOf(occasion, [{ fault, target: name }]);
    },
  };
}

/** Every node sees a majority, and no two see the same one. */
function ringOf({ random, topology }: Occasion): FaultSpec[] {
  const ring = someOf(random, topology.nodes, topology.nodes.length).map(({ name }) => name);
  const cut = (target: string, far: readonly string[]): FaultSpec => ({
    ...partitionOf(target),
    parameters: { direction: 'both', from: far.join(',') },
  });
  const [first = '', ...others] = ring;
  if (ring.length < 3) return [partitionOf(first)];
  // Three nodes are all neighbours, so their ring is opened.
  if (ring.length === 3) return [cut(first, others.slice(1))];
  const reach = Math.ceil(Math.floor(ring.length / 2) / 2);
  const twice = [...ring, ...ring];
  return ring.map((name, at) => cut(name, twice.slice(at + reach + 1, at + ring.length - reach)));
}

function partitionOf(target: string) {
  return { fault: 'partition', target, parameters: { direction: 'both' } };
}

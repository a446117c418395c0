import type { NodeKind } from '../../cluster/shared/node-kind.ts';
import type { RandomSource } from '../nemesis.ts';

/** A component of a TiDB cluster, or a standalone database server. */
export type TargetKind = NodeKind | 'server';

/** A node that a fault may be aimed at. */
export interface Target {
  /** As the cluster names it: `tikv-0`. */
  readonly name: string;
  readonly kind: TargetKind;
}

/** The nodes of a cluster that does not exist yet: TiDB, then TiKV, then PD, regardless of ids. */
export interface Topology {
  readonly nodes: readonly Target[];
  /** The processes of an application: `app-0`, `app-1`. Absent for any other case. */
  readonly instances?: readonly string[];
  /** Only of real servers: the targets of each kind of fault that they support. See `offers.ts`. */
  readonly offers?: Readonly<Record<string, readonly string[]>>;
}

/**
 * Targets that are resolved only when the fault begins: PD's current leader, and one of its
 * followers, selected by the fault's parameter `pick`.
 */
export const ROLES = ['pd-leader', 'pd-follower'] as const;

export type Role = (typeof ROLES)[number];

export function isRole(target: string): target is Role {
  return ROLES.some((role) => role === target);
}

/** The TiDB node that runs schema changes. Only a client can tell which it is. */
export const DDL_OWNER = 'ddl-owner';

/** The topology of a cluster with the given number of nodes of each kind. */
export function topologyOf(size: Readonly<Record<NodeKind, number>>): Topology {
  const kinds: readonly NodeKind[] = ['tidb', 'tikv', 'pd'];
  const nodes = kinds.flatMap((kind) =>
    Array.from({ length: size[kind] }, (_, i) => ({ name: `${kind}-${i}`, kind })),
  );
  return { nodes };
}

export function instanceNames(count: number): string[] {
  return Array.from({ length: count }, (_, i) => `app-${i}`);
}

/** For validating a plan when the size of the cluster is unknown. */
export const ANY_SIZE: Topology = topologyOf({ tidb: 64, tikv: 64, pd: 64 });

/** The nodes of these kinds, in the order of the topology. */
export function nodesOfKind(
  topology: Topology,
  ...kinds: readonly TargetKind[]
): readonly Target[] {
  return topology.nodes.filter(({ kind }) => kinds.includes(kind));
}

/** One item, chosen uniformly at random. */
export function oneOf<T>(random: RandomSource, nodes: readonly T[]): T {
  const [node] = someOf(random, nodes, 1);
  if (node === undefined) throw new Error('a topology without nodes has no target');
  return node;
}

/** `count` different ones, or all if there are fewer, in random order. */
export function someOf<T>(random: RandomSource, all: readonly T[], count: number): T[] {
  const rest = [...all];
  const chosen: T[] = [];
  while (chosen.length < count && rest.length > 0) {
    chosen.push(...rest.splice(random.nextInt(rest.length), 1));
  }
  return chosen;
}

import type { FaultSurface, NodeInfo, Refusal } from '../../cluster/surface.ts';
import type { PlannedFault } from '../faults/fault.ts';
import { isRole, type Role } from '../faults/targets.ts';

/** The part of a cluster that a fault uses: its fault surface and its virtual clock. */
export interface FaultHost extends FaultSurface {
  nowUs(): number;
  at(timeUs: number, action: () => void): void;
}

/** A fault whose target has been resolved, ready to be injected. */
export interface ArmedFault {
  /** Name of the node or other thing that it is injected into. */
  readonly hit: string;
  /**
   * Names the faulty state, if other faults can cause the same one; it is healed when the last of
   * them ends. Absent: no other fault shares its state.
   */
  readonly state?: string;
  /** The servers carry it out on request, so the outage of another fault can prevent it. */
  readonly needsCluster?: true;
  /** Its heal takes as long as the data requires, and gives up by itself. */
  readonly hasOwnTimeout?: true;
  /** Injects the fault, or returns why that is not possible now. */
  inject(): NotNow | undefined;
  /** Heals the fault. Retried for a while until `isOver` returns true. */
  heal(): void;
  /** Whether the cluster is in the faulty state now. Must query the cluster, not a flag. */
  isActive(): boolean;
  /** Whether the faulty state is completely gone. Must also query the cluster. */
  isOver(): boolean;
  /** Whether further attempts to heal are pointless. */
  isHopeless?(): boolean;
  /** The last error of an injection or a heal, if the target reports errors. */
  trouble?(): string;

  /** Why it had nothing to act on, if that is so. Asked when it ends. */
  whyIdle?(): string | undefined;
  /** Why the servers have declined it, as they may. It is then idle, and has not failed. */
  whyRefused?(): string | undefined;
  /** The effect so far, for the report; absent if it cannot be measured. */
  effect?(): string;
}

/** Why a fault cannot be injected right now, as one clause. The injection is retried. */
export type NotNow = Refusal;

export type FaultHandler = (
  host: FaultHost,
  planned: PlannedFault,
  /** Unique among the faults of the plan. */
  label: string,
  /** A key of the region that the fault aims at, after an event. */
  key?: string,
) => ArmedFault | NotNow;

/** Throws if the parameter is missing or not a number. */
export function integerParameter(
  { fault, parameters }: PlannedFault,
  name: string,
  otherwise?: number,
): number {
  const value = parameters[name] ?? otherwise;
  if (typeof value !== 'number') throw new Error(`${fault} needs the parameter ${name}`);
  return value;
}

/** Throws if the parameter is missing or not a string. */
export function stringParameter({ fault, parameters }: PlannedFault, name: string): string {
  const value = parameters[name];
  if (typeof value !== 'string') throw new Error(`${fault} needs the parameter ${name}`);
  return value;
}

/** A handler for faults that hit one node. The fault waits while no node has the target's role. */
export function onNode(
  arm: (node: NodeInfo, ...given: Parameters<FaultHandler>) => ArmedFault | NotNow,
): FaultHandler {
  return (host, planned, label) => {
    const node = nodeFor(host, planned, planned.target);
    return typeof node === 'string' ? node : arm(node, host, planned, label);
  };
}

/** Resolves a node name or a role in the current state of the cluster. */
function nodeFor(host: FaultHost, { parameters }: PlannedFault, name: string): NodeInfo | NotNow {
  if (!isRole(name)) {
    const node = host.nodes().find((candidate) => candidate.name === name);
    // An event can aim a fault at an added node, which may leave before the fault begins.
    return node ?? `${name} is not in the cluster`;
  }
  const leader = host.pdLeader();
  if (leader === undefined) return NO_HOLDER[name];
  const members = host.nodes().filter(({ kind, alive }) => kind === 'pd' && alive);
  const holders = members.filter(({ id }) => (id === leader) === (name === 'pd-leader'));
  const { pick } = parameters;
  return holders[(typeof pick === 'number' ? pick : 0) % holders.length] ?? NO_HOLDER[name];
}

/** Resolves a comma-separated list of names, or returns why one of its roles has no node. */
export function nodesFor(host: FaultHost, fault: PlannedFault, names: string): NodeInfo[] | NotNow {
  const nodes = (names.match(/[^,]+/g) ?? []).map((name) => nodeFor(host, fault, name));
  const refusal = nodes.find((node) => typeof node === 'string');
  return refusal ?? nodes.filter((node) => typeof node !== 'string');
}

const NO_HOLDER: Readonly<Record<Role, NotNow>> = {
  'pd-leader': 'PD has no leader',
  'pd-follower': 'PD has no leader, or no live follower',
};

import type { FaultSurface, NodeInfo, Refusal } from '../../cluster/surface.ts';
import type { PlannedFault } from '../fault.ts';
import { isRole, type Role } from '../targets.ts';

/** The part of a cluster that a fault uses: its fault surface and its virtual clock. */
export interface FaultHost extends FaultSurface {
  nowUs(): number;
  at(timeUs: number, action: () => void): void;
}

/** A fault that knows whom it will hit, and has not done so yet. */
export interface ArmedFault {
  /** The node or thing it is done to, by name. */
  readonly hit: string;
  /**
   * The state of the world it brings about, if others may bring about the same one: it is over when
   * the last of them ends. Absent: this fault's state is its own.
   */
  readonly state?: string;
  /** Does it; answers why it could not be done now. */
  inject(): NotNow | undefined;
  /** Takes it back; asked again for a while when `isOver` says that it is not. */
  heal(): void;
  /** Whether the cluster is in the faulty state now: asked of the cluster, never remembered. */
  inForce(): boolean;
  /** Whether nothing of that state is left; asked likewise. */
  isOver(): boolean;
  /** Whether asking again to take it back is in vain. */
  isHopeless?(): boolean;
  /** Why it could not be done or undone, as far as somebody said so; absent: nobody does. */
  trouble?(): string;
  /** The effect so far, for a reader; absent where it cannot be counted. */
  effect?(): string;
}

/** Why a fault cannot be done at this moment, as one clause; it is tried again. */
export type NotNow = Refusal;

export type FaultHandler = (
  host: FaultHost,
  planned: PlannedFault,
  /** Names this very fault among all of the plan. */
  label: string,
) => ArmedFault | NotNow;

/** A whole number among a fault's parameters; throws if it is not there. */
export function wholeOf({ fault, parameters }: PlannedFault, name: string): number {
  const value = parameters[name];
  if (typeof value !== 'number') throw new Error(`${fault} needs the parameter ${name}`);
  return value;
}

/** A word among a fault's parameters; throws if it is not there. */
export function wordOf({ fault, parameters }: PlannedFault, name: string): string {
  const value = parameters[name];
  if (typeof value !== 'string') throw new Error(`${fault} needs the parameter ${name}`);
  return value;
}

/** A handler of faults that hit one node; the fault waits while no node fills its role. */
export function onNode(
  arm: (node: NodeInfo, ...given: Parameters<FaultHandler>) => ArmedFault | NotNow,
): FaultHandler {
  return (host, planned, label) => {
    const node = nodeFor(host, planned, planned.target);
    return typeof node === 'string' ? node : arm(node, host, planned, label);
  };
}

/** The node that a name in a fault means; roles are filled in as the cluster is now. */
function nodeFor(host: FaultHost, { parameters }: PlannedFault, name: string): NodeInfo | NotNow {
  if (!isRole(name)) {
    const node = host.nodes().find((candidate) => candidate.name === name);
    if (node === undefined) throw new Error(`the plan names a node that does not exist: ${name}`);
    return node;
  }
  const leader = host.pdLeader();
  if (leader === undefined) return VACANT[name];
  const members = host.nodes().filter(({ kind, alive }) => kind === 'pd' && alive);
  const holders = members.filter(({ id }) => (id === leader) === (name === 'pd-leader'));
  const { pick } = parameters;
  return holders[(typeof pick === 'number' ? pick : 0) % holders.length] ?? VACANT[name];
}

/** The nodes of a list of names; or the reason, if no node fills one of the roles among them. */
export function nodesFor(host: FaultHost, fault: PlannedFault, names: string): NodeInfo[] | NotNow {
  const nodes = (names.match(/[^,]+/g) ?? []).map((name) => nodeFor(host, fault, name));
  const vacancy = nodes.find((node) => typeof node === 'string');
  return vacancy ?? nodes.filter((node) => typeof node !== 'string');
}

const VACANT: Readonly<Record<Role, NotNow>> = {
  'pd-leader': 'no member of PD leads',
  'pd-follower': 'PD has no leader, or no other member that is alive',
};

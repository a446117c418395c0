import { counted } from '../../base/counted.ts';
import type { Faulty } from '../../cluster/sim/faulty.ts';
import type { LinkFault } from '../../cluster/sim/link-fault.ts';
import type { NodeInfo } from '../../cluster/surface.ts';
import type { PlannedFault } from '../faults/fault.ts';
import { parametersOf } from '../faults/fault-kinds.ts';
import {
  type FaultHandler,
  type FaultHost,
  integerParameter,
  nodesFor,
  onNode,
  stringParameter,
} from './handler.ts';

/** Describes the effect of a fault, given its number of hits. */
type Effect = (hits: number) => string;

/** A fault that is imposed on links, clocks or disks, and lifted, by its label. */
export function imposed<F>(fault: F, label: string, parts: Faulty<F>[], effect: Effect) {
  const active = (part: Faulty<F>) => part.activeFaults.find((one) => one.label === label);
  const hits = (): number => parts.reduce((sum, part) => sum + (active(part)?.hits ?? 0), 0);
  return {
    inject(): undefined {
      for (const part of parts) part.impose(label, fault);
    },
    heal() {
      for (const part of parts) if (active(part) !== undefined) part.lift(label);
    },
    isActive: () => parts.length > 0 && parts.every((part) => active(part) !== undefined),
    isOver: () => parts.every((part) => active(part) === undefined),
    whyIdle: () => (hits() === 0 ? 'it had nothing to act on' : undefined),
    effect: () => effect(hits()),
  };
}

/** Node numbers of a directed link. */
type LinkEnds = readonly [from: number, to: number];

/**
 * Partitions one or more nodes from the nodes named by `from`, or from all other nodes, but never
 * from the client machine.
 */
export const partition: FaultHandler = (host, planned, label) => {
  const inside = nodesFor(host, planned, planned.target);
  if (typeof inside === 'string') return inside;
  const { direction, from } = planned.parameters;
  const named = from === undefined ? host.nodes() : nodesFor(host, planned, String(from));
  if (typeof named === 'string') return named;
  const others = named.filter((node) => !inside.some(({ id }) => id === node.id));
  const pairs = inside.flatMap(({ id }) => others.map((other): LinkEnds => [id, other.id]));
  const outward = direction === 'in' ? [] : pairs;
  const inward = direction === 'out' ? [] : pairs.map(([id, other]): LinkEnds => [other, id]);
  const hit = inside.map(({ name }) => name).join(',');
  return { hit, ...onLinks(host, label, [...outward, ...inward], { kind: 'block' }) };
};

/** Partitions the cluster in two, except for the target, which both sides can reach. */
export const bridge: FaultHandler = onNode((middle, host, planned, label) => {
  const side = nodesFor(host, planned, stringParameter(planned, 'side'));
  if (typeof side === 'string') return side;
  const isThere = (node: NodeInfo): boolean => side.some(({ id }) => id === node.id);
  const nodes = host.nodes().filter(({ id }) => id !== middle.id);
  const ends = nodes.flatMap((from) =>
    nodes.filter((to) => isThere(from) !== isThere(to)).map((to): LinkEnds => [from.id, to.id]),
  );
  return { hit: middle.name, ...onLinks(host, label, ends, { kind: 'block' }) };
});

/** Holds all traffic to and from a node. */
export const clog: FaultHandler = onNode(({ id, name }, host, _, label) => {
  const ends = bothWays(id, allMachinesExcept(host, id));
  return { hit: name, ...onLinks(host, label, ends, { kind: 'clog' }) };
});

export function packetFault(kind: 'loss' | 'corrupt' | 'duplicate' | 'reorder' | 'reset') {
  return outgoing((planned) => ({
    kind,
    percent: integerParameter(planned, 'percent'),
    correlation: integerParameter(planned, 'correlation'),
  }));
}

export const delay: FaultHandler = outgoing((planned) => ({
  kind: 'delay',
  latencyUs: integerParameter(planned, 'latencyUs'),
  jitterUs: integerParameter(planned, 'jitterUs'),
  correlation: integerParameter(planned, 'correlation'),
}));

/**
 * netem on a node's interface: affects all that it sends, including to the client machine. With
 * `from` it affects the links between the node and those nodes instead, in both directions.
 */
function outgoing(faultOf: (planned: PlannedFault) => LinkFault): FaultHandler {
  return onNode(({ id, name }, host, planned, label) => {
    const parameters = parametersOf(planned);
    const { from } = parameters;
    const peers = from === undefined ? undefined : nodesFor(host, planned, String(from));
    if (typeof peers === 'string') return peers;
    const others = peers?.map((peer) => peer.id).filter((other) => other !== id);
    const ends =
      others === undefined
        ? allMachinesExcept(host, id).map((other): LinkEnds => [id, other])
        : bothWays(id, [...new Set(others)]);
    return { hit: name, ...onLinks(host, label, ends, faultOf({ ...planned, parameters })) };
  });
}

function bothWays(id: number, others: readonly number[]): LinkEnds[] {
  return others.flatMap((other): LinkEnds[] => [
    [id, other],
    [other, id],
  ]);
}

function allMachinesExcept(host: FaultHost, id: number): number[] {
  const nodes = host.nodes().map((node) => node.id);
  return [host.clientId, ...nodes].filter((other) => other !== id);
}

function onLinks(host: FaultHost, label: string, ends: readonly LinkEnds[], fault: LinkFault) {
  const [verb, noun] = EFFECTS[fault.kind];
  const links = ends.map(([from, to]) => host.world.network.link(from, to));
  return imposed(fault, label, links, (hits) => `${verb} ${counted(hits, noun)}`);
}

/** Only one-way messages can be duplicated or reordered. */
const EFFECTS: Readonly<Record<LinkFault['kind'], readonly [verb: string, noun: string]>> = {
  block: ['held back', 'packet'],
  clog: ['held back', 'packet'],
  loss: ['lost', 'packet'],
  corrupt: ['corrupted', 'packet'],
  delay: ['delayed', 'packet'],
  duplicate: ['duplicated', 'message'],
  reorder: ['reordered', 'message'],
  reset: ['reset', 'call'],
};

/** Skews a wall clock by a constant offset, or strobes it. */
export const onClock: FaultHandler = onNode(({ id, name }, host, planned, label) => {
  const clock = host.world.clocks.of(id);
  const offsetUs = integerParameter(planned, 'offsetUs');
  const strobeUs = planned.fault === 'strobe' ? integerParameter(planned, 'periodUs') : 0;
  const effect = (): string => {
    const off = `${Math.abs(clock.skewUs) / 1000} ms ${clock.skewUs > 0 ? 'ahead' : 'behind'}`;
    return `the clock was ${clock.skewUs === 0 ? 'correct' : off} when it ended`;
  };
  return { hit: name, ...imposed({ offsetUs, strobeUs }, label, [clock], effect) };
});

/** Turns a fault point on, on all nodes. */
export const point: FaultHandler = (host, planned, label) => {
  const { target } = planned;
  const delayUs = integerParameter(planned, 'delayUs', 0);
  const fault = { point: target, percent: integerParameter(planned, 'percent'), delayUs };
  const effect = (hits: number): string => `fired ${counted(hits, 'time')}`;
  return { hit: target, ...imposed(fault, label, [host.world.points], effect) };
};

/** A part of a node's machine that faults can be imposed on. */
export interface Hardware<F> {
  /** For messages: `disk`. */
  readonly name: string;
  /** The unit in which the hits of its faults are counted: `sync`. */
  readonly unit: string;
  /** Undefined if the node has none. */
  of(host: FaultHost, node: number): Faulty<F> | undefined;
}

/** A fault of one node's hardware. Its effect is reported as `<verb> <hits> <unit>s`. */
export function onHardware<F>(
  hardware: Hardware<F>,
  verb: string,
  faultOf: (planned: PlannedFault) => F,
): FaultHandler {
  return onNode(({ id, name }, host, planned, label) => {
    const part = hardware.of(host, id);
    if (part === undefined) return `${name} has no ${hardware.name}`;
    const effect = (hits: number) => `${verb} ${counted(hits, hardware.unit)}`;
    return { hit: name, ...imposed(faultOf(planned), label, [part], effect) };
  });
}

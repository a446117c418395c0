import type { DiskFault } from '../../cluster/sim/disk.ts';
import type { Faulty } from '../../cluster/sim/faulty.ts';
import type { LinkFault } from '../../cluster/sim/link-fault.ts';
import type { NodeInfo } from '../../cluster/surface.ts';
import type { PlannedFault } from '../fault.ts';
import { type FaultHandler, type FaultHost, nodesFor, onNode, wholeOf, wordOf } from './handler.ts';

/** Describes the effect of a fault, given the number of times that it struck. */
type Effect = (hits: number) => string;

/** A fault that is imposed on links, clocks or disks by name, and lifted by name. */
function imposed<F>(fault: F, label: string, things: Faulty<F>[], effect: Effect) {
  const force = (thing: Faulty<F>) => thing.activeFaults.find((one) => one.label === label);
  return {
    inject(): undefined {
      for (const thing of things) thing.impose(label, fault);
    },
    heal() {
      for (const thing of things) if (force(thing) !== undefined) thing.lift(label);
    },
    inForce: () => things.length > 0 && things.every((thing) => force(thing) !== undefined),
    isOver: () => things.every((thing) => force(thing) === undefined),
    effect: () => effect(things.reduce((sum, thing) => sum + (force(thing)?.hits ?? 0), 0)),
  };
}

/** Node numbers of a directed link. */
type Way = readonly [from: number, to: number];

/**
 * Cuts a node, or several that stay together, off from the nodes named by `from`, or from all
 * others of the cluster; never from the client machine.
 */
export const partition: FaultHandler = (host, planned, label) => {
  const inside = nodesFor(host, planned, planned.target);
  if (typeof inside === 'string') return inside;
  const { direction, from } = planned.parameters;
  const named = from === undefined ? host.nodes() : nodesFor(host, planned, String(from));
  if (typeof named === 'string') return named;
  const others = named.filter((node) => !inside.some(({ id }) => id === node.id));
  const pairs = inside.flatMap(({ id }) => others.map((other): Way => [id, other.id]));
  const outward = direction === 'in' ? [] : pairs;
  const inward = direction === 'out' ? [] : pairs.map(([id, other]): Way => [other, id]);
  const hit = inside.map(({ name }) => name).join(',');
  return { hit, ...onWays(host, label, [...outward, ...inward], { kind: 'block' }) };
};

/** Cuts the cluster in two, but for the target, which both sides see. */
export const bridge: FaultHandler = onNode((middle, host, planned, label) => {
  const side = nodesFor(host, planned, wordOf(planned, 'side'));
  if (typeof side === 'string') return side;
  const isThere = (node: NodeInfo): boolean => side.some(({ id }) => id === node.id);
  const nodes = host.nodes().filter(({ id }) => id !== middle.id);
  const ways = nodes.flatMap((from) =>
    nodes.filter((to) => isThere(from) !== isThere(to)).map((to): Way => [from.id, to.id]),
  );
  return { hit: middle.name, ...onWays(host, label, ways, { kind: 'block' }) };
});

/** Holds all that a node sends and is sent. */
export const clog: FaultHandler = onNode(({ id, name }, host, _, label) => {
  const ways = everyoneBut(host, id).flatMap((other): Way[] => [
    [id, other],
    [other, id],
  ]);
  return { hit: name, ...onWays(host, label, ways, { kind: 'clog' }) };
});

export function striking(kind: 'loss' | 'corrupt' | 'duplicate' | 'reorder' | 'reset') {
  return outgoing((planned) => ({
    kind,
    percent: wholeOf(planned, 'percent'),
    correlation: wholeOf(planned, 'correlation'),
  }));
}

export const delay: FaultHandler = outgoing((planned) => ({
  kind: 'delay',
  latencyUs: wholeOf(planned, 'latencyUs'),
  jitterUs: wholeOf(planned, 'jitterUs'),
  correlation: wholeOf(planned, 'correlation'),
}));

/** netem on a node's interface: all that it sends, also to the client machine. */
function outgoing(faultOf: (planned: PlannedFault) => LinkFault): FaultHandler {
  return onNode(({ id, name }, host, planned, label) => {
    const ways = everyoneBut(host, id).map((other): Way => [id, other]);
    return { hit: name, ...onWays(host, label, ways, faultOf(planned)) };
  });
}

function everyoneBut(host: FaultHost, id: number): number[] {
  const nodes = host.nodes().map((node) => node.id);
  return [host.clientId, ...nodes].filter((other) => other !== id);
}

function onWays(host: FaultHost, label: string, ways: readonly Way[], fault: LinkFault) {
  const [verb, noun] = EFFECTS[fault.kind];
  const links = ways.map(([from, to]) => host.world.network.link(from, to));
  return imposed(fault, label, links, (hits) => `${verb} ${counted(hits, noun)}`);
}

/** Only one-way messages can be doubled or overtaken. */
const EFFECTS: Readonly<Record<LinkFault['kind'], readonly [verb: string, noun: string]>> = {
  block: ['held back', 'packet'],
  clog: ['held back', 'packet'],
  loss: ['lost', 'packet'],
  corrupt: ['damaged', 'packet'],
  delay: ['delayed', 'packet'],
  duplicate: ['doubled', 'message'],
  reorder: ['reordered', 'message'],
  reset: ['broke off', 'call'],
};

/** A wall clock is off by a constant; as a strobe, it jumps there and back. */
export const onClock: FaultHandler = onNode(({ id, name }, host, planned, label) => {
  const clock = host.world.clocks.of(id);
  const offsetUs = wholeOf(planned, 'offsetUs');
  const strobeUs = planned.fault === 'strobe' ? wholeOf(planned, 'periodUs') : 0;
  const effect = (): string => {
    const off = `${Math.abs(clock.skewUs) / 1000} ms ${clock.skewUs > 0 ? 'ahead' : 'behind'}`;
    return `the clock was ${clock.skewUs === 0 ? 'right' : off} when it ended`;
  };
  return { hit: name, ...imposed({ offsetUs, strobeUs }, label, [clock], effect) };
});

export function onDisk(verb: string, faultOf: (planned: PlannedFault) => DiskFault): FaultHandler {
  return onNode(({ id, name }, host, planned, label) => {
    const disk = host.disk(id);
    if (disk === undefined) return `${name} has no disk`;
    const effect = (hits: number) => `${verb} ${counted(hits, 'sync')}`;
    return { hit: name, ...imposed(faultOf(planned), label, [disk], effect) };
  });
}

/** `1 packet`, `2 packets`. */
function counted(count: number, noun: string): string {
  return `${count} ${noun}${count === 1 ? '' : 's'}`;
}

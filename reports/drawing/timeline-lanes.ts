import { groupBy } from '../../base/group-by.ts';
import { clockMs, span } from '../../base/virtual-time.ts';
import type { FaultRecord } from '../../nemesis/faults/fault.ts';
import { FAULT_KINDS, isFaultName } from '../../nemesis/faults/fault-kinds.ts';
import type { Outage, RunReport, Scene } from '../model/run-report.ts';
import type { ShownFault } from '../model/shown-fault.ts';
import { describeSides, mergedFaults } from '../wording/plan-outcome.ts';
import type { TimeWindow } from './downsample.ts';
import type { Span } from './lanes.ts';
import type { PageOperation, ShrunkRun } from './page-data.ts';

/**
 * A span of the timeline. `hint` is the tooltip, and `look` the style: `down` (the node is not
 * running), `fault` (it runs under a fault), `missed` (a fault without effect), `silent` (it did
 * not respond), `leads` (it leads a region, or PD), `plain` (no fault at all).
 */
export interface LaneSpan extends Span {
  readonly hint: string;
  readonly look: 'down' | 'fault' | 'missed' | 'silent' | 'leads' | 'plain';
}

export interface Lane {
  readonly name: string;
  /** Whether it is a node, which runs wherever no span says otherwise. */
  readonly isNode: boolean;
  readonly spans: readonly LaneSpan[];
}

export interface TimelineSource extends Pick<RunReport, 'nodes' | 'faults' | 'outages' | 'phases'> {
  readonly operations: readonly PageOperation[];
}

/** Name of an instance of an application. It is no node of the cluster, but faults hit it. */
const INSTANCE = /^app-\d+$/;

/**
 * A lane for each instance that was hit, and for each node in the report's order; then `cluster`
 * for all other faults, so that none goes undrawn; then the fault points, the operations that
 * matter, and the phases of the run. Empty lanes of the last four kinds are left out.
 */
export function toLanes(source: TimelineSource): Lane[] {
  const { nodes, outages = [], operations, phases } = source;
  // A fault that failed is drawn, but not one that had nothing to act on.
  const faults = source.faults.filter((one) => one.tookEffect || !(one.wasIdle || one.crowdedOut));
  const hitsOf = (fault: FaultRecord): string[] => fault.hit.split(',');
  const instances = faults.flatMap(hitsOf).filter((hit) => INSTANCE.test(hit));
  const names = new Set([...instances.sort(), ...nodes.map((node) => node.name)]);
  const others = faults.filter(
    (fault) => fault.fault !== 'point' && !hitsOf(fault).every((hit) => names.has(hit)),
  );
  const nodeLanes = [...names].map((name) => ({
    name,
    isNode: true,
    spans: [
      ...faults.filter((fault) => hitsOf(fault).includes(name)).map(faultSpan),
      ...separationSpans(faults, name),
      ...outages.filter(({ node }) => node === name).map(outageSpan),
    ],
  }));
  const rest = [
    { name: 'cluster', isNode: false, spans: others.map(faultSpan) },
    { name: 'fault points', isNode: false, spans: pointSpans(faults) },
    { name: 'operations', isNode: false, spans: operations.map(operationSpan) },
    { name: 'phase', isNode: false, spans: phases.map((phase) => hinted(phase.name, phase)) },
  ];
  return [...nodeLanes, ...rest.filter((lane) => lane.spans.length > 0)];
}

/** The fault points that fired. Those that overlap share a span, so the lane has one row. */
function pointSpans(faults: readonly FaultRecord[]): LaneSpan[] {
  const fired = faults.filter(({ fault, tookEffect }) => fault === 'point' && tookEffect);
  fired.sort((a, b) => b.atUs - a.atUs);
  return mergedFaults(fired).map((time) => {
    const own = fired.splice(fired.findLastIndex(({ atUs }) => atUs > time.untilUs) + 1).reverse();
    const [first = '', ...others] = new Set(own.map(({ hit }) => hit));
    const label = others.length === 0 ? first : `${first} +${others.length}`;
    const firings = own.map(({ hit, effect }) => `${hit} ${effect}`);
    return { ...hinted('fault points', time, ...firings), label, look: 'fault' };
  });
}

/** A fault as a span of its node's lane. */
function faultSpan(fault: FaultRecord): LaneSpan {
  const { nemesis, fault: kind, hit, atUs: fromUs, untilUs, tookEffect, healed } = fault;
  const effect = tookEffect ? 'took effect' : 'did not take effect';
  const state = `${effect}, ${healed ? 'healed' : 'not healed'}`;
  const title = `${nemesis}: ${kind} ${hit}`;
  const hintedSpan = hinted(
    title,
    { fromUs, untilUs },
    state,
    describeSides(fault),
    fault.effect,
    fault.note,
  );
  const label = hit.endsWith('-scheduler') ? hit.replace('-scheduler', '') : kind;
  if (!tookEffect) return { ...hintedSpan, label: `${label} (no effect)`, look: 'missed' };
  const isDown = isFaultName(kind) && FAULT_KINDS[kind].impact === 'down';
  return { ...hintedSpan, label, look: isDown ? 'down' : 'fault' };
}

/** The bridges that keep a node from reaching some others. */
function separationSpans(faults: readonly ShownFault[], node: string): LaneSpan[] {
  return faults.flatMap((fault) => {
    const { sides = [], tookEffect } = fault;
    const own = sides.findIndex((side) => side.includes(node));
    if (own < 0 || !tookEffect) return [];
    return { ...faultSpan(fault), label: `cannot reach ${sides[1 - own]?.join(', ')}` };
  });
}

function outageSpan({ why, waitedUs, fault, ...time }: Outage): LaneSpan {
  const isPlanned = fault !== undefined;
  const cause = isPlanned ? `during ${fault}` : 'no planned fault explains it';
  const hintedSpan = hinted(
    `no response: ${why}`,
    time,
    cause,
    `clients waited up to ${span(waitedUs)}`,
  );
  const label = `no response${isPlanned ? '' : ', not planned'}, waited ${span(waitedUs)}`;
  return { ...hintedSpan, label, look: isPlanned ? 'silent' : 'down' };
}

function operationSpan({ index, f, outcome, invokedAtUs, completedAtUs }: PageOperation): LaneSpan {
  const time = { fromUs: invokedAtUs, untilUs: completedAtUs };
  return { ...hinted(`#${index} ${f} ${outcome}`, time), label: `#${index}` };
}

/** A plain span whose tooltip has its label, its time and the non-empty remarks. */
function hinted(label: string, time: Omit<Span, 'label'>, ...remarks: string[]): LaneSpan {
  const { fromUs, untilUs } = time;
  const lines = [label, `${clockMs(fromUs)} to ${clockMs(untilUs)}`, ...remarks.filter(Boolean)];
  return { fromUs, untilUs, label, hint: lines.join('\n'), look: 'plain' };
}

/** Number of latest leader terms that are drawn. */
const TERMS_DRAWN = 3;
/** Bounds of the time window, µs; a longer term is drawn only at its end. */
const LONGEST_US = 60_000_000;
const SHORTEST_US = 1_000_000;

/**
 * A lane for each node that led or that the evidence blames, and below it one for its faults in
 * that time.
 */
export function drawScene(
  { reigns: periods }: Scene,
  { faults, headline }: Pick<RunReport, 'faults' | 'headline'>,
  atUs: number,
): TimeWindow & { readonly lanes: readonly Lane[] } {
  const blamed = headline?.evidence?.nodes ?? [];
  const shown = periods.slice(-TERMS_DRAWN);

  const nodes = [...new Set([...shown.map(({ node }) => node), ...blamed])].sort();
  const hits = faults.filter((fault) => fault.tookEffect && fault.atUs <= atUs);
  const suspects = hits.filter(({ hit }) => nodes.some((node) => hit.split(',').includes(node)));
  const begin = Math.min(...shown.map(({ fromUs }) => fromUs), ...suspects.map((f) => f.atUs));
  const fromUs = Math.max(0, atUs - LONGEST_US, Math.min(begin, atUs - SHORTEST_US));
  const lanes = nodes.flatMap((name): Lane[] => {
    const own = suspects.filter(({ hit }) => hit.split(',').includes(name));
    const led = shown.filter(({ node }) => node === name);
    const spans = led.map(({ label, ...time }): LaneSpan => {
      return { ...hinted(`${name} leads, ${label}`, time), label, look: 'leads' };
    });
    const faulty = {
      name: '',
      isNode: false,
      spans: [...own.map(faultSpan), ...separationSpans(hits, name)],
    };
    return [{ name, isNode: false, spans }, ...(faulty.spans.length === 0 ? [] : [faulty])];
  });
  return { fromUs, toUs: atUs + (atUs - fromUs) / 16, lanes };
}

/**
 * End of the timeline of a shrunk run: that of its safety phase, or a little after the failure
 * became inevitable, if that is later.
 */
export function shrunkTimelineEndUs({
  after,
  noReturn,
}: Pick<ShrunkRun, 'after' | 'noReturn'>): number {
  return Math.max(after.seconds * 1e6, (noReturn?.lostAtUs ?? 0) * 1.1);
}

/**
 * The timeline of a shrunk run, from the start of its safety phase: a lane for each target of a
 * fault, and one that shows when the failure became inevitable.
 */
export function shrunkLanes(shrunk: ShrunkRun): Lane[] {
  const faults = shrunk.contributions.flatMap(({ part }) => (typeof part === 'string' ? [] : part));
  const lanes = [...groupBy(faults, ({ target }) => target)].map(([name, own]) => {
    const spans = own.map(({ fault, atUs, untilUs }): LaneSpan => {
      const hint = `${fault} ${name} from ${span(atUs)} to ${span(untilUs)}`;
      return { fromUs: atUs, untilUs, label: fault, hint, look: 'fault' };
    });
    return { name, isNode: false, spans };
  });
  if (shrunk.noReturn === undefined) return lanes;
  const { lostAtUs } = shrunk.noReturn;
  const then = span(lostAtUs);
  const open = { fromUs: 0, untilUs: lostAtUs, label: `avoidable until ${then}` };
  const lost = {
    fromUs: lostAtUs,
    untilUs: shrunkTimelineEndUs(shrunk),
    label: 'failure inevitable',
  };
  const spans: LaneSpan[] = [
    {
      ...open,
      hint: `before ${then} other timing can avoid the failure`,
      look: 'plain',
    },
    {
      ...lost,
      hint: `from ${then} on, every timing that was tried ends in the failure`,
      look: 'down',
    },
  ];
  return [...lanes, { name: 'outcome', isNode: false, spans: spans.slice(lostAtUs > 0 ? 0 : 1) }];
}

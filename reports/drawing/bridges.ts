import type { RunReport } from '../model/run-report.ts';
import type { Sequence } from '../model/sequence.ts';
import type { ShownFault } from '../model/shown-fault.ts';
import { describeSides, joinPlan } from '../wording/plan-outcome.ts';

/** The record of a bridge names only the node in the middle, the one that is not cut off. */
export function withSides(report: Pick<RunReport, 'plan' | 'faults' | 'nodes'>): ShownFault[] {
  const isBridge = ({ fault }: { readonly fault: string }): boolean => fault === 'bridge';
  const bridges = joinPlan(report.plan.filter(isBridge), report.faults.filter(isBridge));
  const planOf = new Map(bridges.map(({ happened, planned }) => [happened, planned]));
  return report.faults.map((fault) => {
    const { side = '' } = planOf.get(fault)?.parameters ?? {};
    const named = String(side).split(',');
    const ends = report.nodes.map(({ name }) => name).filter((name) => name !== fault.hit);
    // A role such as `pd-leader` does not say which node had it.
    if (!named.every((name) => ends.includes(name))) return fault;
    const others = ends.filter((name) => !named.includes(name));
    return { ...fault, sides: named.length <= others.length ? [named, others] : [others, named] };
  });
}

/** The diagram with each bridge described by the lanes that it separates. */
export function withSidesInDiagram(sequence: Sequence, faults: readonly ShownFault[]): Sequence {
  const drawn = (side: readonly string[]): string[] =>
    side.filter((node) => sequence.lanes.some(({ name }) => name === node));
  const bridges = faults.filter(({ sides }) => sides?.every((side) => drawn(side).length > 0));
  const events = sequence.events.map((event) => {
    const bridge = bridges.find(({ atUs, hit }) => atUs === event.atUs && hit === event.lane);
    if (event.kind !== 'fault' || bridge?.sides === undefined) return event;
    const sides = [drawn(bridge.sides[0]), drawn(bridge.sides[1])] as const;
    return { ...event, text: `bridge ${describeSides({ ...bridge, sides })}`, detail: event.text };
  });
  const whole = sequence.whole && withSidesInDiagram(sequence.whole, faults);
  return { ...sequence, events, ...(whole && { whole }) };
}

import { FAULT_POINTS, isFaultPoint } from '../../cluster/shared/fault-points.ts';
import type { UncheckedFault } from '../faults/fault.ts';
import { FAULT_KINDS, type FaultKind, isFaultName, unknownFault } from '../faults/fault-kinds.ts';
import type { Topology } from '../faults/targets.ts';
import { isAimed, isTriggerEvent, THERE, TRIGGER_EVENTS } from '../faults/trigger-events.ts';
import type { FaultOfRound } from '../nemesis.ts';
import { isRandomNode } from './templates.ts';

/** Why a plan cannot be executed; `index` is the position of the fault in the plan. */
export interface PlanProblem {
  readonly index: number;
  readonly field: 'after' | 'at' | 'until' | 'fault' | 'target' | 'parameters';
  readonly message: string;
}

type Report = (field: PlanProblem['field'], message: string) => void;

/**
 * Validates a plan for a cluster and a safety phase of `lengthUs`. It reports unknown kinds,
 * targets and parameters, faults that end before they begin or begin too late, and overlapping
 * identical faults of one nemesis. Faults of different nemeses may overlap, and so may different
 * schedulers.
 */
export function planProblems(
  plan: { readonly faults: readonly UncheckedFault[] },
  topology: Topology,
  lengthUs: number,
): PlanProblem[] {
  const repeated = repeatedTooEarly(plan.faults);
  const problems: PlanProblem[] = [];
  for (const [index, planned] of plan.faults.entries()) {
    const report: Report = (field, message) => problems.push({ index, field, message });
    const { fault, target, atUs, untilUs } = planned;
    if (isFaultName(fault)) checkKind(planned, FAULT_KINDS[fault], topology, report);
    else report('fault', unknownFault(fault));
    checkWait(planned, report);
    if (untilUs <= atUs) report('until', 'expected a time later than "at"');
    if (atUs >= lengthUs) report('at', 'the fault begins after the run time is over');
    if (repeated.has(planned)) report('at', `an earlier ${fault} of ${target} is still active`);
  }
  return problems;
}

/**
 * Faults that begin while an identical fault of the same nemesis is active. Faults that wait for an
 * event are ignored, because their times are not known.
 */
export function repeatedTooEarly<Fault extends FaultOfRound & { readonly nemesis?: string }>(
  faults: readonly Fault[],
): ReadonlySet<Fault> {
  const endsUs = new Map<string, number>();
  const early = new Set<Fault>();
  const timed = faults.filter(({ after }) => after === undefined);
  for (const fault of timed.sort((a, b) => a.atUs - b.atUs)) {
    const { scheduler = '' } = fault.parameters ?? {};
    const name = `${fault.nemesis} ${fault.fault} ${fault.target} ${scheduler}`;
    const endUs = endsUs.get(name) ?? 0;
    // Schema changes queue at the DDL owner.
    if (fault.atUs < endUs && fault.fault !== 'schema_change') early.add(fault);
    endsUs.set(name, Math.max(endUs, fault.untilUs));
  }
  return early;
}

function checkWait({ after, during }: UncheckedFault, report: Report): void {
  if (after === undefined) return;
  const { fromUs = 0, untilUs = Number.POSITIVE_INFINITY } = after;
  if (during !== undefined) report('after', 'a fault waits only once: remove "after" or "during"');
  if (untilUs <= fromUs) report('after', 'until: expected a time later than "from"');
}

/** Whether the target refers to an event, and the fault applies to a node or to a region. */
function canAim({ fault, target }: UncheckedFault, names: readonly string[]): boolean {
  if (fault === 'region_operation') return target === THERE;
  return isAimed(target) && names.includes('pd-leader');
}

function checkKind(planned: UncheckedFault, kind: FaultKind, topology: Topology, report: Report) {
  const { fault, target, after, parameters } = planned;
  const names = kind.target.names(topology);
  const targets = kind.target.asOne === true ? target.split(',') : [target];
  const unknown = targets.find((name) => !names.includes(name));
  if (names.length === 0) {
    report('target', `${fault} needs ${kind.target.expected}, and this run has none`);
  } else if (unknown !== undefined && !canAim(planned, names)) {
    const noNode = isRandomNode(unknown)
      ? `no node is left for ${unknown}: ${fault} needs ${kind.target.expected}, each only once`
      : `no node "${unknown}", expected one of ${names.join(', ')}`;
    report('target', kind.target.unknown?.(unknown) ?? noNode);
  }

  if (after === undefined) {
    const message = `the target "${target}" means the node of an event: add after, such as { event: split }`;
    if (isAimed(target)) report('target', message);
  } else if (!isTriggerEvent(after.event)) {
    const known = Object.keys(TRIGGER_EVENTS).join(', ');
    report(
      'after',
      `unknown event "${after.event}", expected one of ${known}, a rare path or a fault point`,
    );
  } else if (!Number.isSafeInteger(after.nth) || after.nth < 1) {
    report('after', `nth: expected a whole number of at least 1, got ${after.nth}`);
  }

  const wrong = (message: string): void => report('parameters', message);
  for (const [name, rule] of Object.entries(kind.parameters)) {
    const value = parameters[name];
    if (value === undefined && !rule.optional) wrong(`${fault} needs ${name}, ${rule.expected}`);
    if (value !== undefined && !rule.accepts(value, topology)) {
      wrong(`${name}: expected ${rule.expected}, got ${value}`);
    }
  }
  if (fault === 'slow_disk' && !('factor' in parameters || 'latencyUs' in parameters)) {
    wrong('slow_disk needs factor, such as 50, or latencyUs, such as 20ms');
  }
  const delays = isFaultPoint(target) ? FAULT_POINTS[target].delayUs > 0 : undefined;
  if (fault === 'point' && delays !== undefined && delays !== 'delayUs' in parameters) {
    wrong(
      delays ? `${target} needs delayUs, such as 100ms` : `${target} has no delay: remove delayUs`,
    );
  }
  for (const name of Object.keys(parameters)) {
    if (!Object.hasOwn(kind.parameters, name)) {
      const meant = Object.keys(kind.parameters).find(
        (known) => known === `${name.replace(/Ms$/, '')}Us`,
      );
      const hint =
        meant === undefined ? '' : `; did you mean ${meant}? It takes a duration such as 20ms`;
      wrong(`${fault} has no parameter "${name}"${hint}`);
    }
  }
}

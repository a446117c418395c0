import { groupBy } from '../../base/group-by.ts';
import { clock, span } from '../../base/virtual-time.ts';
import type { FaultRecord, PlannedFault } from '../../nemesis/faults/fault.ts';
import { MAX_WAIT_US } from '../../nemesis/faults/fault-kinds.ts';
import type { RunReport, ViolationWindow } from '../model/run-report.ts';
import type { ShownFault } from '../model/shown-fault.ts';
import { faultInWords } from './fault-words.ts';

/**
 * A planned fault and its record. The record is missing if the run ended first; the plan entry is
 * missing for a fault injected by hand into a live cluster.
 */
export type PlanOutcome =
  | { readonly planned: PlannedFault; readonly happened?: never }
  | { readonly planned?: PlannedFault; readonly happened: FaultRecord };

/**
 * Joins the plan with the fault records, in order of time. A record matches the plan entry with the
 * same nemesis, fault and target in whose interval it began. A record without a match gets its own
 * row, so no injected fault is missing from the table.
 */
export function joinPlan(
  plan: readonly PlannedFault[],
  faults: readonly FaultRecord[],
): PlanOutcome[] {
  const left = new Set(faults);
  const candidates = groupBy(faults, identityOf);
  const rows: PlanOutcome[] = plan.map((planned) => {
    const happened = candidates
      .get(identityOf(planned))
      ?.find((record) => beganAsPlanned(record, planned) && left.has(record));
    if (happened === undefined) return { planned };
    left.delete(happened);
    return { planned, happened };
  });
  for (const happened of left) rows.push({ happened });
  return rows.sort((a, b) => faultOf(a).atUs - faultOf(b).atUs);
}

/** Intervals in which at least one fault was active, in order of time. */
export function mergedFaults(
  faults: readonly Pick<FaultRecord, 'atUs' | 'untilUs' | 'tookEffect'>[],
): { readonly fromUs: number; readonly untilUs: number }[] {
  const merged: { fromUs: number; untilUs: number }[] = [];
  const active = faults.filter(({ tookEffect }) => tookEffect);
  for (const { atUs, untilUs } of active.toSorted((a, b) => a.atUs - b.atUs)) {
    const last = merged.at(-1);
    if (last !== undefined && atUs <= last.untilUs) {
      last.untilUs = Math.max(last.untilUs, untilUs);
    } else merged.push({ fromUs: atUs, untilUs });
  }
  return merged;
}

/** The fault as it was injected, or else as it was planned. */
export function faultOf(row: PlanOutcome): FaultRecord | PlannedFault {
  return row.happened === undefined ? row.planned : row.happened;
}

/** At most `limit` rows, centred on a time. */
export function rowsAround(
  rows: readonly PlanOutcome[],
  atUs: number,
  limit: number,
): readonly PlanOutcome[] {
  const before = rows.filter((row) => faultOf(row).atUs <= atUs).length;
  const last = Math.max(0, rows.length - limit);
  const from = Math.min(last, Math.max(0, before - Math.ceil(limit / 2)));
  return rows.slice(from, from + limit);
}

/**
 * Describes in one sentence the faults that most likely caused a violation: those active between
 * `beganUs`, the start of the transaction, and `atUs`. If there are none, it names the previous
 * fault and the next one, which may have destroyed what was written.
 */
export function faultsAround(faults: readonly FaultRecord[], atUs: number, beganUs = atUs): string {
  const acted = faults.filter(({ tookEffect }) => tookEffect);
  const active = describeActive(acted.filter((one) => one.atUs <= atUs && beganUs <= one.untilUs));
  if (active !== '') return active;
  const seen = acted.filter(({ fault }) => fault !== 'point');
  const [last] = seen
    .filter((fault) => fault.untilUs < beganUs)
    .toSorted((a, b) => b.untilUs - a.untilUs);
  const [next] = seen.filter((fault) => fault.atUs > atUs).toSorted((a, b) => a.atUs - b.atUs);
  const after = next && `${faultInWords(next)}, began ${span(next.atUs - atUs)} later`;
  if (last === undefined) {
    return `No fault had been injected yet${after ? `; the first, ${after}` : ''}.`;
  }
  const ago = span(atUs - last.untilUs);
  return (
    `No fault was active; the last, ${faultInWords(last)}, had ended ${ago} earlier` +
    `${after ? `, and the next, ${after}` : ''}.`
  );
}

/** When the traced cause of a failure happened, if that was before its first violation. */
export function earlierStepOf({
  headline,
  firstViolation,
}: Pick<RunReport, 'headline' | 'firstViolation'>): number | undefined {
  if (headline?.suspect !== undefined) return undefined;
  const { stepAtUs = Number.POSITIVE_INFINITY } = headline ?? {};
  return firstViolation && stepAtUs < firstViolation.atUs ? stepAtUs : undefined;
}

/** The faults at the faulty step or, if that is not known, at the violation. */
export function faultsAtCause(
  faults: readonly FaultRecord[],
  first: ViolationWindow,
  stepAtUs: number | undefined,
): string {
  return stepAtUs === undefined
    ? faultsAround(faults, first.atUs, first.beganUs)
    : faultsAround(faults, stepAtUs);
}

/** More would point at none. The page names all of them at its cursor, and its diagram those that touched the failure. */
const POINTS_NAMED = 3;

/** A skew often affects every node, and many fault points are on together. Each is one item. */
function describeActive(active: readonly ShownFault[]): string {
  const targetsOf = (faults: readonly FaultRecord[]): string =>
    [...new Set(faults.map(({ hit }) => hit))].join(', ');
  const points = active.filter(({ fault }) => fault === 'point');
  const skews = active.filter(({ fault }) => fault === 'skew');
  const others = active.filter(({ fault }) => fault !== 'point' && fault !== 'skew');
  const items = [
    ...others,
    ...skews.slice(0, 1).map((first) => ({ ...first, hit: targetsOf(skews) })),
  ];
  const hasFewPoints = points.length > 0 && points.length <= POINTS_NAMED;
  const sentences = [
    items.length > 0 && `Active faults: ${items.map(since).join(', ')}.`,
    hasFewPoints && `Rare code paths that were forced: ${targetsOf(points)}.`,
  ];
  return sentences.filter(Boolean).join(' ');
}

function since(fault: ShownFault): string {
  const sides = describeSides(fault);
  return `${faultInWords(fault)} (${sides && `${sides}; `}since ${clock(fault.atUs)})`;
}

/** `separates tikv-1 from tidb-0, tikv-0`; empty for any fault but a bridge. */
export function describeSides({ sides }: ShownFault): string {
  return sides === undefined ? '' : `separates ${sides[0].join(', ')} from ${sides[1].join(', ')}`;
}

/**
 * For each fault of a plan, when it first acted; null if it did not.
 *
 * @param originUs the time of the run from which those of the plan, and the results, count
 */
export function actingTimes(
  plan: readonly PlannedFault[],
  faults: readonly FaultRecord[],
  originUs: number,
): (number | null)[] {
  const acted = faults.flatMap((one) =>
    one.tookEffect ? { ...one, atUs: one.atUs - originUs } : [],
  );
  const candidates = groupBy(acted, identityOf);
  return plan.map(
    (planned) =>
      candidates.get(identityOf(planned))?.find((one) => beganAsPlanned(one, planned))?.atUs ??
      null,
  );
}

function identityOf({ nemesis, fault, target, after }: FaultRecord | PlannedFault): string {
  return JSON.stringify([nemesis, fault, target, after]);
}

function beganAsPlanned({ atUs }: FaultRecord, planned: PlannedFault): boolean {
  const waitUs = planned.during === undefined ? 0 : MAX_WAIT_US[planned.during];
  return planned.after !== undefined || (atUs >= planned.atUs && atUs <= planned.untilUs + waitUs);
}

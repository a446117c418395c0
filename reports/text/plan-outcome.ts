import type { FaultRecord, PlannedFault } from '../../nemesis/fault.ts';
import { clock, span } from '../virtual-time.ts';

/**
 * The planned fault beside the one that happened. The run may not have got to it; or it happened
 * without being planned (by hand, into a live cluster).
 */
export type PlanOutcome =
  | { readonly planned: PlannedFault; readonly happened?: never }
  | { readonly planned?: PlannedFault; readonly happened: FaultRecord };

/**
 * Joins the plan with the faults that happened, in order of time. A record belongs to the plan's
 * line of the same nemesis, fault and target whose stretch of time it began in; a record that fits
 * no line stands alone, so nothing that happened can be missing from the table.
 */
export function joinPlan(
  plan: readonly PlannedFault[],
  faults: readonly FaultRecord[],
): PlanOutcome[] {
  const left = new Set(faults);
  const rows: PlanOutcome[] = plan.map((planned) => {
    for (const happened of left) {
      if (!belongs(happened, planned)) continue;
      left.delete(happened);
      return { planned, happened };
    }
    return { planned };
  });
  for (const happened of left) rows.push({ happened });
  return rows.sort((a, b) => faultOf(a).atUs - faultOf(b).atUs);
}

/** Faults in force at a moment: `kill tikv-1`. */
export function faultsAt(faults: readonly FaultRecord[], atUs: number): string[] {
  return faults
    .filter((fault) => fault.tookEffect && fault.atUs <= atUs && fault.untilUs >= atUs)
    .map(({ fault, hit }) => `${fault} ${hit}`);
}

/** Stretches in which at least one fault was in force, in order of time. */
export function mergedFaults(
  faults: readonly Pick<FaultRecord, 'atUs' | 'untilUs' | 'tookEffect'>[],
): { readonly fromUs: number; readonly untilUs: number }[] {
  const merged: { fromUs: number; untilUs: number }[] = [];
  const inForce = faults.filter(({ tookEffect }) => tookEffect);
  for (const { atUs, untilUs } of inForce.toSorted((a, b) => a.atUs - b.atUs)) {
    const last = merged.at(-1);
    if (last !== undefined && atUs <= last.untilUs) {
      last.untilUs = Math.max(last.untilUs, untilUs);
    } else merged.push({ fromUs: atUs, untilUs });
  }
  return merged;
}

/** The fault as it happened, else as it was planned. */
export function faultOf(row: PlanOutcome): FaultRecord | PlannedFault {
  return row.happened === undefined ? row.planned : row.happened;
}

/** At most `limit` rows in order of time: those around a moment, half of them before it. */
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
 * The faults at a moment, as one sentence: those in force, if only at some time since `beganUs`,
 * when the transaction began; else the last one before, and the next, which may have destroyed what
 * was written. They are a reader's first suspects.
 */
export function faultsAround(faults: readonly FaultRecord[], atUs: number, beganUs = atUs): string {
  const seen = faults.filter(({ tookEffect }) => tookEffect);
  const inForce = seen.filter((fault) => fault.atUs <= atUs && beganUs <= fault.untilUs);
  if (inForce.length > 0) return `In force then: ${inForce.map(since).join(', ')}.`;
  const [last] = seen
    .filter((fault) => fault.untilUs < beganUs)
    .toSorted((a, b) => b.untilUs - a.untilUs);
  const [next] = seen.filter((fault) => fault.atUs > atUs).toSorted((a, b) => a.atUs - b.atUs);
  const after = next && `${next.fault} ${next.hit}, began ${span(next.atUs - atUs)} later`;
  if (last === undefined) {
    return `No fault had been injected by then${after ? `; the first, ${after}` : ''}.`;
  }
  const ago = span(atUs - last.untilUs);
  return (
    `No fault was in force; the last, ${last.fault} ${last.hit}, had ended ${ago} before` +
    `${after ? `, and the next, ${after}` : ''}.`
  );
}

function since(fault: FaultRecord): string {
  return `${fault.fault} ${fault.hit} (since ${clock(fault.atUs)})`;
}

function belongs(record: FaultRecord, planned: PlannedFault): boolean {
  return (
    record.nemesis === planned.nemesis &&
    record.fault === planned.fault &&
    record.target === planned.target &&
    (planned.after === undefined
      ? record.atUs >= planned.atUs && record.atUs <= planned.untilUs
      : JSON.stringify(record.after) === JSON.stringify(planned.after))
  );
}

/** A plan from the simulation runs on the same topology of real servers, as far as it can. */
import { counted } from '../../../base/counted.ts';
import { groupBy } from '../../../base/group-by.ts';
import { CLIENT_POINTS } from '../../../nemesis/faults/client-failpoints.ts';
import type { PlannedFault } from '../../../nemesis/faults/fault.ts';
import type { FaultPlan } from '../../../nemesis/plan/plan.ts';

export interface CarriedPlan {
  readonly plan: FaultPlan;
  /** The faults that have not carried over, and those that differ: one line for each reason. */
  readonly omissions: readonly string[];
  readonly approximations: readonly string[];
}

/** A plan of which nothing would be left stays whole, so that it is refused. */
export function carryOver(
  given: FaultPlan,
  problemWith: (fault: PlannedFault) => string | undefined,
): CarriedPlan {
  const kept = given.faults.filter((fault) => problemWith(fault) === undefined);
  if (kept.length === 0) return { plan: given, omissions: [], approximations: [] };
  return {
    plan: { faults: kept.map(withoutSpill) },
    omissions: described(given.faults, problemWith, 'omits'),
    approximations: described(kept, differenceOf, 'approximates'),
  };
}

function described(
  faults: readonly PlannedFault[],
  reasonOf: (fault: PlannedFault) => string | undefined,
  verb: string,
): string[] {
  return [...groupBy(faults, (fault) => reasonOf(fault) ?? '')].flatMap(([reason, same]) => {
    const names = [...new Set(same.map(nameOf))].sort().join(', ');
    return reason
      ? `the run ${verb} ${counted(same.length, 'fault')} of the plan: ${reason} (${names})`
      : [];
  });
}

function differenceOf({ fault, target, during }: PlannedFault): string | undefined {
  if (during === 'spill') return 'no fault can wait for a spill';
  if (fault === 'strobe') return 'a clock jumps at most once a second';
  return CLIENT_POINTS.get(target)?.difference;
}

function nameOf({ fault, target, after }: PlannedFault): string {
  return after?.event ?? (fault === 'point' ? target : fault);
}

function withoutSpill(planned: PlannedFault): PlannedFault {
  const { during, ...untimed } = planned;
  return during === 'spill' ? untimed : planned;
}

/** The operators that PD must end, and the regions that it must repair. */

import { counted } from '../../base/counted.ts';
import { SECOND_US } from '../../base/time-units.ts';
import type { PdSnapshot, ReportedRegion } from '../../cluster/inspect/pd-snapshot.ts';
import { say } from '../../rules/message.ts';
import {
  type HealingState,
  OPERATORS_US,
  type PendingViolation,
  START_US,
} from './pending-violation.ts';

/** PD checks an operator about every 5 s. */
const TIMEOUT_GRACE_US = 60 * SECOND_US;

/** After PD has prepared, a hibernating leader may take 5 min more to contact its peers. */
const REPAIR_US = START_US + 330 * SECOND_US;

/** The longest that a rule of healing waits: for a region on which PD keeps working in vain. */
export const LONGEST_REPAIR_US: number = OPERATORS_US + REPAIR_US;

export function assessOperators({ operators }: PdSnapshot): HealingState {
  const pending = operators.flatMap(
    ({ identity, description, region, timeoutUs }): PendingViolation | [] => {
      if (timeoutUs === undefined) return [];
      return {
        identity,
        boundUs: timeoutUs + TIMEOUT_GRACE_US,
        excusedUs: 0,
        message: say`PD has kept the operator ${description} of region ${region}`,
        evidence: { kind: 'symptom', expected: 'the operator finishes or times out', region },
      };
    },
  );
  return { pending, examined: pending.length, skipped: operators.length - pending.length };
}

export function assessReplicas(snapshot: PdSnapshot): HealingState {
  const { regions, operators } = snapshot;
  const pending = regions.flatMap((region): PendingViolation | [] => {
    const { id } = region;
    const flaw = flawOf(region, snapshot);
    if (flaw === undefined) return [];
    return {
      identity: id,
      boundUs: REPAIR_US,
      excusedUs: operators.some((operator) => operator.region === id) ? OPERATORS_US : 0,
      message: say`in PD's view, region ${id} has had ${flaw}`,
      evidence: { kind: 'symptom', expected: 'the region has its replicas again', region: id },
    };
  });
  return { pending, examined: regions.length, skipped: 0 };
}

/** A down peer counts only through its store, because a hibernating leader hears from no peer. */
export function flawOf(
  { leader, voters, changing, pending }: ReportedRegion,
  { stores, maxReplicas }: PdSnapshot,
): string | undefined {
  if (leader === undefined) return 'no leader';
  for (const id of [...voters, ...changing]) {
    const { name = `store ${id}`, state = 'removed' } = stores.find((one) => one.id === id) ?? {};
    if (state !== 'up') return `a peer on ${name} (${state})`;
    if (pending.includes(id)) return `a pending peer on ${name}`;
    if (changing.includes(id)) return `an unfinished membership change on ${name}`;
  }
  const wanted = Math.min(maxReplicas, stores.length);
  if (voters.length === wanted) return undefined;
  return `${counted(voters.length, 'voter')} instead of ${wanted}`;
}

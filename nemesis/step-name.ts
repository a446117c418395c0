/**
 * Each fault that a user has written into a plan must act. A nemesis generates many faults on the
 * chance that some act, so a printed or shrunk plan does not promise each of those.
 */
import { formatDuration } from '../base/virtual-time.ts';
import { PERIODIC_KILLS } from './application.ts';
import type { PlannedFault } from './faults/fault.ts';
import { findNemesis } from './index.ts';

const PREFIX = "the plan's ";

/**
 * Such as "the plan's kill of tikv-0 after split". The repetitions of a fault share it. Undefined
 * for a fault of a built-in nemesis.
 */
export function stepNameOf(planned: PlannedFault): string | undefined {
  const { nemesis, fault, target, parameters, after } = planned;
  if (findNemesis(nemesis) !== undefined || nemesis === PERIODIC_KILLS) return undefined;
  const { scheduler, operation, change } = parameters;
  const action = scheduler ?? operation ?? change ?? `${fault} of ${target}`;
  if (after === undefined) return PREFIX + action;
  const nth = after.nth > 1 ? ` ${after.nth}` : '';
  const from = after.fromUs === undefined ? '' : ` from ${formatDuration(after.fromUs)}`;
  return `${PREFIX}${action} after ${after.event}${nth}${from}`;
}

export function isStepName(name: string): boolean {
  return name.startsWith(PREFIX);
}

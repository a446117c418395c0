import { UsageError } from '../../base/usage-error.ts';
import { whyNoScheduler } from '../../cluster/pd/schedulers/index.ts';
import { SIMULATED_CHANGES } from '../../nemesis/faults/fault-kinds.ts';
import type { FaultPlan } from '../../nemesis/plan/plan.ts';

/** Throws a `UsageError` if a plan has a scheduler or a schema change that is not simulated. */
export function rejectUnsimulated({ faults, repeated = [] }: FaultPlan): void {
  for (const { parameters } of [...faults, ...repeated]) {
    const { scheduler, change } = parameters;
    const problem = scheduler === undefined ? undefined : whyNoScheduler(String(scheduler));
    if (problem !== undefined)
      throw new UsageError(`--plan: ${problem}: use one of those, or add --target=local`);
    if (change !== undefined && !SIMULATED_CHANGES.includes(String(change))) {
      throw new UsageError(
        `--plan: ${change} needs real servers: add --target=local, or use ${SIMULATED_CHANGES.join(' or ')}`,
      );
    }
  }
}

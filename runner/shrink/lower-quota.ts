import { SECOND_US } from '../../base/time-units.ts';
import type { Reduction } from './failing-run.ts';
import { isLate } from './timeline.ts';

/** Long enough for a few verifications of the default ledger. */
const RUN_US = 30 * SECOND_US;
/** The quota is divided by these, the mildest change first. */
const DIVISORS = [2, 4, 16];

/**
 * A statement often exceeds its quota only after its table has grown for hours, so no part of those
 * hours can be removed. A lower quota has the same effect at once.
 */
export const lowerQuota: Reduction = async (run, firstFailing) => {
  const { options, quotaBytes } = run;
  if (quotaBytes === undefined || !isLate(run)) return run;
  const candidates = DIVISORS.map((divisor) => ({
    ...options,
    runTimeUs: RUN_US,
    plan: { faults: [] },
    memory: { ...options.memory, memQuotaBytes: Math.ceil(quotaBytes / divisor) },
  }));
  return (await firstFailing(candidates)) ?? run;
};

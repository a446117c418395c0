/** The waits of the liveness phase, before and after the final reads. */

import { SECOND_US } from '../../base/time-units.ts';
import type { LivenessClock } from '../../cases/shared/client/liveness-clock.ts';
import type { Injector } from '../../nemesis/inject/inject.ts';
import { MAX_SUPERVISION_US } from '../settings/final-waits.ts';
import type { PhasesInput } from './input-and-result.ts';
import type { ProgressProbe } from './progress-probe.ts';
import type { TargetPhases } from './target-phases.ts';

/** A round of `long_waits` can put the TSO hours ahead, and a user's own skew years. */
const MAX_TSO_WAIT_US = 12 * 3600 * SECOND_US;

/** The liveness bound starts once every fault has ended, and some take time to heal. */
export async function untilHealed(
  { cluster, target }: PhasesInput,
  injector: Injector,
  liveness: LivenessClock,
): Promise<void> {
  // A schema change is a fault that is still running, and it too may wait for a lock.
  liveness.restartAt(cluster.nowUs() + tsoWaitUs(target));
  while (injector.running > 0) await cluster.sleep(SECOND_US);
  if (tsoWaitUs(target) > 0) await cluster.sleep(tsoWaitUs(target));
}

/**
 * Each new PD leader skips a window of 3 s, so many elections put the TSO ahead of the clock.
 * No lock expires until the clock has caught up, which is not a failure to recover.
 */
export function tsoWaitUs(target: TargetPhases): number {
  const leadUs = target.tsoLeadUs();
  return leadUs <= MAX_TSO_WAIT_US ? leadUs : 0;
}

/** The case may have given up on a statement that has not reached its time limits yet. */
export async function untilHangsAreDecided(
  { cluster, reports }: PhasesInput,
  probe: ProgressProbe | undefined,
): Promise<void> {
  const untilUs = cluster.nowUs() + MAX_SUPERVISION_US;
  while ((reports?.running || probe?.running) && cluster.nowUs() < untilUs)
    await cluster.sleep(SECOND_US);
}

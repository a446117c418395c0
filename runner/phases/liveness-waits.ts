/** The waits of the liveness phase, before and after the final reads. */
import { SECOND_US } from '../../base/time-units.ts';
import type { Injector } from '../../nemesis/inject/inject.ts';
import type { PhasesInput } from './input-and-result.ts';
import type { ProgressProbe } from './progress-probe.ts';

/** Longer than any RPC timeout. */
export const WIND_DOWN_US = 120 * SECOND_US;
/** The liveness bound covers a TSO that is this far ahead of the clock. */
const COVERED_TSO_LEAD_US = 30 * SECOND_US;
/** Longer than the time limit of a statement and that of its KILL. */
const MAX_SUPERVISION_US = 240 * SECOND_US;
const MAX_TSO_WAIT_US = 1800 * SECOND_US;

/** The liveness bound starts once every fault has ended, and some take time to heal. */
export async function untilHealed({ cluster }: PhasesInput, injector: Injector): Promise<void> {
  while (injector.running > 0) await cluster.sleep(SECOND_US);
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

/**
 * Each new PD leader skips a window of 3 s, so many elections put the TSO ahead of the clock. No
 * lock expires until the clock has caught up, and that must not count as a failure to recover.
 */
export async function untilTsoAdvances(input: PhasesInput): Promise<void> {
  if (isTsoAhead(input)) await input.cluster.sleep(Math.min(tsoLeadUs(input), MAX_TSO_WAIT_US));
}

export function isTsoAhead(input: PhasesInput): boolean {
  return tsoLeadUs(input) > COVERED_TSO_LEAD_US;
}

function tsoLeadUs({ cluster, inspection }: PhasesInput): number {
  return (inspection?.truth.timestampUs() ?? 0) - cluster.nowUs();
}

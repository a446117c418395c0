/** The waits of the liveness phase, before and after the final reads. */
import { SECOND_US } from '../../base/time-units.ts';
import type { Injector } from '../../nemesis/inject/inject.ts';
import type { PhasesInput } from './input-and-result.ts';
import type { ProgressProbe } from './progress-probe.ts';

/** Longer than the time limit of a statement and that of its KILL. */
const MAX_SUPERVISION_US = 240 * SECOND_US;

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

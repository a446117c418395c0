import { counted } from '../../../base/counted.ts';
import type { PlannedFault } from '../../../nemesis/faults/fault.ts';
import { FAULT_KINDS } from '../../../nemesis/faults/fault-kinds.ts';
import type { FaultPlan } from '../../../nemesis/plan/plan.ts';
import type { KeepUpLimit } from '../process/cluster-file.ts';
import { type Diagnosis, warning } from './diagnosis.ts';

const REMEDY = 'lower keep-up in the servers file';

/** Why a value of `keep-up` would prevent every fault; undefined if it would not. */
export function keepUpProblem(keepUp: number, servers: number): string | undefined {
  if (keepUp < servers) return undefined;
  return `${keepUp} of ${servers} servers must stay up, so no fault can be injected: use at most ${servers - 1}`;
}

/** Why a server may not be affected now; undefined if it may. */
export function keepUpRefusal(
  limits: readonly KeepUpLimit[],
  target: string,
  isUp: (server: string) => boolean,
): string | undefined {
  const isReached = limits.some(
    ({ servers, least }) =>
      least > 0 && servers.includes(target) && servers.filter(isUp).length <= least,
  );
  return isReached ? `keep-up allows no further server to be affected: ${REMEDY}` : undefined;
}

/** Warns of the faults of a plan that begin while as many servers are down as the limits allow. */
export function inspectKeepUp(limits: readonly KeepUpLimit[], { faults }: FaultPlan): Diagnosis[] {
  const downUntilUs = new Map<string, number>();
  const refused: PlannedFault[] = [];
  for (const planned of faults) {
    const { fault, target, atUs, untilUs } = planned;
    const isUp = (server: string): boolean => (downUntilUs.get(server) ?? 0) <= atUs;
    if (keepUpRefusal(limits, target, isUp) !== undefined) refused.push(planned);
    else if (FAULT_KINDS[fault].impact === 'down') downUntilUs.set(target, untilUs);
  }
  if (refused.length === 0) return [];
  const nemeses = [...new Set(refused.map(({ nemesis }) => nemesis))].join(', ');
  const share = `${refused.length} of ${counted(faults.length, 'fault')}`;
  return [warning('keep-up', `it will delay or drop ${share} (${nemeses}): ${REMEDY}`)];
}

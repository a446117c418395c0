/** A Workflow cannot react to a restart, so the faults are arranged around the kills in advance. */
import { groupBy } from '../../../base/group-by.ts';
import { SECOND_US } from '../../../base/time-units.ts';
import type { PlannedFault } from '../../../nemesis/faults/fault.ts';
import { livesInProcess } from '../start/kubernetes/experiment.ts';
import type { OperatedCluster } from '../start/kubernetes/operators.ts';

/** Time for a pod to run its own image again after a kill. */
const RECOVERY_US = 10 * SECOND_US;

/** The faults as a Workflow has to inject them, in the order of their start. */
export function aroundKills(
  faults: readonly PlannedFault[],
  cluster: OperatedCluster,
): PlannedFault[] {
  const merged = mergeAdjacentKills(faults.toSorted(byStart));
  // Operator v2 restarts a killed server at once.
  const backAtUs = (kill: PlannedFault): number =>
    (cluster.operator === 'v1' ? kill.untilUs : kill.atUs) + RECOVERY_US;
  const kills = merged.filter(({ fault }) => fault === 'kill');
  const killsOf = groupBy(kills, ({ target }) => target);
  const parts = merged.flatMap((fault) => {
    if (!livesInProcess(fault.fault)) return fault;
    const coming = killsOf.get(fault.target) ?? [];
    while (coming[0] !== undefined && backAtUs(coming[0]) <= fault.atUs) coming.shift();
    return betweenKills(fault, coming, backAtUs);
  });
  return parts.sort(byStart);
}

function byStart(a: PlannedFault, b: PlannedFault): number {
  return a.atUs - b.atUs;
}

/**
 * Merges kills of one pod that overlap or nearly do. The second kill would mistake the pause image
 * of the first for the pod's own image, and leave it in place.
 */
function mergeAdjacentKills(faults: readonly PlannedFault[]): PlannedFault[] {
  const merged: PlannedFault[] = [];
  const lastKills = new Map<string, number>();
  for (const fault of faults) {
    const index = fault.fault === 'kill' ? lastKills.get(fault.target) : undefined;
    const previous = merged[index ?? -1];
    if (previous !== undefined && fault.atUs < previous.untilUs + RECOVERY_US) {
      const untilUs = Math.max(previous.untilUs, fault.untilUs);
      merged[index as number] = { ...previous, untilUs };
    } else {
      if (fault.fault === 'kill') lastKills.set(fault.target, merged.length);
      merged.push(fault);
    }
  }
  return merged;
}

/** Splits a fault that ends with its process, so that each process gets its own experiment. */
function betweenKills(
  fault: PlannedFault,
  kills: readonly PlannedFault[],
  backAtUs: (kill: PlannedFault) => number,
): PlannedFault[] {
  const parts: PlannedFault[] = [];
  let { atUs } = fault;
  for (const kill of kills) {
    if (kill.atUs >= fault.untilUs) break;
    if (kill.atUs > atUs) parts.push({ ...fault, atUs, untilUs: kill.atUs });
    atUs = backAtUs(kill);
  }
  return atUs < fault.untilUs ? [...parts, { ...fault, atUs }] : parts;
}

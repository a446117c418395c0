import type { PlannedFault } from '../../nemesis/faults/fault.ts';
import type { Target, TargetKind } from '../../nemesis/faults/targets.ts';
import { KILLS } from './fault-table.ts';

interface ActiveFault extends Pick<PlannedFault, 'fault' | 'parameters'> {
  readonly targets: readonly { readonly kind: TargetKind; readonly name?: string }[];
}

/** Whether the faults only take out a minority of each region's replicas, and of PD's members. */
export function leavesQuorum(
  faults: readonly ActiveFault[],
  cluster: { nodes(): readonly Target[]; readonly replicas?: number | undefined },
): boolean {
  const { replicas } = cluster;
  if (replicas === undefined || faults.length === 0 || !faults.every(isolates)) return false;
  const targets = faults.flatMap((fault) => fault.targets);
  const down = (wanted: TargetKind): number =>
    new Set(targets.filter(({ kind }) => kind === wanted).map(({ name }) => name)).size;
  const members = cluster.nodes().filter(({ kind }) => kind === 'pd').length;
  const isMinority = (count: number, of: number): boolean => count === 0 || 2 * count < of;
  return (
    down('tidb') + down('server') === 0 &&
    isMinority(down('tikv'), replicas) &&
    isMinority(down('pd'), members)
  );
}

/** A node that is only slow, or that some still reach, can stay the leader and block the others. */
function isolates({ fault, parameters: { direction = 'both', from } }: ActiveFault): boolean {
  if (fault === 'partition') return direction === 'both' && from === undefined;
  return [...KILLS, 'pause', 'clog'].includes(fault);
}

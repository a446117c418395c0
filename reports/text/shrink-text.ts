import type { RunSize, ShrinkReport } from '../model/shrink-report.ts';
import { span } from '../virtual-time.ts';
import { counted } from '../wording.ts';

/** `2 faults, 3 clients, 8 nodes, 31 operations in 1.4 s`. */
export function formatRunSize({ faults, clients, nodes, operations, seconds }: RunSize): string {
  return [
    counted(faults, 'fault'),
    counted(clients, 'client'),
    counted(nodes, 'node'),
    `${counted(operations, 'operation')} in ${span(seconds * 1e6)}`,
  ].join(', ');
}

/** When the failure of a shrunk run became inevitable, as one sentence; none if that is unknown. */
export function describeNoReturn({
  after: { seconds },
  noReturn,
}: Pick<ShrinkReport, 'after' | 'noReturn'>): string[] {
  if (noReturn === undefined) return [];
  const { lostAtUs, openAtUs, branches, failed } = noReturn;
  const all = `all ${branches} re-randomized runs fail`;
  if (openAtUs === undefined) return [`The failure is inevitable from the start: ${all}.`];
  const phase = lostAtUs > seconds * 1e6 ? ' (in the liveness phase)' : '';
  const earlier = openAtUs === 0 ? 'the start' : span(openAtUs);
  return [`From ${span(lostAtUs)}${phase}, ${all}; from ${earlier}, ${failed} of ${branches}.`];
}

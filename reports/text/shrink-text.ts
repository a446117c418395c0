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

/** From when on a shrunk run was sure to fail, in a sentence; none if it was not looked for. */
export function describeNoReturn({
  after: { seconds },
  noReturn,
}: Pick<ShrinkReport, 'after' | 'noReturn'>): string[] {
  if (noReturn === undefined) return [];
  const { lostAtUs, openAtUs, branches, failed } = noReturn;
  const runs = `${branches} runs with other random choices`;
  if (openAtUs === undefined) return [`The failure was sure from the start: ${runs} failed, too.`];
  const phase = lostAtUs > seconds * 1e6 ? ', in the liveness phase' : '';
  const after = openAtUs === 0 ? 'from the start' : `after ${span(openAtUs)}`;
  const passed = `${branches - failed} of ${runs} ${after} passed`;
  return [`The failure was sure from ${span(lostAtUs)} on${phase}; ${passed}.`];
}

/** Describes the faults that a Workflow lacks, in a few lines however long the plan is. */
import { count, counted } from '../../../base/counted.ts';
import { groupBy } from '../../../base/group-by.ts';
import type { PlannedFault } from '../../../nemesis/faults/fault.ts';
import { isSupportedBy } from '../fault/fault-support.ts';

export interface OmittedFault extends PlannedFault {
  /** Why Chaos Mesh cannot inject it, and the remedy. */
  readonly reason: string;
}

/** One line for each reason. */
export function reasonsFor(omitted: readonly OmittedFault[]): string[] {
  return [...groupBy(omitted, ({ reason }) => reason)].map(([reason, faults]) => {
    const [first, ...others] = new Set(faults.map(({ fault, target }) => `${fault} ${target}`));
    const more = others.length > 0 ? ` and ${count(others.length)} more` : '';
    return `Chaos Mesh does not support ${first}${more}: ${reason}`;
  });
}

/** For faults that the user did not choose, and so needs no remedy for. */
export function summaryOf(omitted: readonly OmittedFault[], planned: number): string {
  const kinds = [...groupBy(omitted, kindOf)]
    .sort(([, a], [, b]) => b.length - a.length)
    .map(([kind, faults]) => `${kind} (${count(faults.length)})`);
  const share = `${count(omitted.length)} of ${counted(planned, 'fault')}`;
  return `skipped ${share}, which Chaos Mesh cannot express: ${kinds.join(', ')}`;
}

function kindOf({ fault, after }: PlannedFault): string {
  if (!isSupportedBy('chaosMesh', fault)) return fault === 'point' ? 'fault points' : fault;
  return after === undefined ? 'faults on a role' : 'faults after an event';
}

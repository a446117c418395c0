import { counted } from '../../base/counted.ts';
import { span } from '../../base/virtual-time.ts';
import type { RunSize, ShrinkReport } from '../model/shrink-report.ts';
import { bytes } from '../wording/wording.ts';

/** `2 planned faults, 3 clients, 8 nodes, 31 operations in 1.4 s`. */
export function formatRunSize({ faults, clients, nodes, operations, seconds }: RunSize): string {
  return [
    // A result counts only those that took effect.
    counted(faults, faults === 0 ? 'fault' : 'planned fault'),
    counted(clients, 'client'),
    counted(nodes, 'node'),
    `${counted(operations, 'operation')} in ${span(seconds * 1e6)}`,
  ].join(', ');
}

/** The size of a shrunk run, and why it may not be the smallest. */
export function formatShrunkSize({
  after,
  ending = 'complete',
}: Pick<ShrinkReport, 'after'> & Partial<Pick<ShrinkReport, 'ending'>>): string {
  const why = {
    complete: '',
    time: ' (shrinking ran out of time)',
    stopped: ' (shrinking was interrupted)',
  };
  return formatRunSize(after) + why[ending];
}

/** When the failure of a shrunk run became inevitable; nothing if that is unknown. */
export function describeNoReturn({
  after: { seconds },
  noReturn,
}: Pick<ShrinkReport, 'after' | 'noReturn'>): string[] {
  if (noReturn === undefined) return [];
  const { lostAtUs, openAtUs, branches } = noReturn;
  if (openAtUs === undefined)
    return [`The failure recurred in all ${branches} runs with other timing.`];
  const when = lostAtUs > seconds * 1e6 ? ', while the last operations end' : '';
  const [from, until] = [span(openAtUs), span(lostAtUs)];
  const later = from === until ? `at ${until}` : `between ${from} and ${until}`;
  const place = openAtUs === 0 ? `in the first ${until}` : later;
  return [`The failure is a race, which probably happens ${place}${when}.`];
}

/** Sentences on a shrunk run: a lowered quota, and when its failure became inevitable. */
export function explainShrunk(
  shrunk: Pick<ShrinkReport, 'after' | 'noReturn' | 'quota'>,
): string[] {
  const { quota } = shrunk;
  const lowered =
    quota &&
    `The memory quota was lowered from ${bytes(quota.before)} to ${bytes(quota.after)}, ` +
      'so that the table need not grow into it.';
  return [...(lowered === undefined ? [] : [lowered]), ...describeNoReturn(shrunk)];
}

import { groupBy } from '../base/group-by.ts';
import type { FaultRecord } from '../nemesis/fault.ts';

/** Up to this many simultaneous fault points are shown one by one, as in a shrunk run. */
const SHOWN_APART = 3;

/**
 * Replaces many fault points of one interval by a single record, which names them. Otherwise
 * they would crowd the other faults out of a diagram or a sentence.
 */
export function groupPoints(faults: readonly FaultRecord[]): FaultRecord[] {
  const keyOf = ({ atUs, untilUs, tookEffect }: FaultRecord): string =>
    `${atUs} ${untilUs} ${tookEffect}`;
  const groups = groupBy(faults, (record) => (record.fault === 'point' ? keyOf(record) : ''));
  return faults.flatMap((record) => {
    const group = record.fault === 'point' ? groups.get(keyOf(record)) : [];
    if (group === undefined || group.length <= SHOWN_APART) return record;
    if (record !== group[0]) return [];
    const note = group.map(({ hit, effect }) => `${hit} ${effect}`).join('\n');
    return {
      ...record,
      fault: 'points',
      hit: group.map(({ hit }) => hit).join(', '),
      effect: '',
      note,
    };
  });
}

import { counted } from '../../base/counted.ts';
import { clock } from '../../base/virtual-time.ts';
import type { FaultRecord } from '../../nemesis/faults/fault.ts';
import { stopsServer } from '../causes/fault-table.ts';

/**
 * Names the fault after which a collapse began: the first since the clients were last served well,
 * or else the last before that.
 */
export function faultBefore(
  faults: readonly FaultRecord[],
  servedUntilUs: number,
  collapseUs: number,
): string {
  const earlier = faults
    .filter(({ tookEffect, atUs }) => tookEffect && atUs <= collapseUs)
    .sort((a, b) => a.atUs - b.atUs);
  const recent = earlier.filter(({ untilUs }) => untilUs >= servedUntilUs);
  const ofServers = recent.filter(({ fault }) => stopsServer(fault));
  const [first = earlier.at(-1), ...later] = ofServers.length > 0 ? ofServers : recent;
  if (first === undefined) return 'faults that showed no effect';
  const more = later.length > 0 ? ` and ${counted(later.length, 'later fault')}` : '';
  return `${first.fault} ${first.hit} at ${clock(first.atUs)}${more}`;
}

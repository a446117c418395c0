/** The downtime of a fault is the longest that a client waited after its injection. */

import { groupBy } from '../../base/group-by.ts';
import { SECOND_US } from '../../base/time-units.ts';
import type { FaultRecord } from '../../nemesis/faults/fault.ts';
import type { Target } from '../../nemesis/faults/targets.ts';
import { stopsServer } from '../causes/fault-table.ts';
import { kindOfFault } from './downtime-words.ts';
import { countDowntime, type DowntimeCounts, downtimeIn } from './merged-downtime.ts';
import type { Downtime } from './summary.ts';
import type { Waits } from './waits.ts';

/** A wait during a fault on a server is not blamed on a skew or a scheduler beside it. */
export function downtimeOf(
  faults: readonly FaultRecord[],
  nodes: readonly Target[],
  waits: Waits,
): Downtime[] {
  const serverFaultsByWait = groupBy(
    faults
      .filter(({ fault }) => stopsServer(fault))
      .flatMap(({ atUs, untilUs }) => waits.overlapping(atUs, untilUs)),
    ({ untilUs }) => String(untilUs),
  );
  const countsOf = (record: FaultRecord): DowntimeCounts => {
    let longest = { us: 0, serverFaults: 0 };
    for (const { fromUs, untilUs } of waits.overlapping(record.atUs, record.untilUs)) {
      const us = untilUs - Math.max(fromUs, record.atUs);
      const serverFaults = serverFaultsByWait.get(String(untilUs))?.length ?? 0;
      const isOwn = serverFaults === 0 || stopsServer(record.fault);
      if (isOwn && us > longest.us) longest = { us, serverFaults };
    }
    return {
      fault: kindOfFault(record, nodes),
      overlapped: longest.serverFaults > 1 ? 1 : 0,
      histogram: { [Math.round((10 * longest.us) / SECOND_US)]: 1 },
    };
  };
  return downtimeIn(countDowntime(faults.map(countsOf)));
}

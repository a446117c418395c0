/** The downtime of a fault is the longest that a client waited after its injection. */
import { groupBy } from '../../base/group-by.ts';
import { SECOND_US } from '../../base/time-units.ts';
import type { FaultRecord } from '../../nemesis/fault.ts';
import type { Target } from '../../nemesis/targets.ts';
import { stopsServer } from '../causes/fault-table.ts';
import type { Downtime } from './summary.ts';
import type { Waits } from './waits.ts';

type Counts = Pick<Downtime, 'fault' | 'overlapped' | 'histogram'>;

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
  const countsOf = (record: FaultRecord): Counts => {
    let longest = { us: 0, serverFaults: 0 };
    for (const { fromUs, untilUs } of waits.overlapping(record.atUs, record.untilUs)) {
      const us = untilUs - Math.max(fromUs, record.atUs);
      const serverFaults = serverFaultsByWait.get(String(untilUs))?.length ?? 0;
      const isOwn = serverFaults === 0 || stopsServer(record.fault);
      if (isOwn && us > longest.us) longest = { us, serverFaults };
    }
    return {
      fault: kindOf(record, nodes),
      overlapped: longest.serverFaults > 1 ? 1 : 0,
      histogram: { [Math.round((10 * longest.us) / SECOND_US)]: 1 },
    };
  };
  return mergedDowntime(faults.map(countsOf));
}

function kindOf({ fault, hit }: FaultRecord, nodes: readonly Target[]): string {
  const hitNodes = nodes.filter(({ name }) => hit.split(',').includes(name));
  const [component, ...others] = new Set(hitNodes.map(({ kind }) => kind));
  return component === undefined || others.length > 0 ? fault : `${fault} ${component}`;
}

/** One row for each kind of fault, the worst first. */
export function mergedDowntime(rows: readonly Counts[]): Downtime[] {
  return [...groupBy(rows, ({ fault }) => fault)]
    .map(([fault, same]) => rowOf(fault, same))
    .sort((a, b) => b.worstSeconds - a.worstSeconds);
}

function rowOf(fault: string, parts: readonly Counts[]): Downtime {
  const histogram: Record<string, number> = {};
  for (const [tenths, faults] of parts.flatMap((part) => Object.entries(part.histogram)))
    histogram[tenths] = (histogram[tenths] ?? 0) + faults;
  // Integer keys are listed in ascending order.
  const seconds = Object.entries(histogram).flatMap(([tenths, faults]) =>
    new Array<number>(faults).fill(Number(tenths) / 10),
  );
  return {
    fault,
    count: seconds.length,
    overlapped: parts.reduce((sum, { overlapped }) => sum + overlapped, 0),
    typicalSeconds: seconds[Math.floor(seconds.length / 2)] ?? 0,
    worstSeconds: seconds.at(-1) ?? 0,
    histogram,
  };
}

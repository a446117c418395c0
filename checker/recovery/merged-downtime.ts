import { groupBy } from '../../base/group-by.ts';
import type { Downtime } from './summary.ts';

export type DowntimeCounts = Pick<Downtime, 'fault' | 'overlapped' | 'histogram'>;

/** One row for each kind of fault, the worst first. */
export function mergedDowntime(rows: readonly DowntimeCounts[]): Downtime[] {
  return [...groupBy(rows, ({ fault }) => fault)]
    .map(([fault, same]) => rowOf(fault, same))
    .sort((a, b) => b.worstSeconds - a.worstSeconds);
}

function rowOf(fault: string, parts: readonly DowntimeCounts[]): Downtime {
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

import { addCounters } from '../counters.ts';
import type { Downtime } from './summary.ts';

export type DowntimeCounts = Pick<Downtime, 'fault' | 'overlapped' | 'histogram'>;

/** By kind of fault. */
export type DowntimeCounters = Readonly<
  Record<string, { readonly overlapped: number; readonly histogram: Downtime['histogram'] }>
>;

export function countDowntime(rows: readonly DowntimeCounts[]): DowntimeCounters {
  const parts = rows.map(({ fault, overlapped, histogram }) => ({
    [fault]: { overlapped, histogram },
  }));
  return addCounters(parts) as DowntimeCounters;
}

/** One row for each kind of fault, the worst first. */
export function downtimeIn(counters: DowntimeCounters): Downtime[] {
  return Object.entries(counters)
    .map(([fault, counts]) => rowOf({ fault, ...counts }))
    .sort((a, b) => b.worstSeconds - a.worstSeconds);
}

function rowOf({ fault, overlapped, histogram }: DowntimeCounts): Downtime {
  // Integer keys are listed in ascending order.
  const seconds = Object.entries(histogram).flatMap(([tenths, faults]) =>
    new Array<number>(faults).fill(Number(tenths) / 10),
  );
  return {
    fault,
    count: seconds.length,
    overlapped,
    typicalSeconds: seconds[Math.floor(seconds.length / 2)] ?? 0,
    worstSeconds: seconds.at(-1) ?? 0,
    histogram,
  };
}

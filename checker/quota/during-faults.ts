import type { FaultRecord } from '../../nemesis/faults/fault.ts';

interface Period {
  readonly fromUs: number;
  readonly untilUs: number;
}

/** The periods during which a fault was active. One pass over both, since a long run has many. */
export function countDuringFaults(
  periods: readonly Period[],
  faults: readonly FaultRecord[],
): number {
  const byStart = faults.toSorted((a, b) => b.atUs - a.atUs);
  let latestEndUs = Number.NEGATIVE_INFINITY;
  let count = 0;
  for (const { fromUs, untilUs } of periods.toSorted((a, b) => a.untilUs - b.untilUs)) {
    for (let next = byStart.at(-1); next && next.atUs <= untilUs; next = byStart.at(-1)) {
      latestEndUs = Math.max(latestEndUs, next.untilUs);
      byStart.pop();
    }
    if (fromUs <= latestEndUs) count++;
  }
  return count;
}

/** Which anomalies a write could explain that was in flight at the end of a history. */
import type { HistoryAnomaly } from './recorded/anomaly.ts';
import type { Operations } from './recorded/operations.ts';
import type { WorkloadName } from './workload/workloads.ts';

/**
 * The anomalies that rest on the absence of a write. The other anomalies of these workloads are
 * contradictions between recorded operations, which no further operation resolves. Every anomaly of
 * a workload without an entry may rest on such an absence.
 */
const OF_ABSENT_WRITES: Readonly<Partial<Record<WorkloadName, readonly string[]>>> = {
  'list-append': ['garbage-read'],
  'rw-register': ['garbage-read'],
  bank: [],
  'long-fork': [],
  monotonic: [],
  sequential: [],
};

/** Part of the cause of every check that has seen an anomaly, but cannot decide on it. */
export const MAY_EXPLAIN = 'which may explain this';
export const MISSING_OPERATIONS = `the history lacks the operations that were in flight at its end, ${MAY_EXPLAIN}`;

/** @param completeUntilUs see `HistoryCut` */
export function mayBeMissingWrite(
  anomaly: HistoryAnomaly,
  workload: WorkloadName,
  operations: Operations,
  completeUntilUs: number,
): boolean {
  if (completeUntilUs === Number.POSITIVE_INFINITY) return false;
  if (OF_ABSENT_WRITES[workload]?.includes(anomaly.name) === false) return false;
  return seenAtUs(anomaly, operations) > completeUntilUs;
}

/** The last completion among the evidence of an anomaly; infinite if all are indeterminate. */
export function seenAtUs({ name, witnesses }: HistoryAnomaly, operations: Operations): number {
  const { position, completedAt, length } = operations;
  // The other operations are concurrent with the first, which fails however they complete.
  const needed = name === 'not-linearizable' ? witnesses.slice(0, 1) : witnesses;
  const shown = new Set(needed.map((witness) => witness.position));
  let atUs = Number.NEGATIVE_INFINITY;
  for (let i = 0; i < length; i++) {
    const endUs = completedAt.at(i);
    if (shown.has(position.at(i)) && Number.isFinite(endUs)) atUs = Math.max(atUs, endUs);
  }
  return Math.abs(atUs);
}

import type { FaultRecord } from '../../nemesis/faults/fault.ts';
import { countNames } from '../counters.ts';
import {
  endingOfRecord,
  firstAction,
  isBreach,
  type PressureRecord,
  type RecordOutcome,
} from './pressure-record.ts';

interface Period {
  readonly fromUs: number;
  readonly untilUs: number;
}

/** Statements that reached their quota. On real servers: those that a client could observe. */
export type BreachCounts = {
  /** All breaches, including those that were only throttled or logged, or that a fault ended. */
  readonly total: number;
  /** Spilled to disk, and succeeded. */
  readonly spilled: number;
  /** Cancelled with an error, without a session panic. */
  readonly cancelled: number;
  /** Of the cancelled, those that had spilled before; absent if there were none. */
  readonly cancelledAfterSpill?: number;
  /** Only throttled, and succeeded; absent if there were none. */
  readonly throttled?: number;
  /** Only logged, as with the OOM action LOG, and succeeded; absent if there were none. */
  readonly logged?: number;
  /** Ended by a fault, a KILL or another error. */
  readonly interrupted?: number;
  /** Ended in a session panic. */
  readonly panicked: number;
  /** Of the total, those that overlapped a fault. */
  readonly duringFaults: number;
};

export function countBreaches(
  records: readonly PressureRecord[],
  faults: readonly FaultRecord[],
): BreachCounts {
  const breaches = records.filter(isBreach);
  const outcomes = countNames(breaches.map(({ outcome }) => outcome));
  const { spilled = 0, cancelled = 0, interrupted = 0, panicked = 0 } = outcomes;
  const late = breaches.filter(({ outcome, hasSpilled }) => outcome === 'cancelled' && hasSpilled);
  const throttled = breaches.filter((one) => endingOfRecord(one) === 'throttled');
  const logged = breaches.filter(
    (one) => endingOfRecord(one) === 'completed' && firstAction(one, 'log'),
  );
  return {
    total: breaches.length,
    spilled,
    cancelled,
    ...(late.length > 0 && { cancelledAfterSpill: late.length }),
    ...(throttled.length > 0 && { throttled: throttled.length }),
    ...(logged.length > 0 && { logged: logged.length }),
    interrupted,
    panicked,
    duringFaults: countDuringFaults(breaches, faults),
  };
}

export type BreachesByOutcome = Readonly<Record<RecordOutcome, number>>;

/** The number of breaches with each outcome, added to earlier counts. */
export function countByOutcome(
  records: readonly PressureRecord[],
  earlier: BreachesByOutcome = {
    spilled: 0,
    cancelled: 0,
    panicked: 0,
    interrupted: 0,
    completed: 0,
  },
): BreachesByOutcome {
  const counts = { ...earlier };
  for (const { outcome } of records.filter(isBreach)) counts[outcome]++;
  return counts;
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

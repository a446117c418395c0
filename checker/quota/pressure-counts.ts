/** The counters of a run's memory, which every output reads. Those of several runs add up. */
import type { FaultRecord } from '../../nemesis/faults/fault.ts';
import { addCounters, countNames } from '../counters.ts';
import { type BreachCounts, countBreaches } from './breach-counts.ts';
import {
  endingOfRecord,
  firstAction,
  isBreach,
  type PressureEnding,
  type PressureRecord,
} from './pressure-record.ts';

export type EndingCounts = Readonly<Partial<Record<PressureEnding, number>>>;

/** The first verification of a run to which something happened. */
export type FirstEvent = {
  /** 1 in a run. A soak adds up every field, so dividing by this gives the mean. */
  readonly runs: number;
  /** µs from the start of the run. */
  readonly atUs: number;
  /** The rows of the ledger when it began. */
  readonly rows?: number;
  /** Its quota, if the verifications of the run had different ones. */
  readonly quotaBytes?: number;
  /** 1 if no earlier verification had a smaller table, so that the limit may lie far below. */
  readonly isAtStart?: number;
};

export type FirstEvents = Readonly<Partial<Record<'spill' | 'breach' | 'cancel', FirstEvent>>>;

export type PressureCounts = {
  /** Statements that reached their quota, by outcome. */
  readonly breaches: BreachCounts;
  /** Statements that stayed below it, but spilled or were killed all the same, by ending. */
  readonly belowQuota?: EndingCounts;
  /** Statements that spilled, but count neither as spilled nor as cancelled after a spill. */
  readonly otherSpills?: number;
  /** Of the breaches, those of the ledger's verification. */
  readonly verification?: BreachCounts;
  /** All its other executions, by ending. */
  readonly verificationBelowQuota?: EndingCounts;
  /** Ledger runs that counted those. */
  readonly ledgers?: number;
  /** Of those runs, the ones in which a verification reached its quota. */
  readonly outgrown?: number;
  readonly first?: FirstEvents;
};

/** @param records in order of their start */
export function countPressure(
  records: readonly PressureRecord[],
  faults: readonly FaultRecord[],
  isLedger: boolean,
): PressureCounts {
  const affected = records.filter((one) => one.actions.length > 0 || one.hasSpilled);
  const { length: otherSpills } = records.filter(isOtherSpill);
  const all = {
    breaches: countBreaches(records, faults),
    belowQuota: endingsBelowQuota(affected),
    ...(otherSpills > 0 && { otherSpills }),
  };
  if (!isLedger) return all;
  const own = records.filter(({ isVerification }) => isVerification);
  return {
    ...all,
    verification: countBreaches(own, faults),
    verificationBelowQuota: endingsBelowQuota(own),
    ledgers: 1,
    outgrown: Number(own.some(isBreach)),
    first: firstEvents(own),
  };
}

/** A statement may spill, and then panic or be interrupted. */
function isOtherSpill(record: PressureRecord): boolean {
  const { actions, outcome, hasSpilled } = record;
  if (outcome === 'spilled' || (outcome === 'cancelled' && hasSpilled && isBreach(record)))
    return false;
  const spills = actions.filter(({ action }) => action === 'spill');
  return spills.length > 0 ? spills.some(({ reason }) => reason !== 'forced') : hasSpilled;
}

function endingsBelowQuota(records: readonly PressureRecord[]): EndingCounts {
  return countNames(records.filter((one) => !isBreach(one)).map(endingOfRecord));
}

function firstEvents(verifications: readonly PressureRecord[]): FirstEvents {
  const hasOneQuota = new Set(verifications.map(({ quotaBytes }) => quotaBytes)).size === 1;
  const firstOf = (name: keyof FirstEvents): FirstEvents => {
    const record = verifications.find((one) => TIME_OF[name](one) !== undefined);
    if (record === undefined) return {};
    const { rows, quotaBytes } = record;
    const event: FirstEvent = {
      runs: 1,
      atUs: TIME_OF[name](record) ?? 0,
      ...(rows !== undefined && { rows }),
      ...(!hasOneQuota && { quotaBytes }),
      ...(record === verifications[0] && { isAtStart: 1 }),
    };
    return { [name]: event };
  };
  return { ...firstOf('spill'), ...firstOf('breach'), ...firstOf('cancel') };
}

/** When a statement met an event. Only what its own size has caused counts. */
const TIME_OF: Readonly<Record<keyof FirstEvents, (record: PressureRecord) => number | undefined>> =
  {
    spill(record) {
      if (endingOfRecord(record) !== 'spilled') return undefined;
      const own = record.actions.find(
        ({ action, reason }) => action === 'spill' && reason !== 'forced',
      );
      return own?.atUs ?? record.untilUs;
    },
    breach: ({ breachUs }) => breachUs,
    cancel(record) {
      const hasFailed = record.outcome === 'cancelled' || record.outcome === 'panicked';
      return hasFailed && isBreach(record) ? firstAction(record, 'cancel')?.atUs : undefined;
    },
  };

/** The endings of all verifications, below their quota and at it. */
export function verificationEndings(counts: Partial<PressureCounts>): EndingCounts {
  const { verification, verificationBelowQuota = {} } = counts;
  if (verification === undefined) return {};
  const { total, spilled, cancelled, panicked, throttled = 0, interrupted = 0 } = verification;
  const completed = total - spilled - cancelled - panicked - throttled - interrupted;
  const atQuota = { completed, throttled, spilled, cancelled, panicked, interrupted };
  return addCounters<EndingCounts>([atQuota, verificationBelowQuota]);
}

/** In old versions the server's limit also ends a statement in a panic, even far below its quota. */
export function sessionPanicsIn(counts: Partial<PressureCounts> | undefined): number {
  return (counts?.breaches?.panicked ?? 0) + (counts?.belowQuota?.panicked ?? 0);
}

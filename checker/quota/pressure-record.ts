/**
 * # One record for each statement under memory pressure
 *
 * Every figure about memory in a result is counted from these records, on any target:
 *
 *     a simulated node (`simulated-pressure.ts`) ─┐              ┌─▶ `pressure-counts.ts` ─▶ counters
 *                                                 ├─▶ records ───┤
 *     a client of a real one (`seen-pressure.ts`) ┘              └─▶ the chart of the verifications
 *
 * A statement has a record if it reached a limit, or if anything acted on it. The ledger's
 * verification always has one. Only a statement that reached its own quota is a *breach*.
 */
import type { ConnectionId } from '../../rules/evidence.ts';

/** The first time that one kind of action ran for a statement, for one reason. */
export interface PressureAction {
  readonly atUs: number;
  /** `kill` is that of the server's limit, and `full storage` that of `tmp-storage-quota`. */
  readonly action: 'rate limit' | 'spill' | 'log' | 'cancel' | 'kill' | 'full storage';
  /** `forced`: a fault point or the search has requested it, and no limit. */
  readonly reason: 'quota' | 'soft limit' | 'forced' | 'server limit' | 'storage limit';
  /** The operator that spilled, if that is known. */
  readonly operator?: string | undefined;
  /** Only of a kill on a simulated node: the limit of that node. */
  readonly limitBytes?: number;
}

/**
 * `interrupted`: a fault, a KILL or another error ended it. `completed`: it succeeded without a
 * visible spill, as when it was only throttled or logged.
 */
export type RecordOutcome = 'spilled' | 'cancelled' | 'panicked' | 'interrupted' | 'completed';

/** Times in µs from the start of the run. */
export interface PressureRecord {
  readonly fromUs: number;
  readonly untilUs: number;
  readonly isVerification: boolean;
  /** Absent for the search on a real server. */
  readonly connection?: ConnectionId | undefined;
  /** 0 if it had none. */
  readonly quotaBytes: number;
  /** Absent if a real server did not report it. */
  readonly peakBytes?: number | undefined;
  /** When it reached its quota; absent if it stayed below. */
  readonly breachUs?: number | undefined;
  /** Only of a verification: the rows that the ledger had when it began. */
  readonly rows?: number | undefined;
  readonly actions: readonly PressureAction[];
  /** Whether it wrote to disk, whatever its outcome. */
  readonly hasSpilled: boolean;
  readonly outcome: RecordOutcome;
}

/** An outcome, refined by its cause. Charts and sentences tell these apart. */
export type PressureEnding = RecordOutcome | 'throttled' | 'forced' | 'killed';

export function isBreach({ breachUs }: PressureRecord): boolean {
  return breachUs !== undefined;
}

export function firstAction(
  { actions }: PressureRecord,
  name: PressureAction['action'],
): PressureAction | undefined {
  return actions.find(({ action }) => action === name);
}

/** Above its quota a statement has to spill or to be cancelled, whatever else acts on it. */
export function endingOfRecord(record: PressureRecord): PressureEnding {
  const { outcome, actions } = record;
  if (outcome === 'completed' && firstAction(record, 'rate limit')) return 'throttled';
  if (isBreach(record)) return outcome;
  if (outcome === 'cancelled' && firstAction(record, 'kill')) return 'killed';
  const isForced = actions.length > 0 && actions.every(({ reason }) => reason === 'forced');
  return outcome === 'spilled' && isForced ? 'forced' : outcome;
}

/** Each action once, at its first time. A reader can be throttled hundreds of times. */
export function distinctActions(all: readonly PressureAction[]): PressureAction[] {
  const firsts = new Map<string, PressureAction>();
  for (const one of all.toSorted((a, b) => a.atUs - b.atUs)) {
    const key = `${one.action} ${one.reason} ${one.operator}`;
    if (!firsts.has(key)) firsts.set(key, one);
  }
  return [...firsts.values()];
}

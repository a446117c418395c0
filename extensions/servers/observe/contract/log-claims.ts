/**
 * Joins the two sides of a panic: its entry in the log, and the record of its statement. Either may
 * come first, and by any time. A log may be fetched after the run, and a record waits for figures
 * from a server that is under faults. Apart, the two would be findings with different signatures.
 */
import { SECOND_US } from '../../../../base/time-units.ts';
import {
  type ExecutionRecord,
  type LoggedPanic,
  symptomsOf,
} from '../../../../checker/contract/execution.ts';
import { endsConnection, panicViolation } from '../../../../checker/contract/panics.ts';
import type { TimedRecord } from '../../../../runner/phases/client-reports.ts';

/** Two entries of one event may be read in successive polls of the log. */
const SAME_EVENT_US = 2 * SECOND_US;

const MAX_WAITING = 10_000;

export interface TimedPanic {
  readonly panic: LoggedPanic;
  /** When it was read. */
  readonly atUs: number;
}

export interface Claimant {
  readonly fromUs: number;
  end(): void;
}

export class LogClaims {
  private readonly unclaimed = new Set<TimedPanic>();
  private readonly latestByValue = new Map<string, TimedPanic>();
  private readonly waiting = new Set<TimedRecord>();
  /** The statements that may still become a record. */
  private readonly running = new Set<Claimant>();
  /** The evidence of connections whose id now belongs to another. */
  private readonly superseded = new WeakSet<TimedPanic | TimedRecord>();

  /** @param hasLateLog whether lines arrive long after their statements, and from all servers */
  constructor(private readonly hasLateLog: boolean) {}

  add(logged: LoggedPanic, atUs: number): void {
    // An outer recover site logs a worker's panic again, without its stack.
    const inner = logged.stack === '' ? this.latestByValue.get(logged.value) : undefined;
    const isRepeated = inner !== undefined && atUs - inner.atUs <= SAME_EVENT_US;
    const panic = isRepeated ? { ...logged, stack: inner.panic.stack } : logged;
    const violation = panicViolation(panic);
    if (violation !== undefined) this.unclaimed.add({ panic, atUs });
    if (violation?.kind === 'worker panic' && !isRepeated)
      this.latestByValue.set(panic.value, { panic, atUs });
  }

  /** Keeps the panics that are read from that time on, until a statement has been examined. */
  keepFrom(fromUs: number): Claimant {
    const statement: Claimant = { fromUs, end: () => this.running.delete(statement) };
    this.running.add(statement);
    return statement;
  }

  /**
   * A worker names no connection. Its panic belongs to a statement that has received its value, or
   * during which it was logged.
   *
   * @param fromUs when the statement began; absent if it has ended long ago
   */
  claim(connection: string, record: ExecutionRecord, fromUs = Infinity): LoggedPanic[] {
    const received = record.error?.replace(/^\d+ /, '');
    const isClosed = record.session === 'closed' || record.ending === 'disconnected';
    const own = this.take((entry) => {
      const { connection: named, value } = entry.panic;
      if ((named ?? connection) !== connection || this.superseded.has(entry)) return false;
      const isMeanwhile = !this.hasLateLog && entry.atUs >= fromUs;
      return isMeanwhile || value === received || (named !== undefined && isClosed);
    }).map(({ panic }) => panic);
    // Another statement may have claimed it. Without a stack, it would get a second signature.
    const same = received === undefined ? undefined : this.latestByValue.get(received)?.panic;
    return own.length === 0 && same !== undefined && !record.panics?.length ? [same] : own;
  }

  /** Whether an entry that has not been read yet may explain a record. */
  lacksEntry(record: ExecutionRecord): boolean {
    const { panics = [], ending, excuse } = record;
    if (symptomsOf(record).includes('lost connection'))
      return !panics.some(endsConnection) && (this.hasLateLog || excuse === undefined);
    return this.hasLateLog && ending === 'panicked' && panics.length === 0;
  }

  /** Returns whether it keeps the record until its entry is read. */
  defer(timed: TimedRecord): boolean {
    const waits = timed.record.awaitsLogOf !== undefined && this.waiting.size < MAX_WAITING;
    if (waits) this.waiting.add(timed);
    return waits;
  }

  /** Removes the deferred records that have their entry now, or will never get it. */
  takeJoined(isLast: boolean): TimedRecord[] {
    return [...this.waiting].flatMap((timed) => {
      this.waiting.delete(timed);
      if (this.superseded.has(timed)) return timed;
      const { awaitsLogOf = '', panics = [] } = timed.record;
      const claimed = this.claim(awaitsLogOf, timed.record);
      const joined = { ...timed, record: { ...timed.record, panics: [...panics, ...claimed] } };
      return !isLast && this.lacksEntry(joined.record) && this.defer(joined) ? [] : joined;
    });
  }

  /**
   * A restarted server has used a connection id again. A late log may still have the entry of the
   * earlier connection, unless a fault explains its loss.
   */
  supersede(connection: string): void {
    for (const timed of this.waiting) {
      const { awaitsLogOf, excuse } = timed.record;
      if (awaitsLogOf === connection && (!this.hasLateLog || excuse)) this.superseded.add(timed);
    }
    for (const entry of this.unclaimed)
      if (entry.panic.connection === connection) this.superseded.add(entry);
  }

  /**
   * Removes the panics that no statement can claim any more. That is never certain of one that has
   * closed a connection, because an idle client notices the loss only with its next statement.
   */
  takeAbandoned(nowUs: number): TimedPanic[] {
    const dueUs = Math.min(nowUs - SAME_EVENT_US, ...[...this.running].map(({ fromUs }) => fromUs));
    return this.take(({ panic, atUs }) => atUs < dueUs && !endsConnection(panic));
  }

  take(isTaken: (entry: TimedPanic) => boolean = () => true): TimedPanic[] {
    const taken = [...this.unclaimed].filter(isTaken);
    for (const entry of taken) this.unclaimed.delete(entry);
    return taken;
  }
}

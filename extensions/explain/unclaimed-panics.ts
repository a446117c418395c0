import type { LoggedPanic } from '../../checker/contract/execution.ts';
import { topFrame } from '../../checker/contract/go-stack.ts';
import type { LogEntry } from '../../runner/logs/log-entry.ts';
import { LoggedBreach } from './breach.ts';

/** Workers may log their panic this long before or after the session logs the error. */
export const AFTERMATH_MS = 5000;
const MAX_WAITING = 1000;

interface WorkerPanic {
  readonly panic: LoggedPanic;
  readonly entry: LogEntry;
  /** The time of the log entry. */
  readonly ms: number;
  /** Empty if the entry names no connection. */
  readonly connection: string;
}

/**
 * A worker goroutine logs its panic without the text of its statement, and often without its
 * connection. The panic waits here until a statement that ran at that time has ended, and is then
 * attributed to that statement. If the log has no such statement, it becomes an incident of its own.
 */
export class UnclaimedPanics {
  private waiting: WorkerPanic[] = [];
  /** The latest attributed panics. Other workers of the same statement may log the same panic. */
  private readonly attributed: WorkerPanic[] = [];

  constructor(private readonly report: (breach: LoggedBreach) => void) {}

  add(panic: WorkerPanic): void {
    this.waiting.push(panic);
  }

  /** The recent panic whose value a connection has received as its error. */
  causeOf(error: string | undefined, connection: string, ms: number): LoggedPanic | undefined {
    const isCause = (logged: WorkerPanic): boolean =>
      logged.panic.value === error &&
      ms - logged.ms < AFTERMATH_MS &&
      matchesConnection(logged, connection);
    return (this.waiting.findLast(isCause) ?? this.attributed.findLast(isCause))?.panic;
  }

  /** Adds to a statement's breach the waiting panics that were logged while the statement ran. */
  attributeTo(breach: LoggedBreach): void {
    const fromMs = Math.max(breach.fromMs - AFTERMATH_MS, breach.startMs ?? 0);
    const untilMs = breach.lastMs + (breach.hasEnded ? 0 : AFTERMATH_MS);
    const isOfStatement = (logged: WorkerPanic): boolean =>
      !(logged.ms < fromMs || logged.ms > untilMs) && matchesConnection(logged, breach.connection);
    for (const logged of this.waiting.filter(isOfStatement)) {
      breach.hasInferredEntries ||= logged.connection === '';
      this.addToBreach(logged, breach);
    }
    this.waiting = this.waiting.filter((logged) => !isOfStatement(logged));
  }

  /** Whether the oldest panic has waited too long for its statement, or too many panics wait. */
  hasOverdue(ms: number): boolean {
    return this.waiting.length >= MAX_WAITING || (this.waiting[0]?.ms ?? ms) < ms - AFTERMATH_MS;
  }

  /** Reports each overdue panic as a breach of its own, because its statement is not in the log. */
  reportOverdue(ms: number): void {
    while (this.hasOverdue(ms)) {
      const logged = this.waiting.shift() as WorkerPanic;
      if (this.attributed.findLast((earlier) => isSamePanic(logged, earlier))) continue;
      const { entry } = logged;
      const breach = new LoggedBreach(logged.connection, entry, logged.ms);
      breach.readFields(entry);
      if (/spill|InDisk/i.test(entry.message + entry.text('stack', 'stack trace'))) {
        breach.record('spill failed', entry, logged.ms);
      }
      this.addToBreach(logged, breach);
      this.report(breach);
    }
  }

  private addToBreach(logged: WorkerPanic, breach: LoggedBreach): void {
    breach.panics.push(logged.panic);
    if (this.attributed.push(logged) > MAX_WAITING) this.attributed.shift();
  }
}

/** A panic whose entry names no connection may belong to any. */
function matchesConnection(logged: WorkerPanic, connection: string): boolean {
  return logged.connection === '' || logged.connection === connection;
}

/** Whether two workers of one statement have logged the same panic. */
function isSamePanic(a: WorkerPanic, b: WorkerPanic): boolean {
  if (Math.abs(a.ms - b.ms) >= AFTERMATH_MS || a.connection !== b.connection) return false;
  return a.panic.value === b.panic.value && topFrame(a.panic.stack) === topFrame(b.panic.stack);
}

import type { LoggedPanic } from '../../checker/contract/execution.ts';
import { topFrame } from '../../checker/contract/go-stack.ts';
import type { LogEntry } from '../../runner/logs/log-entry.ts';
import { LoggedBreach } from './breach.ts';

/** Workers may log their panic this long before or after the session logs the error. */
export const AFTERMATH_MS = 5000;
const MAX_WAITING = 1000;

interface Waiting {
  readonly panic: LoggedPanic;
  readonly entry: LogEntry;
  readonly ms: number;
  /** Empty if the entry names none. */
  readonly connection: string;
}

/** The panics of workers, which wait here for the end of their statement. */
export class UnclaimedPanics {
  private waiting: Waiting[] = [];
  /** The latest that were reported, which other workers of their statements may repeat. */
  private readonly reported: Waiting[] = [];

  constructor(private readonly report: (breach: LoggedBreach) => void) {}

  add(panic: Waiting): void {
    this.waiting.push(panic);
  }

  /** The recent panic whose value a connection has received as its error. */
  causeOf(error: string | undefined, connection: string, ms: number): LoggedPanic | undefined {
    const isCause = (one: Waiting): boolean =>
      one.panic.value === error && ms - one.ms < AFTERMATH_MS && mayBeOf(one, connection);
    return (this.waiting.findLast(isCause) ?? this.reported.findLast(isCause))?.panic;
  }

  /** Gives a statement the panics that were logged while it ran. */
  claim(breach: LoggedBreach): void {
    const fromMs = Math.max(breach.fromMs - AFTERMATH_MS, breach.startMs ?? 0);
    const untilMs = breach.lastMs + (breach.hasEnded ? 0 : AFTERMATH_MS);
    this.waiting = this.waiting.filter((one) => {
      if (one.ms < fromMs || one.ms > untilMs || !mayBeOf(one, breach.connection)) return true;
      breach.hasInferredEntries ||= one.connection === '';
      this.give(one, breach);
      return false;
    });
  }

  /** Whether some have waited too long for their statement. */
  isOverdue(ms: number): boolean {
    return this.waiting.length >= MAX_WAITING || (this.waiting[0]?.ms ?? ms) < ms - AFTERMATH_MS;
  }

  /** Reports the overdue ones, whose statement is not in the log. */
  release(ms: number): void {
    while (this.isOverdue(ms)) {
      const one = this.waiting.shift() as Waiting;
      if (this.reported.findLast((other) => repeats(one, other))) continue;
      const breach = new LoggedBreach(one.connection, one.entry, one.ms);
      breach.readFields(one.entry);
      if (/spill|InDisk/i.test(one.entry.message + one.entry.text('stack', 'stack trace'))) {
        breach.record('spill failed', one.entry, one.ms);
      }
      this.give(one, breach);
      this.report(breach);
    }
  }

  private give(one: Waiting, breach: LoggedBreach): void {
    breach.panics.push(one.panic);
    if (this.reported.push(one) > MAX_WAITING) this.reported.shift();
  }
}

function mayBeOf({ connection: named }: Waiting, connection: string): boolean {
  return named === '' || named === connection;
}

function repeats(a: Waiting, b: Waiting): boolean {
  if (Math.abs(a.ms - b.ms) >= AFTERMATH_MS || a.connection !== b.connection) return false;
  return a.panic.value === b.panic.value && topFrame(a.panic.stack) === topFrame(b.panic.stack);
}

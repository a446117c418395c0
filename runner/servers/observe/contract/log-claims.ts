import { SECOND_US } from '../../../../base/time-units.ts';
import type { ExecutionRecord, LoggedPanic } from '../../../../checker/contract/execution.ts';
import { panicProblem } from '../../../../checker/contract/panics.ts';

/** Two entries of one event may be read in successive polls of the log. */
const SAME_EVENT_US = 2 * SECOND_US;

interface TimedPanic {
  readonly panic: LoggedPanic;
  readonly atUs: number;
}

/** The panics in a server's log, until the statements that they belong to claim them. */
export class LogClaims {
  private unclaimed: TimedPanic[] = [];
  private readonly latestByValue = new Map<string, TimedPanic>();

  /** @param hasLateLog whether lines arrive long after their statements, and from all servers */
  constructor(private readonly hasLateLog: boolean) {}

  add(logged: LoggedPanic, atUs: number): void {
    // An outer recover site logs a worker's panic again, without its stack.
    const inner = logged.stack === '' ? this.latestByValue.get(logged.value) : undefined;
    const isRepeated = inner !== undefined && atUs - inner.atUs <= SAME_EVENT_US;
    const panic = isRepeated ? { ...logged, stack: inner.panic.stack } : logged;
    const problem = panicProblem(panic);
    if (problem !== undefined) this.unclaimed.push({ panic, atUs });
    if (problem?.kind === 'worker panic' && !isRepeated)
      this.latestByValue.set(panic.value, { panic, atUs });
  }

  /** A worker names no connection. In a late log, only its value links it to a statement. */
  claim(connection: string, record: ExecutionRecord): LoggedPanic[] {
    const received = record.error?.replace(/^\d+ /, '') ?? '';
    const isClosed = record.session === 'closed' || record.ending === 'disconnected';
    const isOwn = ({ connection: named, value }: LoggedPanic): boolean =>
      (named ?? connection) === connection &&
      (!this.hasLateLog || value === received || (named !== undefined && isClosed));
    const own = this.unclaimed.map(({ panic }) => panic).filter(isOwn);
    this.unclaimed = this.unclaimed.filter(({ panic }) => !isOwn(panic));
    // Another statement may have claimed it. Without a stack, it would get a second signature.
    const same = this.latestByValue.get(received)?.panic;
    return own.length === 0 && same !== undefined ? [same] : own;
  }

  /** Removes those that nobody has claimed, and that were read before that time. */
  takeBefore(dueUs: number): LoggedPanic[] {
    const due = this.unclaimed.filter(({ atUs }) => atUs < dueUs);
    this.unclaimed = this.unclaimed.slice(due.length);
    return due.map(({ panic }) => panic);
  }
}

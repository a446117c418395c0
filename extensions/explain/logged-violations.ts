/** Passes what a log shows to the judge of the quota contract, which gives it its signatures. */
import { ER } from '../../base/error-codes.ts';
import type { LoggedPanic } from '../../checker/contract/execution.ts';
import type { ContractViolation } from '../../checker/contract/finding.ts';
import { judge } from '../../checker/contract/judge.ts';
import { closesConnection, panicViolation } from '../../checker/contract/panics.ts';
import { isRuntimeError } from '../../checker/errors/errors.ts';
import type { LogEntry } from '../../runner/logs/log-entry.ts';
import { crashIn } from '../servers/logs/crashes.ts';
import type { LoggedBreach } from './breach.ts';
import { parseLimitError } from './limit-error.ts';

/** Whether a panic does more than stop a statement at a limit or after KILL. */
export function isDefect(panic: LoggedPanic): boolean {
  const isLimit = (parseLimitError(panic.value)?.limit ?? 'spill') !== 'spill';
  return isLimit ? losesSession(panic) : panicViolation(panic) !== undefined;
}

export function losesSession(panic: LoggedPanic): boolean {
  const violation = panicViolation(panic);
  return violation !== undefined && closesConnection(violation);
}

/** The error of a failed statement, if it is a Go runtime error. */
export function runtimeErrorOf(failure: LogEntry | undefined): string | undefined {
  const error = failure?.text('err') ?? '';
  // An error with a type, such as `[kv:1062]`, may quote any text of the user.
  return !error.startsWith('[') && isRuntimeError(asResponse(error)) ? error : undefined;
}

/** Worst first. */
export function violationsOf(breach: LoggedBreach): ContractViolation[] {
  const { sql, quota, panics, crash, error, failure, isHung } = breach;
  const value = runtimeErrorOf(failure) ?? (error?.isPanic ? error.text : '');
  return judge({
    sql,
    quotaBytes: quota,
    // A log does not show whether any other error was the right one.
    ending: isHung ? 'hung' : 'interrupted',
    error: asResponse(value),
    panics,
    ...(crash && { crash: crashIn(crash) }),
  });
}

function asResponse(untypedError: string): string {
  return `${ER.UNKNOWN_ERROR} ${untypedError}`;
}

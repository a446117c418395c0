/**
 * This file defines when a statement that exceeds a memory limit counts as cleanly cancelled, for
 * every command and every version of TiDB.
 *
 * TiDB stops a statement at a memory limit with a Go panic, which it recovers. In old versions the
 * client receives the bare value of that panic, `Out Of Memory Quota!`: a *session panic*. From
 * v6.5.4 and v7.1 it is told that its query has been cancelled: a *clean cancellation*. That message
 * has the generic code 1105 up to v7.5, and the type 8175 or 8176 from v7.6.
 * Source: TiDB `util/memory/action.go` and `util/sqlkiller`.
 */

import { ER } from '../../base/error-codes.ts';
import { hasFeature } from '../../base/releases.ts';

/** The errors of the query quota, of the server limit, and of the memory arbitrator of v9. */
const TYPED_CODES: ReadonlySet<number> = new Set([
  ER.MEMORY_EXCEED_FOR_QUERY,
  ER.MEMORY_EXCEED_FOR_INSTANCE,
  ER.QUERY_EXEC_STOPPED,
]);

/**
 * The type in the text of an error: `[executor:8175]`, also in the JSON of a log field. A spill
 * worker passes a typed error on as such a text, with code 1105 (`util/chunk/row_container.go`).
 */
const TYPE_IN_TEXT = /executor:81(?:75|76|80)/;

/** The messages of the memory limits. Spaces are optional, because line wrapping removes them. */
const PANIC_MESSAGE = /Out ?Of ?(?:Memory ?Quota|Global ?Memory ?Limit)!/;
const CANCELLED_MESSAGE = /exceeding ?the ?allowed ?memory ?limit/;

/** Errors of a spill that exceeds the disk quota. They are untyped in every version. */
export const NO_SPACE: ReadonlySet<string> = new Set([
  'Out Of Quota For Local Temporary Space!',
  'Out Of Global Storage Quota!',
]);

/** The hash join of v8.4 gives up if a partition still does not fit after several spills. */
const TOO_MANY_SPILLS = 'Exceed max spill round';

/**
 * `tidb_mem_quota_analyze` has no typed error: the value of its panic, and what a client receives.
 * Source: TiDB `executor/analyze_utils.go`.
 */
const ANALYZE_LIMIT =
  /Out Of Global Analyze Memory Limit!|analyze panic due to memory quota exceeds/;

/** The tracker also stops a statement that was killed: by KILL, a time limit or a runaway rule. */
const KILL_IN_TEXT = /executor:(1317|3024|8253)\]/;

/** The messages of Go's `runtime.Error`, and of misused synchronization. */
export const RUNTIME_ERROR =
  /runtime error|interface conversion:|(?:send on|close of) (?:closed|nil) channel|entry in nil map|\bsync: |\breflect[.:]/;

/** Whether a response, as a history records it, carries the value of a Go runtime panic. */
export function isRuntimeError(error: string): boolean {
  return codeOf(error) === ER.UNKNOWN_ERROR && RUNTIME_ERROR.test(error);
}

/** The code of an error. For a kill that a spill worker passed on as text, it is the original. */
export function codeOf(error: string): number {
  return Number.parseInt(KILL_IN_TEXT.exec(error)?.[1] ?? error, 10);
}

export function isOutOfSpace(error: string): boolean {
  return [...NO_SPACE].some((message) => error.includes(message));
}

/** Before v7.6 the error of the server's limit has no code of its own. */
const SERVER_LIMIT = /tidb-server instance|memory arbitrator|Out Of Global Memory Limit/;

export function isServerLimit(error: string): boolean {
  return codeOf(error) === ER.MEMORY_EXCEED_FOR_INSTANCE || SERVER_LIMIT.test(error);
}

function namesMemoryLimit(text: string): boolean {
  return TYPE_IN_TEXT.test(text) || CANCELLED_MESSAGE.test(text) || ANALYZE_LIMIT.test(text);
}

/** Whether the value of a panic is one with which TiDB stops a statement on purpose. */
export function isIntendedPanic(value: string): boolean {
  return namesMemoryLimit(value) || KILL_IN_TEXT.test(value) || isOutOfSpace(value);
}

/** Whether a text tells of a cancellation without the type that this version must give it. */
export function lacksType(text: string, version: string | undefined): boolean {
  const isDue = version !== undefined && hasFeature(version, 'typed cancellation');
  return isDue && isUntyped(text);
}

export function isUntyped(text: string): boolean {
  return CANCELLED_MESSAGE.test(text) && !TYPE_IN_TEXT.test(text);
}

/**
 * Whether an error that ended a simulated statement at a limit is anything but a clean cancellation.
 * No simulated version cancels without a type.
 */
export function isPanicError(code: number, message: string): boolean {
  const text = `[executor:${code}]${message}`;
  return !isIntendedPanic(text) || isUntyped(text);
}

/**
 * How a memory limit ended a statement; undefined for any other error.
 *
 * @param error as a history records it: the code, then the message
 * @param isUnderQuota whether its quota was lowered on purpose, which explains a runtime error
 */
export function quotaEnding(
  error: string,
  isUnderQuota: boolean,
): 'panicked' | 'cancelled' | undefined {
  const code = Number.parseInt(error, 10);
  if (TYPED_CODES.has(code)) return 'cancelled';
  if (code !== ER.UNKNOWN_ERROR) return undefined;
  if (isUnderQuota && isRuntimeError(error)) return 'panicked';
  if (logsQuotaPanic(error)) return 'panicked';
  const isSpillRefused = isOutOfSpace(error) || error.includes(TOO_MANY_SPILLS);
  return isSpillRefused || namesMemoryLimit(error) ? 'cancelled' : undefined;
}

/** Whether text from TiDB's log shows a session panic, or a cancellation that nothing recovered. */
export function logsQuotaPanic(text: string): boolean {
  if (text.startsWith('panic: ') && CANCELLED_MESSAGE.test(text)) return true;
  return PANIC_MESSAGE.test(text) && !TYPE_IN_TEXT.test(text);
}

/** With deferred uniqueness checks, TiDB wraps every error of a write in 8147. */
const WRAPPED = /^8147 .*? an error occurred: (?:\[\w+:(\d+)\])?(.*)/s;

/** The error that has aborted the transaction, with its own code. */
export function unwrapped(error: string): string {
  const [, code = ER.UNKNOWN_ERROR, message] = WRAPPED.exec(error) ?? [];
  return message === undefined ? error : `${code} ${message}`;
}

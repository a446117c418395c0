/** How a memory limit shows in the errors and the log of a real TiDB. */

/** Errors as a history records them: the code, then the message. */
const PANIC_ERROR = /^1105 .*Out Of Memory Quota!/;
/** Before v7.6 all memory errors have code 1105, and later some workers lose the type. */
const CANCEL_ERROR = /^(817[56] |1105 .*cancelled due to exceeding|1105 Out Of )/;
const RUNTIME_ERROR = /^1105 .*runtime error/;

/** From v7.6 workers also log a cancellation as a panic, but with a typed error. */
const PANIC_LOG_LINE = /Out Of Memory Quota!|^panic: .*exceeding the allowed memory limit/;

/** A single lost connection may have any cause. */
export const SUSPICIOUS_LOSSES = 2;

/**
 * How a memory limit ended a statement; undefined for any other error.
 *
 * @param isUnderQuota whether its quota was lowered on purpose, which explains a runtime error
 */
export function quotaEnding(
  error: string,
  isUnderQuota: boolean,
): 'panicked' | 'cancelled' | undefined {
  if (PANIC_ERROR.test(error) || (isUnderQuota && RUNTIME_ERROR.test(error))) return 'panicked';
  return CANCEL_ERROR.test(error) ? 'cancelled' : undefined;
}

/** Whether text from TiDB's log shows the session panic of a quota. */
export function logsQuotaPanic(text: string): boolean {
  return PANIC_LOG_LINE.test(text);
}

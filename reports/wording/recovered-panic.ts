/** Explains a log line that looks alarming in a valid run. */
export const RECOVERED_PANIC =
  'A "panic" with error 8175 is how TiDB stops the workers of a cancelled query. TiDB recovers ' +
  'it and returns the error, so this is a cancellation, not a session panic.';

export function isRecoveredPanic(line: string): boolean {
  return line.includes('panic') && line.includes(':8175]');
}

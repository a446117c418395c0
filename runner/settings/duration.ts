import parse from 'parse-duration';

export { formatDuration } from '../../base/virtual-time.ts';

const UNIT = [
  'd|days?',
  'h|hrs?|hours?',
  'm|mins?|minutes?',
  's|secs?|seconds?',
  'ms|milliseconds?',
  '[uµμ]s|microseconds?',
].join('|');

/** Numbers with their units; a comma is ambiguous, so it is refused. */
const DURATION = new RegExp(`^(\\s*\\d+(\\.\\d+)?\\s*(${UNIT})(?![a-z]))+\\s*$`, 'i');

/** As reports print times: `1:54:48.250`. */
const CLOCK = /^(\d+):([0-5]\d):([0-5]\d(?:\.\d{1,6})?)$/;

export const DURATION_EXPECTED = 'a duration such as 90s, 1h30m or 250ms';

/**
 * Virtual or wall time as a person writes it (`1h30m`, `90 s`, `6 hours`, `1:30:00`), in whole
 * µs; undefined if it is not a duration. A bare number is refused: its unit is unknown.
 */
export function parseDuration(given: string): number | undefined {
  const text = given.replace(CLOCK, '$1h$2m$3s');
  if (!DURATION.test(text)) return undefined;
  // The library knows only the micro sign, not the Greek letter mu.
  const us = parse(text.replaceAll('μ', 'µ'), 'us') ?? 0;
  const whole = Math.round(us);
  return Number.isSafeInteger(whole) ? whole : undefined;
}

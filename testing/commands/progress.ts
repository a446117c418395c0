/** The lines by which a test knows how far the run of another process has come. */

/** The progress of a run whose workload has begun. */
export const IN_WORKLOAD = / (?:\d+ %|\d+:\d\d:\d\d)(?: · |$)/m;

/** A violation, as it is printed at once. */
export const VIOLATION = /^(?:✗|to compare with the base:) .* at \d+:\d\d:\d\d/m;

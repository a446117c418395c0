/**
 * `--for` of a memory search on real servers limits the whole command. It may overrun by a tenth,
 * or by a minute if that is more, to finish what it has begun.
 */
export interface TimeLimit {
  /** When its planned work ends, by `performance.now()`. */
  readonly dueMs: number;
  /** When whatever still runs is cut off. */
  readonly cutOffMs: number;
}

const OVERRUN = { share: 0.1, leastMs: 60_000 };

/** For stopping the servers, and for the report. */
const CLOSING_MS = 20_000;

export function timeLimitOf(forMs: number): TimeLimit {
  const dueMs = performance.now() + forMs;
  const overrunMs = Math.max(OVERRUN.share * forMs, OVERRUN.leastMs);
  return { dueMs, cutOffMs: dueMs + overrunMs - CLOSING_MS };
}

/** After a slow setup, the workload must end early enough for its final checks. */
export function isOverdue(limit: TimeLimit | undefined): boolean {
  return limit !== undefined && performance.now() >= (limit.dueMs + limit.cutOffMs) / 2;
}

export function isCutOff(limit: TimeLimit | undefined): boolean {
  return limit !== undefined && performance.now() >= limit.cutOffMs;
}

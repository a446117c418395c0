/**
 * Timestamps of the oracle: `physical milliseconds × 2^18 + logical`. Virtual time begins at 0, so
 * they stay exact in a double for 397 days. Source: TiKV `txn_types::TimeStamp`.
 */

/** 2^18 logical values per millisecond. */
export const LOGICAL_PER_MS = 262144;

/**
 * The oracle's physical time at virtual time 0, so that a clock that is set back does not go below
 * 0.
 */
export const TSO_START_MS = 1000;

/** Joins the two parts. Fails beyond 2^53. */
export function composeTs(physicalMs: number, logical: number): number {
  const ts = physicalMs * LOGICAL_PER_MS + logical;
  if (!Number.isSafeInteger(ts)) throw new Error(`timestamp ${physicalMs} ms is out of range`);
  return ts;
}

export function physicalMs(ts: number): number {
  return Math.floor(ts / LOGICAL_PER_MS);
}

/** Virtual time of a timestamp, µs, if no clock was skewed. */
export function virtualUs(ts: number): number {
  return (physicalMs(ts) - TSO_START_MS) * 1000;
}

/** A timestamp above every other: "the newest". */
export const MAX_TS = Number.MAX_SAFE_INTEGER;

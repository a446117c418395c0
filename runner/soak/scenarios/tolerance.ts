/** Inconclusive seeds compared with the limit of `--max-unknown`. */
export interface Tolerance {
  /** The limit, as a percentage of the finished seeds. */
  readonly percent: number;
  /** Number of inconclusive seeds that the limit allows. */
  readonly allowed: number;
  /** Every seed whose outcome is `unknown`. Harness errors are never tolerated. */
  readonly seeds: readonly string[];
  readonly exceeded: boolean;
}

/** @param seeds the inconclusive ones among the `finished` seeds */
export function toleranceOf(
  seeds: readonly string[],
  finished: number,
  percent: number,
): Tolerance {
  // In parts per million, because 0.57 * 10_000 / 100 is below 57 in floating point.
  const allowed = Math.floor((Math.round(percent * 10_000) * finished) / 1_000_000);
  return { percent, allowed, seeds, exceeded: seeds.length > allowed };
}

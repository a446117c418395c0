/** How long a leak or a hang must last before it counts, in ms. */
export interface Patience {
  /** Longer than the 3 s after which a waiting reader looks for a kill signal. */
  readonly firstMs: number;
  /** The shorter wait at a code location that has already outlasted `firstMs`. */
  readonly againMs: number;
  /** The wait for statements that are still running. */
  readonly busyMs: number;
}

export const PATIENCE: Patience = { firstMs: 4000, againMs: 150, busyMs: 20_000 };

/** Facts about the whole cluster that no store has. */
export interface ClusterFacts {
  /** Undefined unless the transaction is committed. */
  commitTsOf(startTs: number): number | undefined;
  /** Time since a timestamp was issued. */
  ageMs(ts: number): number;
  /** Time since the last fault. */
  readonly calmMs: number;
  /** The newest timestamp that PD has issued. */
  readonly newestTs: number;
}

/** Transactions that a rule remembers. */
export const TRANSACTIONS_KEPT = 20_000;

/** What real servers showed of a violation. Timestamps are decimal strings. */
export interface ServerEvidence {
  /** Those of the violation, in its order. */
  readonly transactions: readonly ServerTransaction[];
  /** Present if the violation is a wrong read of the first transaction. */
  readonly read?: ServerRead | undefined;
  /** The rows and index entries that they wrote. */
  readonly keys: readonly StoredKey[];
  /** Recent changes of those keys' regions, as PD showed them. */
  readonly regionChanges: readonly SeenRegionChange[];
  /** The queries of the first transaction, repeated at the timestamp of its wrong read. */
  readonly reread?: Reread | undefined;
  /** The log lines that name a timestamp of the transactions, each after the name of its node. */
  readonly logs?: readonly (readonly [node: string, line: string])[];
  /** What could not be collected, and why. */
  readonly gaps: readonly string[];
}

/** A wrong read, and the names of the transactions whose versions it confused. */
export interface ServerRead {
  /** The timestamp whose data it should have returned, if that is known. */
  readonly ts?: string | undefined;
  /** The writer of the version that it should have returned. */
  readonly expectedWriter?: string | undefined;
  /** The writer of the version that it returned. */
  readonly observedWriter?: string | undefined;
}

/** A transaction as its client saw it. */
export interface ServerTransaction {
  /** As in the headline. */
  readonly name: string;
  /** Number of its client. */
  readonly process: number;
  /** The outcome that the client recorded. */
  readonly outcome: 'ok' | 'fail' | 'info';
  /** The TiDB node, or the address that the client connected to. */
  readonly node?: string | undefined;
  /** Its start timestamp. */
  readonly startTs?: string | undefined;
  /** Its commit timestamp. */
  readonly commitTs?: string | undefined;
  /** An upper bound of its commit timestamp, if only that is known. */
  readonly maxCommitTs?: string | undefined;
  /** `2pc`, `async_commit` or `1pc`. */
  readonly protocol?: string | undefined;
  /** The values of `--txn-styles` that it used. */
  readonly styles?: readonly string[] | undefined;
  /** Empty if they are no longer remembered. */
  readonly statements: readonly ServerStatement[];
}

/** A statement with its response. */
export interface ServerStatement {
  /** Its text. */
  readonly sql: string;
  /** When it was sent, in µs from the start of the run. */
  readonly fromUs: number;
  /** When it ended. */
  readonly untilUs: number;
  /** `lost`: no response arrived. */
  readonly outcome: 'ok' | 'error' | 'lost';
  /** Its rows or its error. */
  readonly result: string;
}

/** A key as its region's leader stores it. */
export interface StoredKey {
  /** Such as `bank(3)`. */
  readonly name: string;
  /** Id of its region. */
  readonly region: number;
  /** Its lock, and its write records around the violation, newest first. */
  readonly records: readonly StoredRecord[];
  /** Number of its other records. */
  readonly omitted: number;
}

/** A lock or a write record. */
export interface StoredRecord {
  /** `Put`, `Delete`, `Lock`, `Rollback` or `Pessimistic`. */
  readonly kind: string;
  /** Start timestamp of its transaction. */
  readonly startTs: string;
  /** Absent for a lock that is still held. */
  readonly commitTs?: string;
  /** Its transaction, such as `write #111 (upsert)`; absent if the recent history lacks it. */
  readonly writer?: string | undefined;
}

/** A new state of a region. */
export interface SeenRegionChange {
  /** When it was seen, in µs from the start of the run. */
  readonly atUs: number;
  /** Id of the region. */
  readonly region: number;
  /** Its leader, voters and epoch. */
  readonly state: string;
}

/** Queries that were repeated. */
export interface Reread {
  /** The value of `tidb_snapshot`. */
  readonly ts: string;
  /** Each query, with its first and its second result. */
  readonly queries: readonly (readonly [sql: string, first: string, second: string])[];
}

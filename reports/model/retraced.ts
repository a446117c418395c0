/** Transactions statement by statement, and the rows that they touched. */
export interface Retraced {
  readonly ops: readonly number[];
  /** In order of time. */
  readonly steps: readonly RetracedStep[];
  /** Names of rows: `ledger_accounts(acc7, 4)`. */
  readonly rows: readonly string[];
  /** Of a user's case: the data that the operation of its violation has read. */
  readonly asRead?: RowsAsRead;
  /** Output of EXPLAIN for the statement that the headline is about, if it is about one. */
  readonly plan?: {
    readonly columns: readonly string[];
    readonly rows: readonly (readonly string[])[];
  };
}

export interface RowsAsRead {
  /** The operation: `swap #7`. */
  readonly reader: string;
  /** Its most recently written rows, each with its value and the operation that wrote it. */
  readonly rows: readonly {
    readonly name: string;
    readonly row: string;
    readonly writer: string;
  }[];
}

export interface RetracedStep {
  /** The operation and its client: `transfer #12, client 3`. */
  readonly who: string;
  readonly node: string;
  readonly atUs: number;
  readonly untilUs: number;
  readonly sql: string;
  /** Its rows, or its error. */
  readonly answer: string;
  readonly failed: boolean;
  /** The store requests made for this statement. */
  readonly requests: readonly RetracedRequest[];
  /** The committed state of each of `rows` after this step. */
  readonly data: readonly RetracedRow[];
}

export interface RetracedRequest {
  readonly atUs: number;
  readonly store: string;
  /** `locked ledger_accounts(acc7, 4)`. */
  readonly text: string;
  /**
   * Why the request is highlighted. `odd`: served by a store that should have rejected it.
   * `replica`: served by a lagging replica. `commit`: the first to commit rows at its timestamp.
   */
  readonly sign?: 'odd' | 'replica' | 'commit';
}

export interface RetracedRow {
  /** `amount=5, balance=7`; empty if it does not exist. */
  readonly row: string;
  /** Stores that have a different value although they have applied the same log entries. */
  readonly differs?: readonly string[];
  /** The operation whose transaction holds its lock: `transfer #12, client 3`. */
  readonly lockedBy?: string;
}

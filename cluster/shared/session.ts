import { SECOND_US } from '../../base/time-units.ts';
import type { Datum, Parameter } from './datum.ts';

/** A simulated statement that needs more CPU time than this is assumed to loop forever. */
export const MAX_WORK_US: number = 3600 * SECOND_US;

/** The MySQL type of a result's column. */
export interface ColumnType {
  /** Family: `int`, `decimal`, `real`, `string`, `datetime`, `date`, `time` or `null`. */
  readonly kind: string;
  /** MySQL's name in upper case: BIGINT, VARCHAR, … */
  readonly name: string;
  readonly unsigned: boolean;
  /** Characters of a string, digits of a decimal, display width of an integer. */
  readonly length: number;
  /** Digits after the decimal point, of a DECIMAL or of fractional seconds. */
  readonly scale: number;
}

/**
 * One result set or one OK packet. Results at this level are small; inside the cluster, rows are
 * passed in chunks.
 */
export interface QueryResult {
  /** Output column names; empty for statements without a result set. */
  readonly columns: readonly string[];
  /** Types of the columns, shared with the plan; absent for rows that do not come from a plan. */
  readonly types?: readonly ColumnType[];
  readonly rows: readonly (readonly Datum[])[];
  /** Rows changed by DML; 0 otherwise. */
  readonly affectedRows: number;
  /** Rows matched, changed or not: the count for CLIENT_FOUND_ROWS. */
  readonly foundRows?: number;
  /** The labelled counts in the info string of an UPDATE or a multi-row INSERT. */
  readonly counted?: readonly [all: string, rows: number, part: string, some: number];
  /** First generated AUTO_INCREMENT value, 0 if none. */
  readonly lastInsertId: number | bigint;
  readonly warnings: number;
  /** Results of the statements before it in the same text, in order; absent if there were none. */
  readonly earlier?: readonly QueryResult[];
}

/** What TiDB tells a client of a transaction. A real server's timestamps are decimal strings. */
export interface TxnInfo {
  /** Its start timestamp. */
  readonly startTs: number | string;
  /** Absent if it wrote nothing, failed, lost its connection, or fell back to two-phase commit. */
  readonly commitTs?: number | string;
  /** Upper bound after such a fallback: a 1PC with a lost response may have a lower commit_ts. */
  readonly maxCommitTs?: number | string;
  /** `2pc`, `async_commit` or `1pc`. */
  readonly protocol?: string;
  /** Whether its BEGIN asked for that mode. */
  readonly isOptimistic?: true;
}

/** State that the protocol reports with every response. */
export interface SessionState {
  readonly inTransaction: boolean;
  readonly autocommits: boolean;
  /** Start timestamp of the open transaction, once it has something to commit. */
  readonly transaction?: number | undefined;
  /** Timestamp that all reads of the open transaction have in common, if they do. */
  readonly snapshot?: number | undefined;
  /** Of the latest transaction. */
  readonly txnInfo?: TxnInfo | undefined;
}

/** The server's description of a prepared statement. */
export interface PreparedText {
  readonly parameterCount: number;
  /** Columns of its result, as far as they are known before the parameters are. */
  readonly columns: readonly string[];
  readonly types: readonly ColumnType[];
}

/**
 * One connection to the database, as a case sees it: simulated, a DSN or local processes alike.
 *
 * `execute` rejects with a `SqlError` (see `errors.ts`) when the server responds with an error
 * packet, and with a `ConnectionLost` when no response will come. After the latter the session is
 * dead. With several statements in one text the last result is returned.
 */
export interface Session {
  readonly id: number;
  /**
   * Start timestamp of its latest transaction that had something to commit, where that is known.
   */
  readonly transaction?: number | undefined;
  /** Timestamp of the snapshot that its open transaction reads, where that is known. */
  readonly snapshot?: number | undefined;
  /** Of its latest transaction, on TiDB. */
  readonly txnInfo?: TxnInfo | undefined;
  /** As of the last response, where that is known. */
  readonly state?: SessionState | undefined;
  execute(sql: string, params?: readonly Parameter[]): Promise<QueryResult>;
  close(): void;
}

/** A session with the parts of the MySQL protocol beyond a case's needs. */
export interface ProtocolSession extends Session {
  /** As of the last response. */
  readonly state: SessionState;
  /** Like `execute`, but several statements are error 8130. */
  executeSingle(sql: string): Promise<QueryResult>;
  /** Parses and plans a statement without running it. */
  prepare(sql: string): Promise<PreparedText>;
  /** Ends the transaction and forgets variables, as if the connection were new. */
  reset(): Promise<void>;
}

/** TiDB has statements and variables that MySQL and MariaDB refuse. */
export type Dialect = 'tidb' | 'mysql';

/** Opens sessions; the only thing of a cluster that a case receives. */
export interface SessionSource {
  /** Connects to TiDB node `node` (0-based). Rejects with `ConnectionLost` when it is down. */
  connect(node?: number): Promise<Session>;
  /** How many TiDB nodes there are to connect to. */
  readonly nodeCount: number;
  /** The SQL dialect of the server; absent: TiDB's. */
  readonly dialect?: Dialect;
  /** Whether it is a TiDB that runs on unistore instead of TiKV. */
  readonly hasEmbeddedStore?: boolean;
  /** How many clients may be connected at the same time; absent: any number. */
  readonly room?: number;
  /** `tidb_mem_quota_query` of new sessions in bytes; absent: the server's global value. */
  readonly memoryQuota?: number;
  /**
   * Runs a statement at the start of every later session, which avoids changing global settings.
   */
  beginWith?(sql: string): void;
}

/** A client that has opened a connection. */
export interface ConnectedClient {
  readonly user: string;
  /** Host and port. */
  readonly address: string;
}

/** Sessions for the MySQL protocol. */
export interface ProtocolSource extends SessionSource {
  /** @param peer as the server sees it; the simulated client machine by default */
  connect(node?: number, peer?: ConnectedClient): Promise<ProtocolSession>;
}

/** One line of SHOW WARNINGS. */
export interface Warning {
  readonly level: 'Note' | 'Warning' | 'Error';
  readonly code: number;
  readonly message: string;
}

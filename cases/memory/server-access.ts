import type { Accounting, Aftermath, ExecutionRecord } from '../../checker/contract/execution.ts';
import type { Protocol, SecondEvent, ServerSettings } from '../../checker/contract/scenario.ts';
import type { SupervisedSession } from '../shared/pressure/connection.ts';
import type { ResultDigest } from '../shared/pressure/result-digest.ts';

export interface PressureSession extends SupervisedSession {
  /**
   * Runs a statement, and keeps only a digest of its result.
   *
   * @param stallMs how long a slow reader stops reading at the first row
   */
  digest(sql: string, protocol: Protocol, stallMs: number): Promise<ResultDigest>;
  /** Its statements may fail on purpose, so a real server's list of errors leaves them out. */
  expectErrors?(): void;
}

export const TMP_STORAGE_QUOTA = 'tmp-storage-quota';

/** One TiDB node, simulated or real, with all that can be seen and changed beyond SQL. */
export interface ServerAccess {
  /** The second events that can be added to a statement. A full storage is a setting instead. */
  readonly events: readonly SecondEvent[];
  /** Variables and configuration keys that the user has pinned, or that cannot be set. */
  readonly fixed?: ReadonlySet<string>;
  /** Whether `tmp-storage-quota` may differ for each statement. A real server needs a restart. */
  readonly resizesStorage?: boolean;
  /** No statement gets a shorter time limit. */
  readonly leastLimitUs?: number;
  /**
   * How many times longer its statements take because other jobs share its cores. Time limits grow
   * by this factor, or the search would drop its heaviest statements, or call them hung.
   */
  readonly slowdown?: number;
  connect(): Promise<PressureSession>;
  /**
   * Gives the server these settings, and resolves to whether that restarted it without its tables.
   * Absent unless Wavetank has started the server.
   */
  configure?(settings: ServerSettings): Promise<boolean>;
  /**
   * Brings the server to `tidb_server_memory_limit`, and resolves to the function that undoes it.
   *
   * @param needBytes of the statement
   */
  tightenMemoryLimit?(needBytes: number): Promise<() => Promise<void>>;
  /**
   * The same, but the heap stays above the limit whatever the server cancels. Absent if the server
   * has other clients.
   */
  exceedMemoryLimit?(): Promise<() => Promise<void>>;
  /**
   * Notes the state of a new session, and resolves to the function that compares it with that once
   * it has no transaction. Absent on the simulation, which audits every statement itself.
   */
  auditSession?(session: PressureSession): Promise<() => Promise<Accounting | undefined>>;
  /** What an execution has left in the trackers of the whole server. Its connection is closed. */
  auditServer?(seen: ExecutionRecord): Promise<Accounting | undefined>;
  /** The new evidence since the last call. The statement's connection has been closed. */
  aftermath(connection: string, seen: ExecutionRecord): Promise<Aftermath>;
}

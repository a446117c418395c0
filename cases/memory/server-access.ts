import type {
  Aftermath,
  ExecutionEnding,
  ExecutionRecord,
} from '../../checker/contract/execution.ts';
import type {
  Protocol,
  Scenario,
  SecondEvent,
  ServerSettings,
} from '../../checker/contract/scenario.ts';
import type { Session } from '../../cluster/shared/session.ts';
import type { RowDigest } from './execute/row-digest.ts';

export interface PressureSession extends Session {
  /**
   * Runs a statement, and keeps only a digest of its result.
   *
   * @param stallMs how long a slow reader stops reading at the first row
   */
  digest(sql: string, protocol: Protocol, stallMs: number): Promise<RowDigest>;
}

/** The server's figures for one statement. Each is absent if the server does not report it. */
export interface StatementFigures
  extends Pick<ExecutionRecord, 'memoryBytes' | 'diskBytes' | 'liveMemory' | 'idleSeconds'> {
  /** Only the simulation counts them. */
  readonly allocations?: number;
  /** Whether the statement reached the allocation at which its event is forced. */
  readonly wasForced?: boolean;
}

export const TMP_STORAGE_QUOTA = 'tmp-storage-quota';

/** One TiDB node, simulated or real, with all that can be seen and changed beyond SQL. */
export interface ServerAccess {
  /** The second events that can be added to a statement. A full storage is a setting instead. */
  readonly events: readonly SecondEvent[];
  /** Variables and configuration keys that the user has pinned, or that cannot be set. */
  readonly fixed?: ReadonlySet<string>;
  connect(): Promise<PressureSession>;
  /**
   * Gives the server these settings, and resolves to whether that restarted it without its tables.
   * Absent unless Wavetank has started the server.
   */
  configure?(settings: ServerSettings): Promise<boolean>;
  /**
   * Brings the server to `tidb_server_memory_limit`, and resolves to the function that undoes it.
   */
  tightenMemoryLimit?(needBytes: number): Promise<() => Promise<void>>;
  /**
   * Observes the session's next statement, and arms its event if that is forced. Resolves to the
   * function that reads the figures once the statement has ended.
   */
  watch(
    session: Session,
    scenario: Scenario,
    measuresHeap: boolean,
  ): Promise<() => Promise<StatementFigures>>;
  /** The stacks of the running statement if none of its goroutines can run; absent: not visible. */
  blockedStacks?(wasKilled: boolean): Promise<readonly string[] | undefined>;
  /** The new evidence since the last call. The statement's connection has been closed. */
  aftermath(connection: string, ending: ExecutionEnding): Promise<Aftermath>;
}

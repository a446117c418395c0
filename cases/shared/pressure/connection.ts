import type { Excuse } from '../../../checker/causes/fault-periods.ts';
import type { Enforcement, ExecutionRecord } from '../../../checker/contract/execution.ts';
import type { Scenario } from '../../../checker/contract/scenario.ts';
import type { Symptom } from '../../../checker/errors/symptoms.ts';
import type { PossibleResponses } from '../../../checker/statements/record.ts';
import type { Parameter } from '../../../cluster/shared/datum.ts';
import type { QueryResult, Session } from '../../../cluster/shared/session.ts';

/** The server's figures for one statement. Each is absent if the server does not report it. */
export interface StatementFigures
  extends Pick<
    ExecutionRecord,
    | 'memoryBytes'
    | 'diskBytes'
    | 'liveMemory'
    | 'idleSeconds'
    | 'shieldedBytes'
    | 'hasWriteBuffer'
    | 'sent'
    | 'accounting'
    | 'changedLines'
  > {
  readonly enforcement: Enforcement;
  /** The quota that was in effect; 0 if there was none. */
  readonly quotaBytes: number;
  /** Only the simulation counts them. */
  readonly allocations?: number;
  /** Whether the statement reached the allocation at which its event is forced. */
  readonly wasForced?: boolean;
}

export interface MeasuredStatement
  extends Pick<Scenario, 'sql' | 'protocol' | 'event' | 'eventAt' | 'server'> {
  readonly measuresHeap?: boolean;
  /** Leaves out the figures of a real server, which take longer than a small statement. */
  readonly isUnmeasured?: true;
}

/** A connection to a TiDB node, simulated or real, as it can be seen and reached from outside. */
export interface ObservedConnection {
  /** As text: it may have 64 bits, of which the handshake carries 32. */
  readonly id: string;
  /** Whether its server must send a cancellation as the typed error 8175 or 8176. */
  readonly typesCancellations?: boolean;
  nowUs(): number;
  sleepUs(us: number): Promise<void>;
  /** The fault that explains a symptom of this connection since that time. */
  excuseFor(symptom: Symptom, fromUs: number): Excuse | undefined;
  /** By the latest response; undefined if that does not tell. */
  isInTransaction(): boolean | undefined;
  /** Like `isInTransaction`, but it asks the server. It is no statement, so it needs no memory. */
  ping(): Promise<boolean | undefined>;
  /** Another session on the node, if that can be reached and still lists this connection. */
  openControl(): Promise<Session | undefined>;
  /**
   * Observes the next statement, and arms its event if that is forced. Resolves to
   * the function that reads the figures, which must be called once the statement has ended.
   *
   * @param applyLimits called between the preparations that need memory and the statement
   */
  measure(
    statement: MeasuredStatement,
    applyLimits: () => Promise<void>,
  ): Promise<() => Promise<StatementFigures>>;
  /** Only in the simulation: whether the measured statement works, or waits because of a fault. */
  isOnlySlow?(): boolean;
  /** Only in the simulation: the CPU time that the operators of its statements have used. */
  cpuUs?(): number;
  /** The stacks of the running statement if none of its goroutines can run; absent: not visible. */
  blockedStacks?(wasKilled: boolean): Promise<readonly string[] | undefined>;
  /** The stack of the operator that a hung statement keeps running in, if there is one. */
  spinningStack?(): Promise<string | undefined>;
  /** Passes an execution to the judge once it has ended. The run waits for that. */
  report(execution: Promise<ExecutionRecord>): Promise<void>;
}

/** The session of a case. On other databases than TiDB, nobody observes it. */
export interface CaseSession extends Session {
  readonly observed?: ObservedConnection | undefined;
  execute(
    sql: string,
    params?: readonly Parameter[],
    possible?: PossibleResponses,
  ): Promise<QueryResult>;
  /** Takes any think time before the work, because a pause within it would look like a hang. */
  withoutPauses?<T>(work: () => Promise<T>): Promise<T>;
}

export interface SupervisedSession extends Session {
  readonly observed: ObservedConnection;
  /** A client closes its session when it gives up, which says nothing about the server. */
  readonly wasClosedByClient?: boolean;
}

/**
 * Whether the node of `control` lists a connection.
 *
 * @param condition tells it from one with the same id on another node
 */
export async function isListed(control: Session, id: string, condition = 'TRUE'): Promise<boolean> {
  const { rows } = await control.execute(
    `SELECT 1 FROM information_schema.processlist WHERE id = ${id} AND ${condition}`,
  );
  return rows.length > 0;
}

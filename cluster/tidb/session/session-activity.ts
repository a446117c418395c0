import type { ConnectedClient, QueryResult } from '../../shared/session.ts';
import type { SessionMemory } from '../memory/session-memory.ts';
import type { SessionTransaction } from './session-transaction.ts';

/** Activity of a session, as SHOW PROCESSLIST reports it. */
export interface SessionActivity {
  readonly variables: { text(name: string): string };
  readonly connectionId: number;
  readonly peer: ConnectedClient;
  readonly database: string;
  /** The running SQL; undefined while the session is idle. */
  readonly running: string | undefined;
  /** When the statement began, or when the session became idle; virtual µs. */
  readonly sinceUs: number;
  readonly autocommits: boolean;
  readonly inTransaction: boolean;
  readonly txn: Pick<SessionTransaction, 'current' | 'texts'>;
  /** The statement is a non-locking query. */
  readonly isReading: boolean;
  readonly memory: SessionMemory;
  /** KILL. A running statement fails with error 1317 at its next interruption point. */
  kill(target: 'connection' | 'query'): void;
  /** EXPLAIN FOR CONNECTION: the plan of its running or last statement; no rows without one. */
  explainLast(format: string): QueryResult;
  /** See `SessionView`. */
  cpuUs: number;
}

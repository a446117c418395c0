import type { Peer, QueryResult } from '../../shared/session.ts';
import type { SessionMemory } from '../memory/session-memory.ts';
import type { SessionTransaction } from './session-transaction.ts';

/** Activity of a session, as SHOW PROCESSLIST tells it. */
export interface SessionActivity {
  readonly connectionId: number;
  readonly peer: Peer;
  readonly database: string;
  /** The text being run; undefined while the client has the word. */
  readonly running: string | undefined;
  /** When it began, or when the last one ended; virtual µs. */
  readonly sinceUs: number;
  readonly autocommits: boolean;
  readonly inTransaction: boolean;
  readonly txn: Pick<SessionTransaction, 'current' | 'texts'>;
  /** It runs a query that locks nothing. */
  readonly isReading: boolean;
  readonly memory: SessionMemory;
  /** KILL; a statement that is running ends with error 1317 at the next place where it can. */
  kill(target: 'connection' | 'query'): void;
  /** EXPLAIN FOR CONNECTION: the plan of its running or last statement; no rows without one. */
  explainLast(format: string): QueryResult;
}

import type { Parameter } from '../shared/datum.ts';
import type { SqlError } from '../shared/errors.ts';
import type { PreparedText, QueryResult, SessionState } from '../shared/session.ts';

/** Outcome of a request to the database. */
export type Reply =
  | Results
  | { readonly kind: 'prepared'; readonly prepared: PreparedText; readonly state: SessionState }
  /** No answer will come: the session is gone, and the connection with it. */
  | { readonly kind: 'lost' };

export interface Results {
  readonly kind: 'results';
  /** One for each statement that succeeded, in order. */
  readonly results: readonly QueryResult[];
  /** The error of the statement after them. */
  readonly failure: SqlError | undefined;
  readonly state: SessionState;
}

/** Called once with the outcome of a request; not from inside the request. */
export type Done = (reply: Reply) => void;

export interface TextToRun {
  readonly sql: string;
  readonly params: readonly Parameter[];
  /** Several statements in it are error 8130. */
  readonly single: boolean;
}

/** The session behind a connection. One request at a time. */
export interface Backend {
  execute(text: TextToRun, done: Done): void;
  /** Answered by the prepared text, or by results that hold nothing but a failure. */
  prepare(sql: string, done: Done): void;
  /** As if the connection were new. Answered by results. */
  reset(done: Done): void;
  /** The connection is over. */
  close(): void;
}

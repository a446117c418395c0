import type { Parameter } from '../shared/datum.ts';
import { ConnectionLost, SqlError } from '../shared/errors.ts';
import type {
  PreparedText,
  ProtocolSession,
  QueryResult,
  SessionState,
} from '../shared/session.ts';

/** Outcome of a request to the database. */
export type Reply =
  | Results
  | { readonly kind: 'prepared'; readonly prepared: PreparedText; readonly state: SessionState }
  /** No response will come: the session and its connection are gone. */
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
  /** If true, several statements are error 8130. */
  readonly single: boolean;
}

/** The session behind a connection. One request at a time. */
export interface Backend {
  execute(text: TextToRun, done: Done): void;
  /** Replies with the prepared statement, or with results that contain only a failure. */
  prepare(sql: string, done: Done): void;
  /** Resets the session to that of a new connection. Replies with results. */
  reset(done: Done): void;
  /** The connection is over. */
  close(): void;
}

/** A session, as the protocol drives it. */
export class SessionBackend implements Backend {
  constructor(
    private readonly session: ProtocolSession,
    /** Receives errors that only a harness bug can cause; they are not sent to the client. */
    private readonly onTrouble: (error: unknown) => void,
  ) {}

  execute({ sql, params, single }: TextToRun, done: Done): void {
    const { session } = this;
    // A prepared statement contains only one statement anyway, and a direct session does not check.
    const alone = single && params.length === 0;
    const response = alone ? session.executeSingle(sql) : session.execute(sql, params);
    this.settle(response, done, (last) => this.results([...(last.earlier ?? []), last]));
  }

  prepare(sql: string, done: Done): void {
    const { session } = this;
    const response = session.prepare(sql);
    this.settle(response, done, (prepared) => ({
      kind: 'prepared',
      prepared,
      state: session.state,
    }));
  }

  reset(done: Done): void {
    this.settle(this.session.reset(), done, () => this.results([]));
  }

  close(): void {
    this.session.close();
  }

  private results(results: readonly QueryResult[], failure?: SqlError): Results {
    return { kind: 'results', results, failure, state: this.session.state };
  }

  private settle<T>(response: Promise<T>, done: Done, replyOf: (value: T) => Reply): void {
    const fail = (error: unknown): void => {
      if (!(error instanceof SqlError || error instanceof ConnectionLost)) this.onTrouble(error);
      done(error instanceof SqlError ? this.results(error.earlier, error) : { kind: 'lost' });
    };
    response.then((value) => done(replyOf(value)), fail);
  }
}

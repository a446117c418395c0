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

/** A session, as the protocol drives it. */
export class SessionBackend implements Backend {
  constructor(
    private readonly session: ProtocolSession,
    /** Takes an error that only a broken harness can cause: it is not told to a client. */
    private readonly onTrouble: (error: unknown) => void,
  ) {}

  execute({ sql, params, single }: TextToRun, done: Done): void {
    const { session } = this;
    // A prepared statement holds one statement anyway, and a direct session asks for no more.
    const alone = single && params.length === 0;
    const answer = alone ? session.executeSingle(sql) : session.execute(sql, params);
    this.tell(answer, done, (last) => this.results([...(last.earlier ?? []), last]));
  }

  prepare(sql: string, done: Done): void {
    const { session } = this;
    const answer = session.prepare(sql);
    this.tell(answer, done, (prepared) => ({ kind: 'prepared', prepared, state: session.state }));
  }

  reset(done: Done): void {
    this.tell(this.session.reset(), done, () => this.results([]));
  }

  close(): void {
    this.session.close();
  }

  private results(results: readonly QueryResult[], failure?: SqlError): Results {
    return { kind: 'results', results, failure, state: this.session.state };
  }

  private tell<T>(answer: Promise<T>, done: Done, replyOf: (value: T) => Reply): void {
    const fail = (error: unknown): void => {
      if (!(error instanceof SqlError || error instanceof ConnectionLost)) this.onTrouble(error);
      done(error instanceof SqlError ? this.results(error.earlier, error) : { kind: 'lost' });
    };
    answer.then((value) => done(replyOf(value)), fail);
  }
}

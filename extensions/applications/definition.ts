import type { CaseRandom } from '../../cases/shared/case-definition.ts';
import type { Op } from '../../checker/history.ts';
import type { Breach } from '../../checker/user-defined/rule.ts';

/** One simulated process, as the application's test sees it. */
export interface Host {
  /** The address of the database: `DATABASE_URL`. */
  readonly url: string;
  /** `setup`, or the name of the instance: `app-0`, `app-1`, … */
  readonly name: string;
  /**
   * Imports a JavaScript or TypeScript file into this process, which has its own packages, globals
   * and environment. A relative path starts at the calling file. For types:
   * `host.import<typeof import('./db.js')>`.
   */
  import<Module = Record<string, unknown>>(file: URL | string): Promise<Module>;
  /** Sends an HTTP request to the server that this process has started with `listen`. */
  fetch(path: string | URL, init?: RequestInit): Promise<Response>;
  /**
   * Runs real work, such as a test runner's module loader, while virtual time stands still. The
   * work must not wait for SQL or for a timer.
   */
  outside<T>(work: () => Promise<T>): Promise<T>;
}

/** One request of a client. */
export interface AppRequest<App> {
  /** Its kind, and its name in the history: `pay`. Give each route a name of its own. */
  readonly f: string;
  /** Its arguments, for the history. */
  readonly value?: unknown;
  /**
   * Calls the application. The request is `ok` if this returns, and `info` (outcome unknown) if it
   * throws. A `Response` is `ok` below status 400, `fail` below 500, and otherwise `info`.
   */
  perform(app: App, host: Host): unknown;
}

/** A completed request. Its `value` is the result of `perform`, or else the request's own. */
export interface CompletedRequest extends Op {
  /** The `value` of the request, whatever `perform` returned. */
  readonly request: unknown;
}

/** Runs SQL directly on the cluster. DECIMAL and DOUBLE values are returned as numbers. */
export type Query = <Row = Record<string, unknown>>(
  sql: string,
  params?: readonly (string | number | bigint | null)[],
) => Promise<Row[]>;

/** A violation: one sentence, or that and the `index` of each request involved. */
export type AppCheckResult = Breach | string | undefined | null | false;

/** Responds in place of an external host. `Response.error()` breaks the connection. */
export type Stub = (request: Request) => Response | Promise<Response>;

/** The built-in checks that an application may violate by design. */
export type SkippableCheck =
  | 'no-crash'
  | 'answers'
  | 'recovers'
  | 'no-leaked-connection'
  | 'no-open-transaction'
  | 'no-nested-begin'
  | 'sql-succeeds';

/** An application, its clients, and its own rule. `App` is the result of `start`. */
export interface AppDefinition<App = Host> {
  /** Lower case with dashes. */
  readonly name: string;
  /**
   * Whose behaviour the database has; default `tidb`. `mysql` gives SKIP LOCKED, shared locks,
   * SERIALIZABLE, one AUTO_INCREMENT counter, the snapshot at the first read, CHECK, and MySQL's
   * collation and errors.
   */
  readonly database?: 'mysql' | 'tidb';
  /** Number of processes that run the application; default 2. */
  readonly instances?: number;
  /** Number of clients, each with one request at a time; default 8. */
  readonly concurrency?: number;
  /** Mean pause of a client between two requests; default 1000. */
  readonly pauseMs?: number;
  /** Time for background work to finish after the last request; default 30000. */
  readonly settleMs?: number;
  /** Mean time between kills of an instance, in addition to those of the nemeses. */
  readonly killEveryMs?: number;
  /** External HTTP and HTTPS services, by origin: `https://api.example.com`. */
  readonly stubs?: Readonly<Record<string, Stub>>;
  /** Has no effect: every process has its own packages. */
  readonly reload?: readonly string[];
  /** Built-in checks that do not apply. */
  readonly skip?: readonly SkippableCheck[];
  /** The folder in which commands run; default: that of the nearest `package.json`. */
  readonly cwd?: string;
  /** Environment variables of the application's processes, in addition to those of the test. */
  readonly env?: Readonly<Record<string, string>>;
  /**
   * A command that creates the schema and the first rows, such as `node dist/migrate.js`. It runs
   * once for all seeds.
   */
  readonly migrate?: string;
  /** Prepares each run, after `migrate`, in a process of its own and without faults. */
  setup?(host: Host): unknown;
  /**
   * Starts an instance: at first, and again after each kill or crash. A command, such as
   * `npm start`, has started once it listens on a port, and its `App` is its host.
   */
  readonly start: string | ((host: Host) => App | Promise<App>);
  /** Generates the next request. `id` is unique within the run, and counts from 1. */
  request(random: CaseRandom, id: number): AppRequest<App>;
  /**
   * Examines the rows and the history once all faults are healed and the application is idle.
   * Returns a violation or fails an assertion; returns nothing if all is well.
   */
  check?(
    query: Query,
    history: readonly CompletedRequest[],
    // biome-ignore lint/suspicious/noConfusingVoidType: a check that only asserts returns nothing
  ): AppCheckResult | void | Promise<AppCheckResult | void>;
}

import type { Rule } from '../../checker/user-defined/rule.ts';
import type { Datum, Parameter } from '../../cluster/shared/datum.ts';
import type { Dialect, QueryResult, Session } from '../../cluster/shared/session.ts';

/** A user-defined case: tables, clients and rules. */
export interface CaseDefinition {
  /** Lower case with dashes. Its checks are named `<name>.<rule>`. */
  readonly name: string;
  /** One line that describes the workload and its rule. */
  readonly summary: string;
  /** Statements that drop old tables, create new ones and insert their initial rows. */
  readonly tables: readonly string[];
  /** Number of concurrent clients; default 20. `--concurrency` overrides it. */
  readonly concurrency?: number;
  /**
   * Called once per client; returns a function that generates that client's next operation. Take
   * all randomness from `random`, so that the same seed gives the same run.
   */
  client(random: CaseRandom, client: number): () => Operation<NamedSession>;
  /** Run once, after all faults are healed and all clients have finished. */
  readonly finalReads?: readonly Operation<NamedSession>[];
  /** Rules that must hold, by name. A rule returns its violation, or undefined. */
  readonly rules: Readonly<Record<string, Rule>>;
}

/** The result of `defineApp`: a case whose workload is an application with its own driver. */
export interface Application {
  readonly name: string;
  /** Internal: creates the case of a run. */
  readonly caseKind: object;
}

/** The processes of an application, as far as a plan depends on them. */
export interface Deployment {
  /** The application's own name. */
  readonly name?: string;
  /** Number of instances, named `app-0`, `app-1`, … */
  readonly instances: number;
  /** Mean time between additional kills of an instance, in µs; absent: there are none. */
  readonly killEveryUs?: number;
  /** Whose behaviour the cluster has; absent: TiDB's. */
  readonly database?: Dialect;
}

const NAME = /^[a-z][a-z0-9]*(-[a-z0-9]+)*$/;

/** Why a value is not a valid case definition; undefined if it is one. */
export function problemOfCase(value: unknown): string | undefined {
  if (typeof value !== 'object' || value === null) return 'the definition must be an object';
  const members: Partial<Record<keyof CaseDefinition, unknown>> = value;
  const { name, summary, tables, concurrency = 1, client, finalReads = [], rules } = members;
  if (typeof name !== 'string' || !NAME.test(name)) {
    return '"name" must be lower case with dashes, such as my-case';
  }
  // `defineApp` has validated the rest.
  if ('caseKind' in value) return undefined;
  if (typeof summary !== 'string') return '"summary" must be a string';
  if (!Array.isArray(tables)) return '"tables" must be a list of statements';
  if (!Number.isInteger(concurrency) || Number(concurrency) < 1) {
    return '"concurrency" must be an integer of at least 1';
  }
  if (typeof client !== 'function') return '"client" must be a function';
  if (!Array.isArray(finalReads)) return '"finalReads" must be a list of operations';
  const all = typeof rules === 'object' && rules !== null ? Object.values(rules) : [];
  if (all.length === 0 || all.some((rule) => typeof rule !== 'function')) {
    return '"rules" must be an object with a function for each rule';
  }
  return undefined;
}

/** One operation of a case: a transaction, and its entry in the history. */
export interface Operation<OfSession extends Session = Session> {
  /** Name of the operation in the history: `transfer`, `read`. */
  readonly f: string;
  /** The request; recorded as the operation's value if it does not succeed. */
  readonly value: unknown;
  /** Runs the statements between BEGIN and COMMIT, and returns the value to record. */
  perform(session: OfSession): Promise<unknown>;
}

/** The values of a row by position, and by the names of their columns: `row[0]`, `row.qty`. */
export type NamedRow = readonly Datum[] & Readonly<Record<string, Datum>>;

export interface NamedResult extends QueryResult {
  readonly rows: readonly NamedRow[];
}

/** The session that the operations of a user-defined case receive. */
export interface NamedSession extends Session {
  execute(sql: string, params?: readonly Parameter[]): Promise<NamedResult>;
}

/**
 * A seeded random stream. Each client has its own, so clients do not affect each other's values.
 */
export interface CaseRandom {
  /** A uniform integer in `[0, bound)`. */
  nextInt(bound: number): number;
  /** A uniform integer in `[0, 2^63)`. */
  nextInt63(): bigint;
}

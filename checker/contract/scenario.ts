/** Something that happens to a statement besides its breach. */
export const SECOND_EVENTS = [
  'full storage',
  'KILL',
  'time limit',
  'disconnect',
  'slow reader',
  'server limit',
  'forced spill',
  'forced cancellation',
] as const;

export type SecondEvent = (typeof SECOND_EVENTS)[number];

/** The global variable that lets operators spill, and its assignment in `ServerSettings`. */
export const SPILL_VARIABLE = 'tidb_enable_tmp_storage_on_oom';
export const SPILLS_OFF = `${SPILL_VARIABLE} = OFF`;

/** Settings of the whole server, which Wavetank changes only on servers of its own. */
export interface ServerSettings {
  /** `tmp-storage-quota` of the configuration file, in bytes; absent: ample. */
  readonly tmpStorageQuotaBytes?: number;
  /** Assignments of global variables, such as `tidb_enable_tmp_storage_on_oom = OFF`. */
  readonly globals?: readonly string[];
}

/**
 * How a client receives a result: as text, from a prepared statement, or through a cursor. To
 * reopen a cursor, the client fetches one row and then executes the query again.
 */
export const PROTOCOLS = ['text', 'prepared', 'cursor', 'reopened cursor'] as const;

export type Protocol = (typeof PROTOCOLS)[number];

/** What sets a statement's quota, if not the session variable. A binding adds the hint SET_VAR. */
export type QuotaSource = 'global variable' | 'MEMORY_QUOTA' | 'SET_VAR' | 'binding';

/** How a statement can end because of its quota, the best first. */
export const QUOTA_OUTCOMES = ['completed', 'spilled', 'cancelled'] as const;

export type QuotaOutcome = (typeof QUOTA_OUTCOMES)[number];

/** What a statement did on the base of a run with `--base`, where the build did otherwise. */
export interface BaseOutcome {
  /** How it ended there. */
  readonly outcome: QuotaOutcome;
  /** Its quota there, in bytes: clearly smaller than on the build, or larger if it `escapes`. */
  readonly quotaBytes: number;
  /** The operators that may cause the difference. */
  readonly operators: readonly string[];
  /** Present if it completes in memory on the build. Otherwise it ends worse there. */
  readonly escapes?: true;
  /** Present if that operator tracks more memory on the build, even without pressure. */
  readonly holdsMore?: true;
  /** The code of its cancellation there, if the build has that code only in the text of error 1105. */
  readonly errorCode?: number;
  /** Present if it ends alike on both builds under the same quota, and only a figure differs. */
  readonly figure?: BaseFigure;
}

/** A figure of an execution that clearly differs between the build and its base. */
export interface BaseFigure {
  /** Its peak of tracked memory or of temporary storage in bytes, or its time. */
  readonly name: 'memory' | 'disk' | 'seconds';
  /** Present if it is the memory of this operator in EXPLAIN ANALYZE. */
  readonly operator?: string;
  /** Of the values on the base, the one that is nearest to those on the build. */
  readonly value: number;
  /** The middle between both builds. An execution beyond it has the finding. */
  readonly limit: number;
}

/** Everything that repeats an execution on an empty database. */
export interface Scenario {
  /** Statements that create and fill its tables. */
  readonly setup: readonly string[];
  /** Present if it is part of a user's script: it creates its databases, and may commit. */
  readonly isScript?: true;
  /** Present if `setup` lacks rows of its tables, because they are a user's or the ledger's. */
  readonly lacksRows?: true;
  /** Statements that create those rows, if they were saved. A finding has them in its `setup`. */
  readonly savedRows?: readonly string[];
  /** SET statements of its session. */
  readonly settings: readonly string[];
  /** The earlier statements of its transaction, from BEGIN on; none under autocommit. */
  readonly past: readonly string[];
  /** The statement under pressure. It may mark values as parameters (`scenario-sql.ts`). */
  readonly sql: string;
  /** An equivalent query with another plan, if that gives the expected result. */
  readonly referenceSql?: string;
  /** Whether the order of its rows is part of the result. */
  readonly isOrdered?: boolean;
  /** A query for a checksum of the rows that its transaction has written. */
  readonly contents?: string;
  /** Absent: `text`. */
  readonly protocol?: Protocol;
  /** Its `tidb_mem_quota_query`, or for ANALYZE its `tidb_mem_quota_analyze`, in bytes. */
  readonly quotaBytes: number;
  /** Absent: the session variable. */
  readonly quotaSource?: QuotaSource;
  /** How often the session executes it under that pressure; absent: once. Only a read has more. */
  readonly executions?: number;
  /** Its second event, if it has one. */
  readonly event?: SecondEvent;
  /** When that happens: after so many ms, or at that allocation if it is forced. */
  readonly eventAt?: number;
  /** The settings that the server needs. */
  readonly server?: ServerSettings;
  /** Present if it is judged by what it did on another build. It then cannot be reduced. */
  readonly onBase?: BaseOutcome;
  /** The operator that is known to hold most of its memory. It then cannot be reduced either. */
  readonly mustSpill?: string;
  /**
   * Present if it keeps growing while the heap stays above the server limit, and the other sessions
   * retry what is cancelled. It then cannot be reduced either.
   */
  readonly mustCancel?: true;
}

/** The scenario with nothing left of its pressure but its quota. */
export function withOnlyQuota(scenario: Scenario): Scenario {
  const { event: _a, eventAt: _b, quotaSource: _c, executions: _d, ...rest } = scenario;
  return rest;
}

/** The scenario with each of its statements rewritten. */
export function withStatements(scenario: Scenario, rewrite: (sql: string) => string): Scenario {
  const { setup, settings, past, sql } = scenario;
  const all = (statements: readonly string[]): string[] => statements.map((one) => rewrite(one));
  return {
    ...scenario,
    setup: all(setup),
    settings: all(settings),
    past: all(past),
    sql: rewrite(sql),
  };
}

/** Equal for scenarios that can follow each other without a restart, and without new tables. */
export function environmentOf(scenario: Scenario | undefined): string {
  return JSON.stringify([scenario?.server, scenario?.setup]);
}

/** The scenario for an empty database, if the rows that it has borrowed were saved. */
export function withSavedRows(scenario: Scenario): Scenario {
  const { savedRows, lacksRows: _, ...rest } = scenario;
  return savedRows === undefined ? scenario : { ...rest, setup: [...savedRows, ...rest.setup] };
}

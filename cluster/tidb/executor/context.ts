import type { Bugs } from '../../shared/bugs.ts';
import { Dictionary } from '../../shared/columns/dictionary.ts';
import type { Costs } from '../../shared/costs.ts';
import type { Parameter } from '../../shared/datum.ts';
import type { Profile, ProfileName } from '../../shared/profiles.ts';
import type { Peer, Warning } from '../../shared/session.ts';
import type { Cpu, Rng, Wait } from '../../sim/index.ts';
import type { Chunk } from '../chunk.ts';
import type { StatementMemory } from '../memory/statement-memory.ts';
import type { AutoIds } from '../schema/auto-ids.ts';
import type { SqlType } from '../schema/catalog-type.ts';
import type { StatementSettings } from '../settings/statement-settings.ts';
import type { LiteralValue, VariableScope } from '../sql/ast/ast.ts';
import type { Interruption, Transaction } from '../transaction.ts';
import type { RuntimeStats } from './explain/runtime-stats.ts';
import type { Naps } from './expression/functions/sleep.ts';
import type { Value } from './expression/value.ts';
import { TABLE_BYTES, type TableBytes } from './go-map-bytes.ts';
import type { LinkedRow } from './write/write-row.ts';

/** The session as the functions of SQL see it. */
export interface SessionView {
  readonly connectionId: number;
  readonly peer: Peer;
  readonly database: string;
  readonly version: ProfileName;
  readonly profile: Profile;
  /** Node-wide source of row ids and AUTO_INCREMENT values. */
  readonly ids: AutoIds;
  userVariable(name: string): { readonly value: Value; readonly type: SqlType } | undefined;
  setUserVariable(name: string, value: Value, type: SqlType): void;
  /** Throws 1193, and 1238 for a scope that it has no value in. */
  systemVariable(
    name: string,
    scope?: VariableScope,
  ): { readonly value: Value; readonly type: SqlType };
  readonly lastInsertId: number | bigint;
  /** ROW_COUNT(): rows that the statement before this one changed, or -1 if it gave rows. */
  readonly rowCount: number;
  /** FOUND_ROWS(): how many rows the last statement gave that gives any. */
  readonly foundRows: number;
  /** Source of RAND() and UUID(). */
  readonly random: Rng;
  readonly settings: StatementSettings;
  /** A transaction is open: the statement is not one by itself. */
  readonly inTransaction: boolean;
  /** Timestamp that all reads of the open transaction have in common, if they do. */
  readonly snapshot?: number | undefined;
  /** Holds the error by which KILL ends the running statement. */
  readonly interruption: Interruption;
}

/** Number of warnings that SHOW WARNINGS keeps. */
const MAX_WARNINGS = 64;

/** The result of a subquery: of the whole statement's, or of the row it is run for. */
export interface SubqueryResult {
  readonly types: readonly SqlType[];
  readonly rows: readonly (readonly Value[])[];
}

/** Surroundings of a statement; every attempt to run it has its own. */
type ContextOptions = Pick<
  StatementContext,
  'session' | 'cpu' | 'costs' | 'bugs' | 'literals' | 'params' | 'nowUs' | 'warnings' | 'memory'
>;

/** All that the operators of one statement share while it runs. Source: TiDB `StatementContext`. */
export class StatementContext {
  readonly session: SessionView;
  readonly cpu: Cpu;
  readonly costs: Costs;
  readonly bugs: Bugs;
  readonly literals: readonly LiteralValue[];
  readonly params: readonly Parameter[];
  /** NOW(): µs since 1970, as the session's clocks show it. */
  readonly nowUs: number;
  readonly warnings: Warning[];
  /** Memory of the statement: the trackers its operators charge, its actions, its files. */
  readonly memory: StatementMemory;
  /** Rows changed so far. */
  affectedRows = 0;
  /** Rows that were to be changed and stayed as they were. */
  unchangedRows = 0;
  /** Set by a statement that tells how many rows it was given, or found. */
  tells: 'records' | 'matches' | undefined = undefined;
  /** Rows that an INSERT was given. */
  records = 0;
  /** LAST_INSERT_ID() from now on: the first AUTO_INCREMENT value that was generated. */
  generatedId: number | bigint | undefined = undefined;
  /** The last value that was given for the AUTO_INCREMENT column. */
  givenId: number | bigint = 0;
  /** Results of subqueries by their number in the plan. */
  readonly subqueries: SubqueryResult[] = [];
  /** Columns of surrounding queries as the subqueries being run see them, by slot. */
  readonly correlated: Value[] = [];
  /** Row that VALUES(column) of ON DUPLICATE KEY UPDATE speaks of. */
  inserted: readonly Value[] = [];
  /** Set while EXPLAIN ANALYZE measures the operators. */
  runtime: RuntimeStats | undefined = undefined;
  /** Snapshot that readers use, unless they are under a FOR UPDATE. */
  readTs = 0;
  /** Set while something is computed again after a SLEEP. */
  naps: Naps | undefined = undefined;
  /** Work done and not paid for yet, µs. */
  unpaidUs = 0;
  /** Timestamp with which FOR UPDATE and changes of rows lock. */
  forUpdateTs = 0;
  lockWaitUs = 0;
  retry = false;
  /** A value that does not fit is an error, not a warning: changes of rows, unless IGNORE. */
  strict = false;
  changes = false;
  /** IGNORE: a row that may not be changed stays, with a warning. */
  ignores = false;
  /** Changed rows whose foreign keys are still to be looked at. */
  readonly linkedRows: LinkedRow[] = [];
  /** It is run on behalf of another statement, for a foreign key. */
  isPart = false;
  /** NULL is an error where none may be. */
  strictNulls = true;
  /** Effect of a division by zero, beside the result NULL. */
  byZero: 'error' | 'warning' | 'nothing' = 'warning';
  private transaction: Transaction | undefined = undefined;
  private strings: Dictionary | undefined = undefined;
  private parts: Map<object, unknown> | undefined = undefined;

  constructor(options: ContextOptions, warnings = options.warnings) {
    this.session = options.session;
    this.cpu = options.cpu;
    this.costs = options.costs;
    this.bugs = options.bugs;
    this.literals = options.literals;
    this.params = options.params;
    this.nowUs = options.nowUs;
    this.warnings = warnings;
    this.memory = options.memory;
  }

  /** The transaction; a statement that reads or writes tables is never run without one. */
  get txn(): Transaction {
    if (this.transaction === undefined)
      throw new Error('this statement runs without a transaction');
    return this.transaction;
  }

  /** Whether it has to do with tables: all others run without a transaction. */
  get readsTables(): boolean {
    return this.transaction !== undefined;
  }

  /** Whether FOR UPDATE locks: not in a statement that is a transaction by itself. */
  get locksRows(): boolean {
    return this.session.inTransaction || this.isPart;
  }

  enter(txn: Transaction, readTs: number, forUpdateTs: number): void {
    this.transaction = txn;
    this.readTs = readTs;
    this.forUpdateTs = forUpdateTs;
  }

  /** Strings that this statement makes up; forgotten with it, unlike those of the cluster. */
  get scratch(): Dictionary {
    this.strings ??= new Dictionary();
    return this.strings;
  }

  /** State that several operators share while they run, by the part of the plan that it is for. */
  get shared(): Map<object, unknown> {
    this.parts ??= new Map();
    return this.parts;
  }

  /** The simulation's clock, µs. */
  get clockUs(): number {
    return this.memory.process.world.nowUs;
  }

  get tableBytes(): TableBytes {
    return TABLE_BYTES[this.memory.profile.name];
  }

  /** A system variable that is a number or a switch. */
  variable(name: string): number {
    return Number(this.session.systemVariable(name).value);
  }

  warn(code: number, message: string, level: Warning['level'] = 'Warning'): void {
    if (this.warnings.length < MAX_WARNINGS) this.warnings.push({ level, code, message });
  }
}

export type Evaluate = (ctx: StatementContext, chunk: Chunk, row: number) => Value;

/** An expression made ready to run. */
export interface Compiled {
  readonly type: SqlType;
  readonly evaluate: Evaluate;
  /** Column of the chunk that this merely repeats. */
  readonly column: number | undefined;
  /** Does not look at the row. */
  readonly constant: boolean;
  /** Column of the chunk of which this is IS NOT NULL. */
  readonly notNull?: number;
  /** As EXPLAIN spells it; absent unless it asks. */
  readonly text?: string;
  /** Its name in the error of an overflow: `test.t.a`. */
  readonly name?: string;
  /** The integer this is in every execution: a literal that the statement's shape holds. */
  readonly literal?: number | bigint;
}

/** A chunk without columns: the row that constants are computed on. */
export const NO_ROW: Chunk = { columns: [], length: 1 };

export function constantValue(compiled: Compiled, ctx: StatementContext): Value {
  return compiled.evaluate(ctx, NO_ROW, 0);
}

/** Work of less than this is not worth an event of its own. */
export const LEAST_CHARGE_US = 50;

/**
 * Pays for an operator's work on some rows; an amount too small to be paid by itself is left for
 * the next time. Throws the error of a KILL.
 */
export function* chargeWork(ctx: StatementContext, rows: number): Wait<void> {
  const { error } = ctx.session.interruption;
  if (error !== undefined) throw error;
  ctx.unpaidUs += rows * ctx.costs.executorRowUs;
  const us = Math.round(ctx.unpaidUs);
  if (us < LEAST_CHARGE_US) return;
  ctx.unpaidUs = 0;
  yield* ctx.cpu.run(us);
}

import type { Bugs } from '../../shared/bugs.ts';
import { Dictionary } from '../../shared/columns/dictionary.ts';
import type { Costs } from '../../shared/costs.ts';
import type { Parameter } from '../../shared/datum.ts';
import type { Profile, ProfileName } from '../../shared/profiles.ts';
import type { ConnectedClient, Warning } from '../../shared/session.ts';
import type { Cpu, Rng, Wait } from '../../sim/index.ts';
import type { Chunk } from '../chunk.ts';
import type { StatementMemory } from '../memory/statement-memory.ts';
import type { MysqlTransaction } from '../mysql/index.ts';
import type { AutoIds } from '../schema/auto-ids.ts';
import type { SqlType } from '../schema/catalog-type.ts';
import type { StatementSettings } from '../settings/statement-settings.ts';
import type { LiteralValue, VariableScope } from '../sql/ast/ast.ts';
import type { Interruption, Transaction } from '../transaction.ts';
import type { UserLocks } from '../user-locks.ts';
import type { RuntimeStats } from './explain/runtime-stats.ts';
import type { CallReplay } from './expression/blocking-call.ts';
import type { Value } from './expression/value.ts';
import { TABLE_BYTES, type TableBytes } from './go-map-bytes.ts';
import type { LinkedRow } from './write/write-row.ts';

/** The session state that SQL functions can read. */
export interface SessionView {
  readonly connectionId: number;
  readonly peer: ConnectedClient;
  readonly database: string;
  readonly version: ProfileName;
  readonly profile: Profile;
  /** Node-wide source of row ids and AUTO_INCREMENT values. */
  readonly ids: AutoIds;
  userVariable(name: string): { readonly value: Value; readonly type: SqlType } | undefined;
  setUserVariable(name: string, value: Value, type: SqlType): void;
  /** Throws 1193 for an unknown variable, and 1238 for the wrong scope. */
  systemVariable(
    name: string,
    scope?: VariableScope,
  ): { readonly value: Value; readonly type: SqlType };
  readonly lastInsertId: number | bigint;
  /** ROW_COUNT(): rows that the previous statement changed, or -1 if it was a query. */
  readonly rowCount: number;
  /** FOUND_ROWS(): rows returned by the last query. */
  readonly foundRows: number;
  /** Source of RAND() and UUID(). */
  readonly random: Rng;
  /** The locks of GET_LOCK. */
  readonly userLocks: UserLocks;
  readonly settings: StatementSettings;
  /** A transaction is open, so the statement does not autocommit. */
  readonly inTransaction: boolean;
  /** The open transaction's snapshot timestamp; undefined under READ COMMITTED. */
  readonly snapshot?: number | undefined;
  /** With MySQL's behaviour: the row locks and the snapshot of the current transaction. */
  readonly mysql?: MysqlTransaction | undefined;
  /** A plain SELECT takes shared locks. */
  readonly locksReads?: boolean;
  /** Holds the error by which KILL ends the running statement. */
  readonly interruption: Interruption;
  /** The CPU time that the operators of all its statements have used. */
  cpuUs: number;
  /** An earlier statement has left full-size chunks, with which the next ones start. */
  hasFullChunks?: boolean;
}

/** Number of warnings that SHOW WARNINGS keeps. */
const MAX_WARNINGS = 64;

/** The result of a subquery: for the whole statement, or for the current outer row. */
export interface SubqueryResult {
  readonly types: readonly SqlType[];
  readonly rows: readonly (readonly Value[])[];
}

/** The environment of a statement. Each attempt gets a new context. */
type ContextOptions = Pick<
  StatementContext,
  'session' | 'cpu' | 'costs' | 'bugs' | 'literals' | 'params' | 'nowUs' | 'warnings' | 'memory'
>;

/**
 * State that the operators of one statement share while it runs. Source: TiDB `StatementContext`.
 */
export class StatementContext {
  readonly session: SessionView;
  readonly cpu: Cpu;
  readonly costs: Costs;
  readonly bugs: Bugs;
  readonly literals: readonly LiteralValue[];
  readonly params: readonly Parameter[];
  /** NOW(): µs since 1970, in the session's time zone. */
  readonly nowUs: number;
  readonly warnings: Warning[];
  /** The statement's memory trackers, actions and spill files. */
  readonly memory: StatementMemory;
  /** Rows changed so far. */
  affectedRows = 0;
  /** Rows that matched but already had their new values. */
  unchangedRows = 0;
  /** The kind of info message in the OK packet: `Records: …` or `Rows matched: …`. */
  infoKind: 'records' | 'matches' | undefined = undefined;
  /** Number of input rows of an INSERT. */
  records = 0;
  /** The new LAST_INSERT_ID(): the first generated AUTO_INCREMENT value. */
  generatedId: number | bigint | undefined = undefined;
  /** The last explicit value for the AUTO_INCREMENT column. */
  givenId: number | bigint = 0;
  /** Results of subqueries by their number in the plan. */
  readonly subqueries: SubqueryResult[] = [];
  /** Current values of the correlated columns, by slot. */
  readonly correlated: Value[] = [];
  /** The row that VALUES(column) refers to in ON DUPLICATE KEY UPDATE. */
  inserted: readonly Value[] = [];
  /** Set while EXPLAIN ANALYZE measures the operators. */
  runtime: RuntimeStats | undefined = undefined;
  /** Read timestamp of non-locking reads. */
  readTs = 0;
  /** Set while an expression is re-evaluated after a blocking call. */
  replay: CallReplay | undefined = undefined;
  /** CPU time used but not yet spent on the virtual clock, µs. */
  pendingUs = 0;
  /** Timestamp at which FOR UPDATE and DML read and lock. */
  forUpdateTs = 0;
  lockWaitUs = 0;
  /** This attempt is a retry after a lock conflict. */
  retry = false;
  /** An invalid value is an error, not a warning. Set for DML without IGNORE. */
  strict = false;
  /** The statement is DML. */
  isDml = false;
  /** IGNORE: a row that cannot be changed is skipped with a warning. */
  ignores = false;
  /** Changed rows whose foreign keys have yet to be checked. */
  readonly linkedRows: LinkedRow[] = [];
  /** The statement runs inside another one, as a foreign key check or cascade. */
  isNested = false;
  /** NULL in a NOT NULL column is an error. */
  strictNulls = true;
  /** The effect of a division by zero, besides returning NULL. */
  onDivisionByZero: 'error' | 'warning' | 'nothing' = 'warning';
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

  /** Whether it accesses tables. Other statements run without a transaction. */
  get readsTables(): boolean {
    return this.transaction !== undefined;
  }

  /** Whether FOR UPDATE takes locks; in TiDB it does not under autocommit. */
  get locksRows(): boolean {
    return this.session.inTransaction || this.isNested || this.session.mysql !== undefined;
  }

  enter(txn: Transaction, readTs: number, forUpdateTs: number): void {
    this.transaction = txn;
    this.readTs = readTs;
    this.forUpdateTs = forUpdateTs;
  }

  /** Dictionary for computed strings. Unlike the cluster's, it is dropped with the statement. */
  get scratch(): Dictionary {
    this.strings ??= new Dictionary();
    return this.strings;
  }

  /** Run-time state that several operators share, keyed by a plan object. */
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

  /** The value of a numeric or boolean system variable. */
  variable(name: string): number {
    return Number(this.session.systemVariable(name).value);
  }

  warn(code: number, message: string, level: Warning['level'] = 'Warning'): void {
    if (this.warnings.length < MAX_WARNINGS) this.warnings.push({ level, code, message });
  }
}

export type Evaluate = (ctx: StatementContext, chunk: Chunk, row: number) => Value;

/** A compiled expression. */
export interface Compiled {
  readonly type: SqlType;
  readonly evaluate: Evaluate;
  /** Set if the expression is a plain reference to this column. */
  readonly column: number | undefined;
  /** The value does not depend on the row. */
  readonly constant: boolean;
  /** Set if the expression is IS NOT NULL of this column. */
  readonly notNull?: number;
  /** Its text in EXPLAIN; set only when planning for EXPLAIN. */
  readonly text?: string;
  /** Its name in an overflow error: `test.t.a`. */
  readonly name?: string;
  /** Set if it is an integer literal that is part of the statement's shape, so never varies. */
  readonly literal?: number | bigint;
}

/** A one-row chunk without columns, on which constants are evaluated. */
export const NO_ROW: Chunk = { columns: [], length: 1 };

export function constantValue(compiled: Compiled, ctx: StatementContext): Value {
  return compiled.evaluate(ctx, NO_ROW, 0);
}

/** CPU time below this is not worth a scheduler event. */
export const MIN_CPU_SLICE_US = 50;

/**
 * Spends the CPU time for processing some rows. Small amounts are accumulated until the next call.
 * Throws if the statement has been killed.
 */
export function* spendCpu(ctx: StatementContext, rows: number): Wait<void> {
  const { error } = ctx.session.interruption;
  if (error !== undefined) throw error;
  ctx.pendingUs += rows * ctx.costs.executorRowUs;
  const us = Math.round(ctx.pendingUs);
  if (us < MIN_CPU_SLICE_US) return;
  ctx.pendingUs = 0;
  ctx.session.cpuUs += us;
  yield* ctx.cpu.run(us);
}

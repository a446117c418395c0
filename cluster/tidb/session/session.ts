import { ER } from '../../../base/error-codes.ts';
import type { Datum, Parameter } from '../../shared/datum.ts';
import { ConnectionLost, SqlError } from '../../shared/errors.ts';
import type { Profile, ProfileName } from '../../shared/profiles.ts';
import type { ConnectedClient, QueryResult, Warning } from '../../shared/session.ts';
import { Rng, sleep, type Wait } from '../../sim/index.ts';
import type { StatementContext } from '../executor/context.ts';
import type { RuntimeStats } from '../executor/explain/runtime-stats.ts';
import type { Value } from '../executor/expression/value.ts';
import type { SystemTable } from '../information-schema/described-table.ts';
import { SessionMemory } from '../memory/index.ts';
import { errorOf, recoverPanic } from '../memory/panic.ts';
import { EXEC_STATEMENT, RECORD_SET_NEXT } from '../memory/recover-sites.ts';
import type { MysqlTransaction } from '../mysql/index.ts';
import type { TidbNode } from '../node.ts';
import { okResult } from '../ok-result.ts';
import type { Plannable, Planned } from '../planner/index.ts';
import type { AutoIds } from '../schema/auto-ids.ts';
import type { SchemaStore } from '../schema/catalog.ts';
import type { SqlType } from '../schema/catalog-type.ts';
import { checkNoopFeature } from '../settings/checks.ts';
import type { VariableValue } from '../settings/global-variables.ts';
import { setHinted } from '../settings/hinted-variables.ts';
import { SessionVariables } from '../settings/session-variables.ts';
import type { StatementSettings } from '../settings/statement-settings.ts';
import { itemNode, limitNode, selectNode } from '../sql/ast/nodes.ts';
import { isQuery } from '../sql/ast/walk.ts';
import type {
  Begin,
  CachedText,
  Expression,
  Select,
  Statement,
  VariableScope,
} from '../sql/index.ts';
import { explainPlan, explainStatement } from '../statement/explain-statement.ts';
import type { StatementSource } from '../statement/observer.ts';
import { isPlannable, PreparedStatements } from '../statement/prepared-statements.ts';
import {
  type StatementExecution,
  type StatementOutcome,
  StatementRunner,
} from '../statement/run-statement.ts';
import { isSingleKeyRead } from '../statement/single-key-read.ts';
import { runUnplanned } from '../statement/unplanned-statement.ts';
import { type Interruption, interrupt } from '../transaction.ts';
import { UserLocks } from '../user-locks.ts';
import { Diagnostics } from './diagnostics.ts';
import { logCommandFailed } from './failed-command-log.ts';
import { SessionMemorySettings } from './memory-settings.ts';
import { SessionTransaction } from './session-transaction.ts';
import { staleReadTs, statementStaleTs } from './stale-read.ts';
import { sessionStateVariable } from './state-variables.ts';
import type { BoundStatement, StatementSession } from './statement-session.ts';
import { withinMs } from './time-limit.ts';
import { withVersionWording } from './version-wording.ts';

const MULTI_STATEMENT_DISABLED =
  "client has multi-statement capability disabled. Run SET GLOBAL tidb_multi_statement_mode='ON' " +
  'after you understand the security risk';

/** The raw outcome of a statement: a plan's outcome, a result, or nothing. */
type Ending = StatementOutcome | QueryResult | undefined;

const WITH_ROWS: ReadonlySet<Statement['kind']> = new Set(['select', 'set-operation', 'explain']);

/**
 * One connection, with its variables, transaction and warnings. SQL goes from `execute` through
 * `executeTracked` to `runPlannable`, or to `runUnplanned` for statements without a plan. Source:
 * TiDB `session/session.go`, `server/conn.go`.
 */
export class SqlSession implements StatementSession {
  readonly variables: SessionVariables;
  readonly memory: SessionMemory;
  readonly txn: SessionTransaction;
  readonly userLocks: UserLocks;
  database = 'test';
  lastInsertId: number | bigint = 0;
  rowCount = 0;
  foundRows = 0;
  cpuUs = 0;
  readonly diagnostics = new Diagnostics();
  readonly interruption: Interruption = { error: undefined };
  running: string | undefined = undefined;
  /** The most recent statement that had a plan. */
  private planned: BoundStatement | undefined = undefined;
  sinceUs: number;
  /** When it last received KILL, or reached its `wait_timeout`. */
  killedUs = -1;
  /** Of its latest statement with a plan; 0 if that had none. */
  timeLimitUs = 0;
  private closed = false;
  private stream: Rng | undefined = undefined;
  /** Killed or disconnected: the session closes as soon as its statement ends. */
  private isClosing = false;
  private readonly runner: StatementRunner;
  private readonly userVariables = new Map<string, { value: Value; type: SqlType }>();
  readonly prepared: PreparedStatements;
  /** The timestamp of the stale read that is being planned. */
  private staleTs: number | undefined = undefined;

  /** @param hangUp closes the connection */
  constructor(
    readonly node: TidbNode,
    readonly connectionId: number,
    readonly peer: ConnectedClient,
    private readonly hangUp: () => void,
  ) {
    const { process, storage, shared, bugs } = node.parts;
    this.sinceUs = process.world.nowUs;
    this.variables = new SessionVariables(shared.globals, (name) =>
      sessionStateVariable(this, name),
    );
    this.txn = new SessionTransaction({
      storage,
      schema: shared.schema,
      bugs,
      savepoints: this.profile.sql.savepoints,
      variables: this.variables,
      interruption: this.interruption,
      process,
      rowLocks: shared.rowLocks,
    });
    this.userLocks = new UserLocks(storage, () => process.world.nowUs);
    this.memory = new SessionMemory(node.memory, connectionId, new SessionMemorySettings(this));
    this.interruption.memory = this.memory;
    this.prepared = new PreparedStatements(node, this);
    this.runner = new StatementRunner(node, this);
    node.sessions.set(connectionId, this);
    this.watchIdle();
  }

  get warnings(): Warning[] {
    return this.diagnostics.warnings;
  }

  get settings(): StatementSettings {
    return this.variables.settings;
  }

  get autocommits(): boolean {
    return this.settings.autocommits;
  }

  get inTransaction(): boolean {
    return this.txn.isOpen;
  }

  get snapshot(): number | undefined {
    return this.staleTs ?? this.txn.snapshot;
  }

  get mysql(): MysqlTransaction | undefined {
    return this.txn.mysql;
  }

  get locksReads(): boolean {
    return this.txn.locksReads;
  }

  get isReading(): boolean {
    const { statement } = this.planned ?? {};
    return statement?.kind === 'set-operation' || (statement?.kind === 'select' && !statement.lock);
  }

  get profile(): Profile {
    return this.node.parts.profile;
  }

  get version(): ProfileName {
    return this.profile.name;
  }

  get ids(): AutoIds {
    return this.node.ids;
  }

  get schema(): SchemaStore {
    return this.node.parts.shared.schema;
  }

  get random(): Rng {
    const { world, node, incarnation } = this.node.parts.process;
    this.stream ??= new Rng(world.seed, `sql/${node}/${incarnation}/${this.connectionId}`);
    return this.stream;
  }

  userVariable(name: string): { readonly value: Value; readonly type: SqlType } | undefined {
    return this.userVariables.get(name.toLowerCase());
  }

  setUserVariable(name: string, value: Value, type: SqlType): void {
    this.userVariables.set(name.toLowerCase(), { value, type });
  }

  systemVariable(name: string, scope?: VariableScope): VariableValue {
    return this.variables.read(name, scope);
  }

  /**
   * Starts running one or more statements; the result is that of the last. The caller must call
   * `ended` afterwards, even if this throws.
   *
   * @param single reject multiple statements with error 8130
   */
  execute(sql: string, params: readonly Parameter[], single: boolean): Wait<QueryResult> {
    this.setActivity(sql);
    this.txn.recordSql(sql);
    this.node.expensive.began();
    return this.executeText(sql, params, single);
  }

  /** Finishes a command; returns the error to send to the client, if any. */
  ended(error: unknown): unknown {
    if (error instanceof SqlError) {
      this.schema.unsupported.remember(this.running ?? '', this.database, error);
      logCommandFailed(this, error);
    }
    this.setActivity(undefined);
    return this.isClosing ? new ConnectionLost('the connection was killed') : error;
  }

  watchIdle(): void {
    const { process } = this.node.parts;
    const seconds = this.variables.number('wait_timeout');
    if (seconds === 0 || seconds === STANDARD_IDLE_SECONDS) return;
    const idleUs = (): number =>
      this.running === undefined ? process.world.nowUs - this.sinceUs : 0;
    process.after(Math.max(1, seconds * 1_000_000 - idleUs()), () => {
      if (this.closed || this.variables.number('wait_timeout') !== seconds) return;
      if (idleUs() >= seconds * 1_000_000) this.kill('connection');
      else this.watchIdle();
    });
  }

  private setActivity(running: string | undefined): void {
    this.running = running;
    this.sinceUs = this.node.parts.process.world.nowUs;
    this.interruption.error = undefined;
  }

  /** KILL. An idle connection is closed at once. */
  kill(target: 'connection' | 'query'): void {
    this.killedUs = this.node.parts.process.world.nowUs;
    if (target === 'connection') this.node.killedConnections.add(this.connectionId);
    if (this.running !== undefined) {
      interrupt(
        this.interruption,
        new SqlError(ER.QUERY_INTERRUPTED, 'Query execution was interrupted'),
      );
      this.isClosing ||= target === 'connection';
    } else if (target === 'connection') this.hangUp();
  }

  /** Waits for a running statement, which would otherwise lose its transaction and autocommit. */
  close(): void {
    this.isClosing = true;
    if (this.running !== undefined) return;
    this.closed = true;
    this.node.sessions.delete(this.connectionId);
    this.txn.rollback();
    this.userLocks.releaseAll();
    this.memory.close();
  }

  executeText(sql: string, params: readonly Parameter[], single = false): Wait<QueryResult> {
    const text = this.parsed(sql);
    const { statements, literals, parameterCount: marks } = text;
    if (marks !== params.length) throw new SqlError(ER.WRONG_PARAM_COUNT, 'Wrong parameter count');
    if (single && statements.length > 1)
      throw new SqlError(ER.MULTI_STATEMENT_DISABLED, MULTI_STATEMENT_DISABLED);
    const [statement] = statements;
    if (statement === undefined || statements.length > 1) return this.executeAll(text, params);
    return this.executeTracked({ statement, literals, params });
  }

  /** Throws a ParseError, which is appended to the previous statement's warnings. */
  private parsed(sql: string): CachedText {
    try {
      return this.node.statements.lookup(sql);
    } catch (error) {
      this.diagnostics.failed(error);
      throw error;
    }
  }

  private *executeAll(text: CachedText, params: readonly Parameter[]): Wait<QueryResult> {
    const results: QueryResult[] = [];
    try {
      const { statements, literals } = text;
      for (const statement of statements) {
        results.push(yield* this.executeTracked({ statement, literals, params }));
      }
    } catch (error) {
      if (error instanceof SqlError) error.earlier = results;
      throw error;
    }
    const last = results.pop() ?? okResult();
    return results.length === 0 ? last : { ...last, earlier: results };
  }

  /**
   * Runs a statement with memory tracking, which ends however the statement does. A quota panic in
   * the connection's task is recovered here. A deadlock, unlike other errors, rolls back the whole
   * transaction. A statement run by EXECUTE shares the EXECUTE's memory.
   */
  private *executeTracked(bound: BoundStatement): Wait<QueryResult> {
    const { diagnostics, memory, node } = this;
    const { costs, bugs } = node.parts;
    yield* node.cpu.run(costs.parseUs + costs.planUs + costs.executeUs);
    if (memory.current !== undefined) return yield* this.executeNested(bound);
    diagnostics.begin(bound.statement);
    const undo = setHinted(this, bound.statement);
    memory.begin(bound.statement);
    let failure: unknown;
    let result: QueryResult | undefined;
    try {
      result = this.resultOf(yield* this.executeOne(bound));
      const returnsRows = result.columns.length > 0;
      this.rowCount = returnsRows ? -1 : result.affectedRows;
      if (returnsRows) this.foundRows = result.rows.length;
      return result;
    } catch (error) {
      const isCancelled = isCancel(errorOf(error));
      const hangs = isCancelled && bugs.has('mem.cancelHangs');
      while (hangs) yield* sleep(node.parts.process, 60_000_000);
      const ends = isCancelled && bugs.has('mem.cancelEndsTransaction');
      if (ends || (error instanceof SqlError && error.code === ER.LOCK_DEADLOCK))
        this.txn.rollback();
      const site = WITH_ROWS.has(bound.statement.kind) ? RECORD_SET_NEXT : EXEC_STATEMENT;
      failure = withVersionWording(recoverPanic(error, site, memory.statement, []), this.profile);
      const drops = bugs.has('mem.quotaDropsConnection') && isCancel(failure);
      if (drops) failure = new ConnectionLost();
      diagnostics.failed(failure);
      throw failure;
    } finally {
      node.history.ended(this, bound.statement, result);
      memory.end(failure);
      undo?.();
    }
  }

  /** Runs the statement inside an EXECUTE. Its hints apply only to itself. */
  private *executeNested(bound: BoundStatement): Wait<QueryResult> {
    const undo = setHinted(this, bound.statement);
    try {
      return this.resultOf(yield* this.executeOne(bound));
    } finally {
      undo?.();
    }
  }

  private executeOne(bound: BoundStatement): Wait<Ending> {
    const { statement } = bound;
    if (isPlannable(statement)) return this.runPlannable(statement, bound);
    if (statement.kind === 'begin') return this.begin(statement, bound);
    if (statement.kind === 'commit') return this.txn.commit();
    if (statement.kind === 'explain') return explainStatement(this, statement, bound);
    return runUnplanned(this, bound);
  }

  private resultOf(ending: Ending): QueryResult {
    if (ending === undefined) return okResult();
    if (!('result' in ending)) return ending;
    if (ending.generatedId !== undefined) this.lastInsertId = ending.generatedId;
    const { length: warnings } = this.warnings;
    return warnings === 0 ? ending.result : { ...ending.result, warnings };
  }

  private *begin(statement: Begin, bound: BoundStatement): Wait<undefined> {
    const { mode, asOf, readOnly, consistentSnapshot } = statement;
    // In TiDB, READ ONLY has an effect only with AS OF TIMESTAMP.
    if (readOnly && asOf === undefined && this.profile.database === 'tidb') {
      const warning = checkNoopFeature(
        'READ ONLY',
        this.variables.text('tidb_enable_noop_functions'),
      );
      if (warning !== undefined) this.warnings.push(warning);
    }
    if (this.inTransaction) yield* this.txn.commit();
    if (asOf === undefined) yield* this.txn.begin(mode);
    else this.txn.beginStaleRead(yield* staleReadTs(this, asOf, bound));
    if (this.mysql === undefined) return;
    this.mysql.isReadOnly = readOnly;
    if (consistentSnapshot) yield* this.mysql.snapshot();
  }

  explainLast(format: string): QueryResult {
    return this.planned === undefined ? okResult() : explainPlan(this, format, this.planned);
  }

  private runPlannable(statement: Plannable, bound: BoundStatement): Wait<StatementOutcome> {
    this.planned = bound;
    const { selectLimit } = this.settings;
    const limited = withSelectLimit(statement, selectLimit);
    const execution = this.execution(limited, bound);
    const past = statementStaleTs(this, statement, bound);
    if (past !== undefined) return this.runStaleRead(limited, bound, execution, past);
    return this.withTimeLimit(
      statement,
      execution.planned,
      this.runInTransaction(statement, execution),
    );
  }

  private execution(statement: Plannable, bound: BoundStatement): StatementExecution {
    const { literals, params } = bound;
    const schemaVersion = this.node.parts.shared.schema.version;
    const source = { statement, literals, params, schemaVersion };
    return this.executionOf(this.node.plan(statement, this, params), bound, source);
  }

  /** Plans without the indexes that were added after that timestamp. */
  private executionAt(ts: number, statement: Plannable, bound: BoundStatement): StatementExecution {
    this.staleTs = ts;
    try {
      return this.execution(statement, bound);
    } finally {
      this.staleTs = undefined;
    }
  }

  private executionOf(
    planned: Planned,
    { literals, params }: BoundStatement,
    source?: StatementSource,
  ): StatementExecution {
    const memory = this.memory.statement;
    // The statement may now wait for its timestamp, while the memory alarm already reads its quota.
    const { memoryQuota } = planned.statementHints;
    const isIgnored =
      planned.body.kind === 'change' && this.node.parts.bugs.has('mem.hintIgnoredByWrites');
    if (memoryQuota !== undefined && !isIgnored) memory.overrideQuota(memoryQuota);
    return { source, planned, literals, params, warnings: this.warnings, memory };
  }

  private runInTransaction(
    statement: Plannable,
    execution: StatementExecution,
  ): Wait<StatementOutcome> {
    const readsNoTable =
      statement.kind === 'select' &&
      statement.from === undefined &&
      execution.planned.subqueries.length === 0;
    if (readsNoTable) return this.runner.runWithoutTables(execution);
    const latest = isSingleKeyRead(execution.planned) ? this.txn.latestSnapshot() : undefined;
    if (latest !== undefined) return this.runner.run(execution, latest);
    return this.txn.run(isQuery(statement), (txn) => {
      // An autocommit statement that is retried after a conflict starts with a new write buffer.
      execution.memory.onReverted(txn.buffer.bytes);
      return this.runner.run(execution, txn);
    });
  }

  /** Runs an autocommit statement as a stale read. */
  private *runStaleRead(
    statement: Plannable,
    bound: BoundStatement,
    current: StatementExecution,
    ts: Wait<number>,
  ): Wait<StatementOutcome> {
    const txn = this.node.parts.storage.snapshot(yield* ts, 'stale');
    const hasNewerIndex = txn.startTs < current.planned.filledTs;
    const execution = hasNewerIndex ? this.executionAt(txn.startTs, statement, bound) : current;
    return yield* this.withTimeLimit(statement, execution.planned, this.runner.run(execution, txn));
  }

  /**
   * Cancels a query that exceeds `max_execution_time` or its hint. Locking reads have no limit.
   * Source: TiDB `util/expensivequery`, which checks every 100 ms.
   */
  private withTimeLimit<T>(
    statement: Plannable,
    { statementHints, reads }: Planned,
    body: Wait<T>,
  ): Wait<T> {
    this.timeLimitUs = 0;
    if (!isQuery(statement) || reads !== 'snapshot') return body;
    const limitMs = statementHints.maxExecutionMs ?? this.variables.number('max_execution_time');
    this.timeLimitUs = limitMs * 1000;
    return limitMs === 0 ? body : withinMs(limitMs, this, body);
  }

  *evaluate(expression: Expression, bound: BoundStatement): Wait<Datum> {
    const statement = selectNode({ items: [itemNode(expression)] });
    const run = this.runInTransaction(statement, this.execution(statement, bound));
    return (yield* run).result.rows[0]?.[0] ?? null;
  }

  newContext(): StatementContext {
    const { warnings, memory } = this;
    return this.runner.newContext({ literals: [], params: [], warnings, memory: memory.statement });
  }

  *select(query: Select, bound: BoundStatement, unnamed: SystemTable): Wait<QueryResult> {
    const planned = this.node.planUncached(query, this, bound.params, { unnamed });
    return (yield* this.runInTransaction(query, this.executionOf(planned, bound))).result;
  }

  *runExplained(planned: Planned, bound: BoundStatement, runtime: RuntimeStats): Wait<void> {
    const execution = { ...this.executionOf(planned, bound), runtime };
    yield* this.runInTransaction(bound.statement as Plannable, execution);
  }
}

/**
 * Applies `sql_select_limit` as a LIMIT clause. Subqueries and queries with their own LIMIT are not
 * affected.
 */
function withSelectLimit(statement: Plannable, rows: bigint | undefined): Plannable {
  if (rows === undefined || !isQuery(statement) || statement.limit !== undefined) return statement;
  return { ...statement, limit: limitNode(Number(rows)) };
}

/** Whether the error is the typed quota error of later versions. */
function isCancel(error: unknown): boolean {
  return error instanceof SqlError && error.code === ER.MEMORY_EXCEED_FOR_QUERY;
}

/** The default `wait_timeout` is not enforced, to avoid keeping a timer for every session. */
const STANDARD_IDLE_SECONDS = 28_800;

import type { Datum, Parameter } from '../../shared/datum.ts';
import type { QueryResult, Warning } from '../../shared/session.ts';
import type { Wait } from '../../sim/index.ts';
import type { SessionView, StatementContext } from '../executor/context.ts';
import type { RuntimeStats } from '../executor/explain/runtime-stats.ts';
import type { SystemTable } from '../information-schema/described-table.ts';
import type { TidbNode } from '../node.ts';
import type { Planned } from '../planner/index.ts';
import type { SchemaStore } from '../schema/catalog.ts';
import type { SessionVariables } from '../settings/session-variables.ts';
import type { Expression, LiteralValue, Select, Statement } from '../sql/index.ts';
import type { PreparedStatements } from '../statement/prepared-statements.ts';
import type { Diagnostics } from './diagnostics.ts';
import type { SessionActivity } from './session-activity.ts';
import type { SessionTransaction } from './session-transaction.ts';

/** The view of a session that its statements get. */
export interface StatementSession extends SessionView, SessionActivity {
  database: string;
  readonly node: TidbNode;
  readonly schema: SchemaStore;
  readonly variables: SessionVariables;
  readonly txn: SessionTransaction;
  readonly prepared: PreparedStatements;
  readonly diagnostics: Diagnostics;
  readonly warnings: Warning[];
  /** Closes the session after `wait_timeout` of idleness, unless that is 0 or the default. */
  watchIdle(): void;
  /** Runs SQL as part of the client's current command, if there is one. */
  executeText(sql: string, params: readonly Parameter[]): Wait<QueryResult>;
  /** Evaluates an expression outside any query. */
  evaluate(expression: Expression, bound: BoundStatement): Wait<Datum>;
  /** A context in which the running statement converts and computes values without a plan. */
  newContext(): StatementContext;
  /** Runs a query over a synthetic unnamed table. */
  select(query: Select, bound: BoundStatement, unnamed: SystemTable): Wait<QueryResult>;
  /** EXPLAIN ANALYZE: runs a plan to measure it; its rows are dropped. */
  runExplained(planned: Planned, bound: BoundStatement, runtime: RuntimeStats): Wait<void>;
}

/** A statement with the values of this execution. */
export interface BoundStatement {
  readonly statement: Statement;
  readonly literals: readonly LiteralValue[];
  readonly params: readonly Parameter[];
}

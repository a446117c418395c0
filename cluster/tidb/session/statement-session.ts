import type { Datum, Parameter } from '../../shared/datum.ts';
import type { QueryResult, Warning } from '../../shared/session.ts';
import type { Wait } from '../../sim/index.ts';
import type { SessionView } from '../executor/context.ts';
import type { RuntimeStats } from '../executor/explain/runtime-stats.ts';
import type { TidbNode } from '../node.ts';
import type { SchemaStore } from '../schema/catalog.ts';
import type { SessionVariables } from '../settings/session-variables.ts';
import type { Expression, LiteralValue, Select, Statement } from '../sql/index.ts';
import type { Planned } from '../sql/planner/index.ts';
import type { SystemTable } from '../sql/planner/system-table.ts';
import type { PreparedTexts } from '../statement/prepared-texts.ts';
import type { Diagnostics } from './diagnostics.ts';
import type { SessionActivity } from './session-activity.ts';
import type { SessionTransaction } from './session-transaction.ts';

/** A session as the statements see it that run in it. */
export interface StatementSession extends SessionView, SessionActivity {
  database: string;
  readonly node: TidbNode;
  readonly schema: SchemaStore;
  readonly variables: SessionVariables;
  readonly txn: SessionTransaction;
  readonly prepared: PreparedTexts;
  readonly diagnostics: Diagnostics;
  readonly warnings: Warning[];
  /** Closes it when it has been idle for `wait_timeout`, unless that is 0 or the default. */
  watchIdle(): void;
  /** Runs a text as part of the one that the client has sent, if there is one. */
  executeText(sql: string, params: readonly Parameter[]): Wait<QueryResult>;
  /** The value of an expression that stands outside of any query. */
  evaluate(expression: Expression, bound: BoundStatement): Wait<Datum>;
  /** Runs a query whose table without a name is made up for it. */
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

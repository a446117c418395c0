/**
 * # The planner
 *
 * Makes a tree of operators out of a statement's syntax tree: a query's rows come from tables
 * joined, filtered, grouped, sorted and projected, and each of these steps is planned over the plan
 * of the one before.
 *
 * - `scope.ts`: which names lead to which columns; `source.ts`: rows and names of a part of FROM.
 * - `from.ts`: tables, derived tables, joins; conditions move down to where they can be checked
 *   first. `rewrite.ts` makes more of them, `join-group.ts` orders inner joins, `join-plan.ts`
 *   picks one of hashing, merging and looking up.
 * - `table-leaf.ts`: one table, and the work above it that its stores can do: conditions,
 *   partial aggregates, the first rows of an order. `access-path.ts`: by which key or index;
 *   `bounding.ts`: which conditions bound one.
 * - `select.ts`, with `group.ts`, `aggregation.ts`, `order-by.ts`: the clauses; `clause-names.ts`:
 *   what names mean in them; `full-groups.ts`: which of them a group allows.
 * - `window.ts`, `window-specification.ts`: window functions, one operator for each window.
 * - `common-table.ts`: WITH; `set-operation.ts`: UNION; `dml.ts`: INSERT, UPDATE, DELETE.
 * - `hints.ts`: demands of the statement on all this.
 * - `texts.ts`: how EXPLAIN spells it; `walk.ts`: the one visitor and transformer of trees.
 *
 * Choices rest on `estimate.ts`, rows and different values as ANALYZE counted them, or TiDB's
 * pseudo numbers, and on TiDB's costs, which stand beside the choices that they decide.
 * There are no histograms: a range holds the same part of any column. Rules stand where costs
 * nearly always lead to the same end: an aggregation goes to the stores if they can do it, an order
 * that a key has by itself is used.
 *
 * A plan holds no value of the statement: literals and parameters are read when it runs, so that
 * one plan serves all texts of a shape. `rewrite.ts` and `semi-join.ts` make joins of subqueries
 * where they can. Any other that mentions the query around it is run for each of its rows
 * (`Apply`), and the rest once before the statement. Absent: index merge.
 */

import type { Plan } from '../../executor/plan.ts';
import type { Change } from '../../executor/write/insert.ts';
import type { Delete, Insert, Query, Update } from '../ast/ast.ts';
import { withCommonTables } from './common-table.ts';
import { planDelete, planInsert, planUpdate } from './dml.ts';
import { Hints } from './hints.ts';
import {
  type PlanEnvironment,
  type PlannedQuery,
  type PlanRequest,
  PlanState,
  type WantedColumns,
} from './scope.ts';
import { planSelect } from './select.ts';
import { planSetOperation } from './set-operation.ts';
import { isQuery } from './walk.ts';

/** A statement the planner can plan. */
export type Plannable = Query | Insert | Update | Delete;

export interface Planned
  extends Pick<PlanState, 'subqueries' | 'settings' | 'volatile' | 'filledTs' | 'demands'>,
    Pick<PlanState, 'warnings'> {
  readonly body:
    | { readonly kind: 'query'; readonly plan: Plan; readonly names: readonly string[] }
    | { readonly kind: 'change'; readonly change: Change };
  /**
   * The transaction's snapshot, or the newest rows at for_update_ts, as statements do that lock or
   * change rows. FOR UPDATE in a part of a query holds for that part.
   */
  readonly reads: 'snapshot' | 'newest' | 'both';
  /** Reads no rows before it locks them, and so begins at the for_update_ts that there is. */
  readonly locksFirst: boolean;
}

/** Plans a statement. Throws the errors of name resolution, and 1235 for unsupported forms. */
export function planStatement(statement: Plannable, request: PlanRequest): Planned {
  const state = new PlanState();
  const env: PlanEnvironment = {
    ...request,
    state,
    tables: new Map(),
    outer: undefined,
    hints: new Hints(),
    readsNewest: false,
    planQuery,
  };
  const body = planBody(statement, env);
  number(state, body);
  const all = body.kind === 'change' || locksRows(statement as Query);
  const reads = all ? 'newest' : state.readsNewest ? 'both' : 'snapshot';
  const { subqueries, settings, volatile, filledTs, demands, warnings } = state;
  const listsRows = statement.kind === 'insert' && statement.source.kind === 'values';
  const locksFirst = listsRows && subqueries.length === 0;
  const facts = { settings, volatile, filledTs, demands, warnings };
  return { subqueries, body, reads, locksFirst, ...facts };
}

function planBody(statement: Plannable, outer: PlanEnvironment): Planned['body'] {
  if (isQuery(statement)) return { kind: 'query', ...planQuery(statement, outer) };
  if (statement.kind === 'insert') return { kind: 'change', change: planInsert(statement, outer) };
  const env = withCommonTables(statement, outer);
  if (statement.kind === 'update') return { kind: 'change', change: planUpdate(statement, env) };
  return { kind: 'change', change: planDelete(statement, env) };
}

function planQuery(query: Query, outer: PlanEnvironment, wanted?: WantedColumns): PlannedQuery {
  const env = locksRows(query) ? { ...outer, readsNewest: true } : outer;
  env.state.readsNewest ||= env.readsNewest;
  const inner = withCommonTables(query, env);
  if (query.kind === 'set-operation') return planSetOperation(query, inner);
  return planSelect(query, inner, wanted);
}

/** Whether a query has a FOR UPDATE of its own that locks. */
function locksRows(query: Query): boolean {
  return query.kind === 'select' && query.lock !== undefined && query.lock.wait !== 'skip-locked';
}

/** Gives every operator its number: those of the body first, then those that run beside it. */
function number({ subqueries, commonTables }: PlanState, body: Planned['body']): void {
  let last = 0;
  const next = (): number => ++last;
  if (body.kind === 'query') body.plan.assignIds(next);
  else body.change.assignIds(next);
  for (const { plan } of subqueries) plan.assignIds(next);
  for (const table of commonTables) table.assignIds(next);
}

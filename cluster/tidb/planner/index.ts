/**
 * # The planner
 *
 * The planner turns a statement's syntax tree into an operator tree. Tables are joined, filtered,
 * grouped, sorted and projected, and each step is planned on top of the previous one.
 *
 * - `scope.ts`: name resolution; `source.ts`: the plan and scope of a part of FROM.
 * - `from.ts`: tables, derived tables and joins, with predicate pushdown. `rewrite.ts` rewrites
 *   queries, `join-group.ts` orders inner joins, and `join-plan.ts` chooses between hash, merge and
 *   index joins by the costs in `join-cost.ts`.
 * - `table-leaf.ts`: one table, and what is pushed down to its stores: filters, partial aggregates,
 *   TopN. `access-path.ts` chooses the key or index; `bounding.ts` finds the conditions that give
 *   ranges.
 * - `select.ts`, with `group.ts`, `aggregation.ts`, `order-by.ts` and `locking.ts`: the clauses.
 *   `clause-names.ts` resolves aliases and positions; `full-groups.ts` checks ONLY_FULL_GROUP_BY.
 * - `window.ts`, `window-specification.ts`: window functions, one operator per window.
 * - `cte.ts`: WITH; `set-operation.ts`: UNION; `dml.ts`: INSERT, UPDATE, DELETE.
 * - `hints.ts`: optimizer hints.
 * - `explain-text.ts`: expressions in EXPLAIN; `walk.ts`: the tree visitor and transformer.
 *
 * Choices use the estimates of `estimate.ts` (row and distinct counts from ANALYZE, or TiDB's
 * pseudo statistics) and TiDB's cost formulas. There are no histograms, so a range has the same
 * selectivity on any column. Where the costs would nearly always give the same choice, a fixed rule
 * decides instead: an aggregation is pushed down whenever possible, and a sort is left out whenever
 * a key provides the order.
 *
 * A plan contains no literal values. Literals and parameters are read at run time, so one plan
 * serves all statements that differ only in those values. `rewrite.ts` and `semi-join.ts` turn
 * subqueries into joins where they can. Other correlated subqueries run once per row (`Apply`), and
 * uncorrelated ones once before the statement. Not simulated: index merge.
 *
 * ## Plans that differ from those of TiDB
 *
 * - A range, such as `day < '2020-01-10'`. TiDB: estimates its rows from a histogram. Here: assumes
 *   a third of the table.
 * - OR over several indexes. TiDB: reads them all (`IndexMerge`). Here: scans the table.
 * - DML on a table with foreign keys. TiDB: shows `Foreign_Key_Check` and `Foreign_Key_Cascade`.
 *   Here: shows neither, and handles the keys after the change.
 * - A scalar subquery. TiDB: runs it first, and plans with its value. Here: runs it first, but
 *   plans without its value.
 * - A subquery of a SELECT, correlated by an equality of integers or strings. TiDB: rewrites it as
 *   a join where possible. Here: does so for EXISTS as a condition of WHERE, and for COUNT, SUM,
 *   AVG, MIN and MAX correlated only by equalities.
 * - Any other correlated subquery. TiDB: rewrites it as a join where possible. Here: runs it for
 *   each row (`Apply`).
 * - Joins on expressions. TiDB: a `Projection` computes them below the join. Here: the join
 *   computes them.
 * - Joins on columns of different types. TiDB: a `Projection` below the join, with a conversion.
 *   Here: compares every pair of rows.
 * - `LIKE 'a%'`. TiDB: scans that range of an index. Here: scans the table.
 * - A condition on an index column that does not directly follow the range's columns. TiDB: filters
 *   the index entries. Here: filters the table rows.
 * - A covering index that includes a string column. TiDB: reads only the index. Here: also reads
 *   the table rows, since index keys drop trailing spaces.
 * - ORDER BY an expression. TiDB: a `Projection` below the sort computes it. Here: the sort does.
 * - A sorted GROUP BY with about one row per group. TiDB: streams at the root alone. Here: in the
 *   stores too.
 * - A prefix index. TiDB: compares the prefix, then the table row. Here: stores the whole string.
 * - `MIN(id), MAX(id)`, and `WHERE 1 = 0`. TiDB: reads two rows, or nothing. Here: scans the table.
 * - A LIMIT or GROUP BY that could use the order of a join, or a LIMIT larger than the table. TiDB:
 *   chooses by cost. Here: sorts, or pushes the limit down to the stores.
 * - An outer join whose outer side is the smaller one. TiDB: builds the hash table from the outer
 *   side. Here: builds it from the inner side.
 * - Joins with USING or NATURAL. TiDB: starts with the cheapest table. Here: joins in the order
 *   written.
 * - Joins with nearly equal costs. TiDB: uses costs that account for the width and order of all
 *   rows. Here: may choose the other join.
 * - Hints for one side of a join (`HASH_JOIN_BUILD`), MERGE_JOIN over an index, and hints of a
 *   later version. TiDB: follows them, or warns. Here: ignores them, or follows them.
 * - Conditions on a UNION or a CTE, and unused columns of `SELECT *`. TiDB: pushes them down, or
 *   prunes them. Here: leaves them above.
 * - A UNION or DELETE that needs only some columns, from v8.5 on. TiDB: prunes the others early.
 *   Here: reads them.
 * - A window in the order of an index, before v8.5. TiDB: always reads in that order
 *   (`IndexLookUp`). Here: sorts if the index does not cover the query.
 */

import type { Plan } from '../executor/plan.ts';
import type { Change } from '../executor/write/change.ts';
import type { Delete, Insert, QueryExpression, Update } from '../sql/ast/ast.ts';
import { isQuery } from '../sql/ast/walk.ts';
import { withCtes } from './cte.ts';
import { planDelete, planInsert, planUpdate } from './dml.ts';
import { applyWriteHints, Hints } from './hints.ts';
import { locksRows, withImpliedLock } from './locking.ts';
import {
  type PlanEnvironment,
  type PlannedQuery,
  type PlannerRequest,
  PlanState,
  type WantedColumns,
} from './scope.ts';
import { planSelect } from './select.ts';
import { planSetOperation } from './set-operation.ts';

/** A statement the planner can plan. */
export type Plannable = QueryExpression | Insert | Update | Delete;

export interface Planned
  extends Pick<PlanState, 'subqueries' | 'settings' | 'volatile' | 'filledTs' | 'statementHints'>,
    Pick<PlanState, 'warnings'> {
  readonly body:
    | { readonly kind: 'query'; readonly plan: Plan; readonly names: readonly string[] }
    | { readonly kind: 'change'; readonly change: Change };
  /**
   * Whether it reads the transaction's snapshot or, like locking reads and DML, the latest rows at
   * for_update_ts. A FOR UPDATE in part of a query applies only to that part.
   */
  readonly reads: 'snapshot' | 'newest' | 'both';
  /** It reads no rows before locking, so it can start with the current for_update_ts. */
  readonly locksFirst: boolean;
}

/** Plans a statement. Throws the errors of name resolution, and 1235 for unsupported forms. */
export function planStatement(statement: Plannable, request: PlannerRequest): Planned {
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
  if (!isQuery(statement)) applyWriteHints(statement.hints, state);
  assignPlanIds(state, body);
  const all =
    body.kind === 'change' || locksRows(withImpliedLock(statement as QueryExpression, env), env);
  const reads = all ? 'newest' : state.readsNewest ? 'both' : 'snapshot';
  const { subqueries, settings, volatile, filledTs, statementHints, warnings } = state;
  const listsRows = statement.kind === 'insert' && statement.source.kind === 'values';
  const locksFirst = listsRows && subqueries.length === 0;
  const facts = { settings, volatile, filledTs, statementHints, warnings };
  return { subqueries, body, reads, locksFirst, ...facts };
}

function planBody(statement: Plannable, outer: PlanEnvironment): Planned['body'] {
  if (isQuery(statement)) return { kind: 'query', ...planQuery(statement, outer) };
  if (statement.kind === 'insert') return { kind: 'change', change: planInsert(statement, outer) };
  const env = withCtes(statement, outer);
  if (statement.kind === 'update') return { kind: 'change', change: planUpdate(statement, env) };
  return { kind: 'change', change: planDelete(statement, env) };
}

function planQuery(
  written: QueryExpression,
  outer: PlanEnvironment,
  wanted?: WantedColumns,
): PlannedQuery {
  const query = withImpliedLock(written, outer);
  const env = locksRows(query, outer) ? { ...outer, readsNewest: true } : outer;
  env.state.readsNewest ||= env.readsNewest;
  const inner = withCtes(query, env);
  if (query.kind === 'set-operation') return planSetOperation(query, inner);
  return planSelect(query, inner, wanted);
}

/** Assigns plan ids: the body first, then subqueries and CTEs. */
function assignPlanIds({ subqueries, ctes }: PlanState, body: Planned['body']): void {
  let last = 0;
  const next = (): number => ++last;
  if (body.kind === 'query') body.plan.assignIds(next);
  else body.change.assignIds(next);
  for (const { plan } of subqueries) plan.assignIds(next);
  for (const table of ctes) table.assignIds(next);
}

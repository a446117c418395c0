/**
 * # The planner
 *
 * Turns a statement's syntax tree into an operator tree. Tables are joined, filtered, grouped,
 * sorted and projected, and each step is planned on top of the previous one.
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
 * selectivity on any column. Rules replace costs where the outcome is nearly always the same: an
 * aggregation is pushed down if it can be, and an order that a key provides is used.
 *
 * A plan contains no literal values. Literals and parameters are read at run time, so one plan
 * serves all statements of the same shape. `rewrite.ts` and `semi-join.ts` turn subqueries into
 * joins where they can. Other correlated subqueries run once per row (`Apply`), and uncorrelated
 * ones once before the statement. Not simulated: index merge.
 */

import type { Plan } from '../../executor/plan.ts';
import type { Change } from '../../executor/write/change.ts';
import type { Delete, Insert, QueryExpression, Update } from '../ast/ast.ts';
import { withCtes } from './cte.ts';
import { planDelete, planInsert, planUpdate } from './dml.ts';
import { Hints } from './hints.ts';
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
import { isQuery } from './walk.ts';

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

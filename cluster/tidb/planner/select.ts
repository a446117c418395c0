import { ER } from '../../../base/error-codes.ts';
import { notSimulated, SqlError } from '../../shared/errors.ts';
import { Projection } from '../executor/basic/projection.ts';
import type { Compiled } from '../executor/context.ts';
import { constant } from '../executor/expression/expression-constant.ts';
import type { Plan } from '../executor/plan.ts';
import type { ColumnReference, Expression, Select, SelectExpression } from '../sql/ast/ast.ts';
import { partsOfFrom } from '../sql/ast/nodes.ts';
import { columnsIn, conjuncts, contains, isVolatile, shapeOf } from '../sql/ast/walk.ts';
import { AggregationPlanner, type GroupKey } from './aggregation/aggregation.ts';
import { checkFullGroups, isOnlyFullGroupBy } from './aggregation/full-groups.ts';
import { group } from './aggregation/group.ts';
import { inClause } from './clause.ts';
import {
  expandItems,
  groupKeys,
  type Items,
  itemNamed,
  nameOf,
  withResolvedNames,
} from './clause-names.ts';
import { readHints } from './hints.ts';
import { AggregateSubqueries } from './join/aggregate-subqueries.ts';
import { planFrom } from './join/from.ts';
import { joinSubqueries } from './join/semi-join.ts';
import { locked, sortAndLock } from './locking.ts';
import { sortAndLimit } from './order-by.ts';
import { distinctOf } from './reading/estimate.ts';
import { isPlain, rewritten } from './rewrite.ts';
import {
  columnOf,
  newLabel,
  type PlanEnvironment,
  type PlannedColumn,
  type PlannedQuery,
  type WantedColumns,
} from './scope.ts';
import { PlanResolver, type Pool, type Source, type Usage } from './source.ts';
import { planWindows } from './window/window.ts';

/** Plans one SELECT: from, where, group, having, order, lock, projection, in the order they run. */
export function planSelect(
  written: Select,
  outer: PlanEnvironment,
  wanted: WantedColumns = () => true,
): PlannedQuery {
  const env = { ...outer, hints: readHints(written, outer) };
  const { query, source, pool } = planTables(rewritten(written, env), env);
  const where = new PlanResolver(env, source);
  inClause('where clause', () => {
    joinSubqueries(pool, where);
    where.filter([...pool]);
  });
  // Lock below groups and windows; otherwise above ORDER BY and LIMIT, to lock fewer rows.
  const locksAll = !isPlain({ ...query, having: undefined, limit: undefined });
  if (locksAll) where.plan = locked(where.plan, query, source, env);
  const items = expandItems(query.items, source);
  const keys = groupKeys(query, items, source.scope);
  const clauseNames = { items, keys, scope: source.scope, env };
  checkFullGroups(written, clauseNames);
  const select = withResolvedNames(query, clauseNames);
  const resolver = group(select, items, where, source) ?? where;
  const findItem = (reference: ColumnReference) => itemNamed(reference, items);
  resolver.itemNamed = findItem;
  inClause('having clause', () => resolver.filter(conjuncts(select.having)));
  resolver.itemNamed = undefined;
  planWindows(select, items, resolver);
  if (select.orderBy.length > 0) computeOnce(select, items, resolver);
  const outputs = items.map(({ expression }) => resolver.bind(expression));
  resolver.itemNamed = findItem;
  const names = items.map(nameOf);
  const head = { names, keys: source.scope[source.wildcard[0] ?? 0]?.keys };
  if (select.distinct && !areDistinct(select, items, source)) {
    return { ...head, ...planDistinct(select, { items, outputs, resolver }) };
  }
  const plan = locksAll ? sortAndLimit(select, resolver) : sortAndLock(select, resolver, source);
  // An unused column is not evaluated, so it cannot raise an error.
  const read = outputs.map((output, i) => {
    const isRead = wanted(names[i] as string, i) || contains(items[i], 'variable-assignment');
    return isRead ? output : constant(output.type, () => null);
  });
  return { ...head, ...project(plan, { items, outputs: read, resolver }) };
}

/** Plans FROM and the subqueries that are joined to it. The pool has the remaining conditions. */
function planTables(select: Select, env: PlanEnvironment) {
  const pool: Pool = new Set(conjuncts(select.where));
  const subqueries = new AggregateSubqueries(
    planFrom(select.from, pool, usageOf(select), env),
    env,
  );
  const query = subqueries.join(select, pool);
  return { query, source: subqueries.source, pool };
}

/** A select list with its compiled expressions. */
interface SelectList {
  readonly items: readonly SelectExpression[];
  readonly outputs: readonly Compiled[];
  readonly resolver: PlanResolver;
}

/**
 * Evaluates non-deterministic items once, as TiDB does: `SELECT RAND() AS r … ORDER BY r` sorts by
 * the values that it returns, and `@n := @n + 1` counts rows before they are sorted.
 */
function computeOnce({ orderBy }: Select, items: Items, resolver: PlanResolver): void {
  const isSorted = orderBy.some(({ expression }) => isVolatile(expression));
  const changing = items
    .map(({ expression }) => expression)
    .filter((each) => (isSorted ? isVolatile(each) : contains(each, 'variable-assignment')));
  const columns = resolver.compute(changing.map((expression) => resolver.bind(expression)));
  for (const [i, column] of columns.entries())
    resolver.substitute(changing[i] as Expression, column);
}

/** Whether the rows are already distinct because they include a unique key. */
function areDistinct({ orderBy }: Select, items: Items, { leaf, scope }: Source): boolean {
  if (leaf === undefined || orderBy.length > 0) return false;
  const columns = items.map(({ expression }) => columnOf(scope, expression)?.info);
  const notNullOffsets = columns.flatMap((info) => (info?.nullable === false ? info.offset : []));
  return leaf.estimate.isUnique(notNullOffsets);
}

function usageOf(select: Select): Usage {
  const joins = partsOfFrom(select.from).filter((part) => part.kind === 'join');
  // A NATURAL join may use any column.
  const all = contains(select.items, 'wildcard') || joins.some(({ natural }) => natural);
  const names = new Set(columnsIn(select).map(({ name }) => name.toLowerCase()));
  for (const name of joins.flatMap(({ using }) => using)) names.add(name.toLowerCase());
  return { all, names, handles: select.lock !== undefined };
}

function project(plan: Plan, list: SelectList): Omit<PlannedQuery, 'names'> {
  const { outputs, resolver } = list;
  const copied = outputs.map(({ column }) => column);
  const kept = copied.filter((column, i) => column !== undefined && column > (copied[i - 1] ?? -1));
  // USING needs a projection to drop one column of each pair.
  const usesNames = resolver.scope.some(({ shadowed, hidden }) => shadowed && !hidden);
  const same = kept.length === plan.types.length && kept.length === outputs.length;
  const copies =
    same || (kept.length === outputs.length && !usesNames && plan.pruneColumns(kept as number[]));
  const { showsRenaming } = resolver.env.profile.planner;
  const renames = showsRenaming && !copies && resolver.hasComputed;
  const { columns, info } = outputColumns(plan, list, renames);
  return { plan: copies ? plan : new Projection(plan, outputs, info), columns };
}

/**
 * Describes the result columns, and builds their projection's EXPLAIN info.
 *
 * @param renames unnamed columns get new numbers, as above window functions
 */
function outputColumns(plan: Plan, { items, outputs, resolver }: SelectList, renames = false) {
  const { env, scope } = resolver;
  const shown: string[] = [];
  const columns = items.map(({ expression }, i) => {
    const label = resolver.label(expression);
    const { column, text = '' } = outputs[i] as Compiled;
    const isColumn = label !== undefined && column !== undefined;
    const own = isColumn ? label : newLabel(env);
    const renamed = renames && isColumn && label.startsWith('Column#');
    shown.push(isColumn && !renamed ? label : `${text}->${renamed ? newLabel(env) : own}`);
    const known =
      expression.kind === 'column' ? scope.find((each) => each.label === label) : undefined;
    const distinct = Math.min(known?.distinct ?? distinctOf(plan.estimate), plan.estimate);
    return { label: own, distinct, notNull: known?.notNull ?? isNeverNull(expression), text };
  });
  return { columns, info: shown.join(', ') };
}

function isNeverNull(expression: Expression): boolean {
  if (expression.kind === 'literal') return expression.value !== null;
  return expression.kind === 'aggregate' && expression.name === 'COUNT';
}

/** DISTINCT removes duplicates before ORDER BY, which may then reference only the select list. */
function planDistinct(select: Select, list: SelectList): Omit<PlannedQuery, 'names'> {
  const { items, outputs, resolver } = list;
  const { columns } = outputColumns(resolver.plan, list);
  const keys = items.map(({ expression }, i): GroupKey => {
    const { distinct } = columns[i] as PlannedColumn;
    return { expression, compiled: outputs[i] as Compiled, kept: true, distinct };
  });
  const { plan } = new AggregationPlanner({ keys, calls: [], aggregates: [] }, resolver).plan();
  return { plan: sortAndLimit(select, new DistinctResolver(list, columns, plan)), columns };
}

/**
 * Resolves the ORDER BY of a SELECT DISTINCT against the select list. Source: TiDB
 * `PlanBuilder.checkOrderByInDistinct`.
 */
class DistinctResolver extends PlanResolver {
  /** Number of the key that is being bound, from 1. */
  private key = 0;

  /** @param plan returns the distinct rows */
  constructor(
    private readonly list: SelectList,
    private readonly columns: readonly PlannedColumn[],
    plan: Plan,
  ) {
    super(list.resolver.env, { scope: [], plan });
  }

  override bind(expression: Expression): Compiled {
    this.key++;
    return super.bind(expression);
  }

  /** Throws 3066. */
  override replaced(expression: Expression): Compiled | undefined {
    const item = this.output(this.itemLike(expression));
    if (item !== undefined || expression.kind !== 'aggregate') return item;
    throw this.wrong(ER.AGGREGATE_IN_ORDER_NOT_SELECT, 'contains aggregate function');
  }

  /** Throws 3065. */
  override ownColumn(reference: ColumnReference): Compiled | undefined {
    const { resolver, outputs } = this.list;
    const found = resolver.ownColumn(reference);
    if (found === undefined) return undefined;
    const at = outputs.findIndex(({ column }) => column !== undefined && column === found.column);
    if (at >= 0) return this.output(at);
    const name = resolver.label(reference);
    throw this.wrong(
      ER.FIELD_IN_ORDER_NOT_SELECT,
      `references column '${name}' which is not in SELECT list`,
    );
  }

  override label(expression: Expression): string | undefined {
    return this.columns[this.itemLike(expression)]?.label ?? this.list.resolver.label(expression);
  }

  private itemLike(expression: Expression): number {
    return this.list.items.map((item) => shapeOf(item.expression)).indexOf(shapeOf(expression));
  }

  private wrong(code: number, why: string): SqlError {
    if (!isOnlyFullGroupBy(this.env)) {
      return notSimulated('SELECT DISTINCT with ORDER BY on an unselected expression');
    }
    const text = `Expression #${this.key} of ORDER BY clause is not in SELECT list, ${why}`;
    return new SqlError(code, `${text}; this is incompatible with DISTINCT`);
  }
}

import { notSimulated, SqlError } from '../../../shared/errors.ts';
import { Projection } from '../../executor/basic/projection.ts';
import type { Compiled } from '../../executor/context.ts';
import { constant } from '../../executor/expression/expression-constant.ts';
import type { Plan } from '../../executor/plan.ts';
import { PointGet } from '../../executor/read/point-get.ts';
import { type LockedTable, SelectLock } from '../../executor/write/select-lock.ts';
import type { ColumnReference, Expression, Select, SelectExpression } from '../ast/ast.ts';
import { partsOfFrom } from '../ast/nodes.ts';
import { AggregationPlanner, type GroupKey } from './aggregation/aggregation.ts';
import { checkFullGroups, groupsInFull } from './aggregation/full-groups.ts';
import { group } from './aggregation/group.ts';
import { inClause } from './clause.ts';
import {
  expandItems,
  groupKeys,
  type Items,
  itemNamed,
  nameOf,
  spelledOut,
} from './clause-names.ts';
import { readHints } from './hints.ts';
import { planFrom } from './join/from.ts';
import { joinSubqueries } from './join/semi-join.ts';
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
  warnOfNoop,
} from './scope.ts';
import { PlanResolver, type Pool, type Source, type Usage } from './source.ts';
import { changes, columnsIn, conjuncts, holds, shapeOf } from './walk.ts';
import { planWindows } from './window/window.ts';

/** Plans one SELECT: from, where, group, having, order, lock, projection, in the order they run. */
export function planSelect(
  written: Select,
  outer: PlanEnvironment,
  wanted: WantedColumns = () => true,
): PlannedQuery {
  const env = { ...outer, hints: readHints(written, outer) };
  const query = rewritten(written, env);
  const pool: Pool = new Set(conjuncts(query.where));
  const source = planFrom(query.from, pool, usageOf(query), env);
  const where = new PlanResolver(env, source);
  inClause('where clause', () => {
    joinSubqueries(pool, where);
    where.filter([...pool]);
  });
  // Below groups and windows, and above ORDER BY with LIMIT, which leaves fewer rows to lock.
  const locksAll = !isPlain({ ...query, having: undefined, limit: undefined });
  if (locksAll) where.plan = locked(where.plan, query, source, env);
  const items = expandItems(query.items, source);
  const keys = groupKeys(query, items, source.scope);
  const meanings = { items, keys, scope: source.scope, env };
  checkFullGroups(written, meanings);
  const select = spelledOut(query, meanings);
  const resolver = group(select, items, where, source) ?? where;
  const inSight = (reference: ColumnReference) => itemNamed(reference, items);
  resolver.itemNamed = inSight;
  inClause('having clause', () => resolver.filter(conjuncts(select.having)));
  resolver.itemNamed = undefined;
  planWindows(select, items, resolver);
  if (select.orderBy.length > 0) computeOnce(select, items, resolver);
  const outputs = items.map(({ expression }) => resolver.bind(expression));
  resolver.itemNamed = inSight;
  const names = items.map(nameOf);
  const head = { names, keys: source.scope[source.wildcard[0] ?? 0]?.keys };
  if (select.distinct && !areDifferent(select, items, source)) {
    return { ...head, ...planDistinct(select, { items, outputs, resolver }) };
  }
  const sorted = sortAndLimit(select, resolver);
  const plan = locksAll ? sorted : locked(sorted, select, source, env);
  // A column that is not read is not computed, so that it cannot fail either.
  const read = outputs.map((output, i) => {
    const isRead = wanted(names[i] as string, i) || holds(items[i], 'variable-assignment');
    return isRead ? output : constant(output.type, () => null);
  });
  return { ...head, ...project(plan, { items, outputs: read, resolver }) };
}

/** A select list, and its values as the resolver computes them. */
interface SelectList {
  readonly items: readonly SelectExpression[];
  readonly outputs: readonly Compiled[];
  readonly resolver: PlanResolver;
}

/**
 * `SELECT RAND() AS r … ORDER BY r` sorts by the values that it shows, and `@n := @n + 1` counts
 * rows before they are sorted, as in TiDB.
 */
function computeOnce({ orderBy }: Select, items: Items, resolver: PlanResolver): void {
  const isSorted = orderBy.some(({ expression }) => changes(expression));
  const changing = items
    .map(({ expression }) => expression)
    .filter((each) => (isSorted ? changes(each) : holds(each, 'variable-assignment')));
  const columns = resolver.compute(changing.map((expression) => resolver.bind(expression)));
  for (const [i, column] of columns.entries()) resolver.stand(changing[i] as Expression, column);
}

/** Whether rows are different by themselves: they hold a unique key of their table. */
function areDifferent({ orderBy }: Select, items: Items, { leaf, scope }: Source): boolean {
  if (leaf === undefined || orderBy.length > 0) return false;
  const columns = items.map(({ expression }) => columnOf(scope, expression)?.info);
  const filled = columns.flatMap((info) => (info?.nullable === false ? info.offset : []));
  return leaf.estimate.isUnique(filled);
}

function usageOf(select: Select): Usage {
  const joins = partsOfFrom(select.from).filter((part) => part.kind === 'join');
  // NATURAL may mean any column.
  const all = holds(select.items, 'wildcard') || joins.some(({ natural }) => natural);
  const names = new Set(columnsIn(select).map(({ name }) => name.toLowerCase()));
  for (const name of joins.flatMap(({ using }) => using)) names.add(name.toLowerCase());
  return { all, names, handles: select.lock !== undefined };
}

function project(plan: Plan, list: SelectList): Omit<PlannedQuery, 'names'> {
  const { outputs, resolver } = list;
  const copied = outputs.map(({ column }) => column);
  const kept = copied.filter((column, i) => column !== undefined && column > (copied[i - 1] ?? -1));
  // USING leaves out one column of each pair by a projection.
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
 * Known facts about the columns of an answer, and the text of their projection in EXPLAIN.
 *
 * @param renames columns without a name are shown with new numbers, as above window functions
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
    return { label: own, distinct, filled: known?.filled ?? isFilled(expression), text };
  });
  return { columns, info: shown.join(', ') };
}

function isFilled(expression: Expression): boolean {
  if (expression.kind === 'literal') return expression.value !== null;
  return expression.kind === 'aggregate' && expression.name === 'COUNT';
}

/** DISTINCT: duplicates go before ORDER BY, which may then only speak of the select list. */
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

/** FOR UPDATE on top of a plan. Throws 1235 for a form that TiDB does not support, 3568. */
function locked(plan: Plan, { lock }: Select, source: Source, env: PlanEnvironment): Plan {
  if (lock === undefined || source.locks.length === 0) return plan;
  // TiDB understands SKIP LOCKED, and locks nothing then.
  if (lock.wait === 'skip-locked') return plan;
  const locksForShare = env.profile.planner.locksForShare && plan instanceof PointGet;
  if (lock.strength === 'share' && !locksForShare) {
    warnOfNoop('LOCK IN SHARE MODE', env);
    return plan;
  }
  const { wait } = lock;
  const waitUs = wait === 'block' ? undefined : wait === 'nowait' ? 0 : wait.seconds * 1_000_000;
  const tables = lock.tables.length === 0 ? source.locks : lockedTables(lock.tables, source);
  if (plan instanceof PointGet) return plan.locking(waitUs, env.session.inTransaction);
  return new SelectLock(plan, tables, waitUs);
}

/** FOR UPDATE OF a, b. Throws 3568. */
function lockedTables(names: readonly string[], { locks }: Source): LockedTable[] {
  return names.map((name) => {
    const locked = locks.find(({ alias }) => alias === name.toLowerCase());
    if (locked !== undefined) return locked;
    throw new SqlError(3568, `Unresolved table name \`${name}\` in locking clause.`);
  });
}

/**
 * ORDER BY of SELECT DISTINCT: it speaks of what the select list gives. Source: TiDB
 * `PlanBuilder.checkOrderByInDistinct`.
 */
class DistinctResolver extends PlanResolver {
  /** Number of the key that is being bound, from 1. */
  private key = 0;

  /** @param plan gives the different rows */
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
    throw this.wrong(3066, 'contains aggregate function');
  }

  /** Throws 3065. */
  override ownColumn(reference: ColumnReference): Compiled | undefined {
    const { resolver, outputs } = this.list;
    const found = resolver.ownColumn(reference);
    if (found === undefined) return undefined;
    const at = outputs.findIndex(({ column }) => column !== undefined && column === found.column);
    if (at >= 0) return this.output(at);
    const name = resolver.label(reference);
    throw this.wrong(3065, `references column '${name}' which is not in SELECT list`);
  }

  override label(expression: Expression): string | undefined {
    return this.columns[this.itemLike(expression)]?.label ?? this.list.resolver.label(expression);
  }

  private itemLike(expression: Expression): number {
    return this.list.items.map((item) => shapeOf(item.expression)).indexOf(shapeOf(expression));
  }

  private wrong(code: number, why: string): SqlError {
    if (!groupsInFull(this.env)) {
      return notSimulated('DISTINCT in an order of something that is not selected');
    }
    const text = `Expression #${this.key} of ORDER BY clause is not in SELECT list, ${why}`;
    return new SqlError(code, `${text}; this is incompatible with DISTINCT`);
  }
}

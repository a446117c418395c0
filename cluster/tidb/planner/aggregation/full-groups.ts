/**
 * ONLY_FULL_GROUP_BY: outside aggregates, a grouped query may reference only columns that are
 * functionally dependent on its keys. Source: TiDB `PlanBuilder.checkOnlyFullGroupBy`.
 */

import { ER } from '../../../../base/error-codes.ts';
import { refusedClause, SqlError } from '../../../shared/errors.ts';
import type { ColumnReference, Expression, Select } from '../../sql/ast/ast.ts';
import {
  aggregatesIn,
  aliasesIn,
  conjuncts,
  equalSides,
  looseColumns,
  nodesIn,
  shapeOf,
} from '../../sql/ast/walk.ts';
import { missingFunction } from '../../sql/not-simulated.ts';
import { type ClauseNames, itemNamed } from '../clause-names.ts';
import {
  columnOf,
  type PlanEnvironment,
  type Scope,
  type ScopeColumn,
  settingOf,
  soleColumn,
} from '../scope.ts';

const MODE = 'this is incompatible with sql_mode=only_full_group_by';

/** Whether `sql_mode` has ONLY_FULL_GROUP_BY. */
export function isOnlyFullGroupBy(env: PlanEnvironment): boolean {
  return String(settingOf('sql_mode', env)).includes('ONLY_FULL_GROUP_BY');
}

/**
 * Throws 1055, 3029, 8123.
 *
 * @param select as it was written
 */
export function checkFullGroups(select: Select, meanings: ClauseNames): void {
  const { items, keys, scope, env } = meanings;
  const calls = aggregatesIn([items, select.having, select.orderBy]);
  if (select.from === undefined || keys.length + calls.length === 0) return;
  if (!isOnlyFullGroupBy(env)) return;
  // A function that is not simulated might be an aggregate, so report that first.
  for (const { name } of nodesIn(items).filter((node) => node.kind === 'function')) {
    const missing = missingFunction(name, env.database, env.profile.name);
    if (refusedClause(missing) !== undefined) throw missing;
  }
  const values = new SingleValues(select, keys, scope, env.database);
  if (keys.length > 0) checkGroups(select, meanings, values);
  else checkWhole(select, meanings, values);
}

function checkGroups(
  { orderBy }: Select,
  { items, keys }: ClauseNames,
  values: SingleValues,
): void {
  const texts = keys.flatMap((key) => (key.kind === 'column' ? [] : [shapeOf(key)]));
  const check = (expression: Expression, item: number, list: string): void => {
    if (texts.includes(shapeOf(expression))) return;
    const column = looseColumns(expression).find((each) => values.canVary(each));
    if (column === undefined) return;
    // TiDB does not name the column in ORDER BY.
    const name = list === 'ORDER BY' ? '' : values.fullName(column);
    const why = 'which is not functionally dependent on columns in GROUP BY clause';
    const text = `Expression #${item} of ${list} is not in GROUP BY clause and contains`;
    throw new SqlError(
      ER.WRONG_FIELD_WITH_GROUP,
      `${text} nonaggregated column '${name}' ${why}; ${MODE}`,
    );
  };
  for (const [i, { expression }] of items.entries()) check(expression, i + 1, 'SELECT list');
  for (const [i, { expression }] of orderBy.entries()) {
    const isItem = expression.kind === 'column' && itemNamed(expression, items) !== undefined;
    if (!isItem) check(expression, i + 1, 'ORDER BY');
  }
}

/** Without GROUP BY, an aggregate makes all rows one group. */
function checkWhole(
  { having, orderBy }: Select,
  { items }: ClauseNames,
  values: SingleValues,
): void {
  const columnsOf = (expressions: readonly { readonly expression: Expression }[]) =>
    expressions.flatMap(({ expression }, i) =>
      looseColumns(expression).map((column) => ({ column, item: i + 1 })),
    );
  const columns = columnsOf(items);
  if (columns.length === 0) return;
  columns.push(...looseColumns(having).map((column) => ({ column, item: items.length })));
  columns.push(...columnsOf(orderBy));
  const last = orderBy.findLastIndex(({ expression }) => aggregatesIn(expression).length > 0);
  if (last >= 0) {
    const text = 'contains aggregate function and applies to the result of a non-aggregated query';
    throw new SqlError(
      ER.AGGREGATE_ORDER_NON_AGG_QUERY,
      `Expression #${last + 1} of ORDER BY ${text}`,
    );
  }
  if (aggregatesIn([items, having]).length === 0) return;
  const wrong = columns.find(({ column }) => !values.has(column));
  if (wrong === undefined) return;
  const { item, column } = wrong;
  const where = `expression #${item} of SELECT list contains nonaggregated column`;
  const text = `In aggregated query without GROUP BY, ${where} '${column.name}'; ${MODE}`;
  throw new SqlError(ER.MIX_OF_GROUP_FUNC_AND_FIELDS_INCOMPATIBLE, text);
}

/** Determines which FROM columns have a single value per group. */
class SingleValues {
  private readonly single: ReadonlySet<number>;
  /** Columns that are single-valued whenever their `leader` is. */
  private readonly followers: readonly Follower[];

  constructor(
    { from, where }: Select,
    keys: readonly Expression[],
    private readonly scope: Scope,
    private readonly database: string,
  ) {
    const fixed = conjuncts(where).flatMap((condition) => {
      const [left, right] = equalSides(condition);
      return isValue(right) ? [left as Expression] : isValue(left) ? [right as Expression] : [];
    });
    this.single = new Set(
      [...keys, ...fixed].flatMap((each) => soleColumn(this.scope, each) ?? []),
    );
    this.followers = this.equalities(where);
    if (from?.kind !== 'join') return;
    const left = aliasesIn(from.left);
    const follows = ({ column }: Follower): boolean =>
      from.type === 'inner' ||
      left.includes((scope[column] as ScopeColumn).table) === (from.type === 'right');
    this.followers = [...this.followers, ...this.equalities(from.on).filter(follows)];
  }

  /** Whether a column is single-valued, directly or through a unique key of its table. */
  has(reference: ColumnReference): boolean {
    const at = soleColumn(this.scope, reference);
    if (at === undefined) return false;
    const { keys, table } = this.scope[at] as ScopeColumn;
    const follows = (name: string): boolean => {
      const own = this.scope.findIndex((each) => each.table === table && each.name === name);
      const leaders = this.followers.filter(({ column }) => column === own);
      return this.single.has(own) || leaders.some(({ leader }) => this.single.has(leader));
    };
    return this.single.has(at) || keys === undefined || keys.some((key) => key.every(follows));
  }

  /** Whether a column can vary within a group. TiDB skips columns that USING hides. */
  canVary(reference: ColumnReference): boolean {
    const at = soleColumn(this.scope, reference);
    return at !== undefined && !this.scope[at]?.shadowed && !this.has(reference);
  }

  /** `test.t.a`. */
  fullName(reference: ColumnReference): string {
    const { database, table } = columnOf(this.scope, reference) as ScopeColumn;
    return `${database || this.database}.${table}.${reference.name}`;
  }

  /** Equated columns determine each other. */
  private equalities(condition: Expression | undefined): Follower[] {
    return conjuncts(condition).flatMap((each) => {
      const [left, right] = equalSides(each).map((side) => soleColumn(this.scope, side));
      if (left === undefined || right === undefined) return [];
      return [
        { column: left, leader: right },
        { column: right, leader: left },
      ];
    });
  }
}

interface Follower {
  readonly column: number;
  readonly leader: number;
}

function isValue(expression: Expression | undefined): boolean {
  return expression?.kind === 'literal' || expression?.kind === 'parameter';
}

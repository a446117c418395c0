/**
 * Name resolution in GROUP BY, HAVING and ORDER BY. A name may refer to a select list alias or to a
 * column; which takes precedence depends on the clause. Source: TiDB `gbyResolver`,
 * `havingWindowAndOrderbyExprResolver`.
 */

import { ER } from '../../../base/error-codes.ts';
import { notSimulated, SqlError } from '../../shared/errors.ts';
import type {
  ColumnReference,
  Expression,
  LiteralValue,
  OrderItem,
  QueryExpression,
  Select,
  SelectExpression,
  SelectItem,
  Wildcard,
} from '../sql/ast/ast.ts';
import { columnNode, itemNode } from '../sql/ast/nodes.ts';
import { aggregatesIn, columnsIn, isQuery, rebuilt, windowsIn } from '../sql/ast/walk.ts';
import { ambiguousColumn, inClause, unknownColumn } from './clause.ts';
import { type PlanEnvironment, type Scope, type ScopeColumn, soleColumn } from './scope.ts';
import type { Source } from './source.ts';

export type Items = readonly SelectExpression[];

/**
 * The select item that an unqualified name refers to, by alias or column name. Among several
 * matches the first non-column wins. Throws 1052 for two different columns.
 */
export function itemNamed(
  { table, name }: ColumnReference,
  items: Items,
  clause?: string,
): Expression | undefined {
  if (table !== undefined) return undefined;
  const wanted = name.toLowerCase();
  let found: ColumnReference | undefined;
  for (const item of items) {
    const { alias = ownName(item), expression } = item;
    if (alias?.toLowerCase() !== wanted) continue;
    if (expression.kind !== 'column') return expression;
    if (found !== undefined && !isSame(found, expression)) throw ambiguousColumn(wanted, clause);
    found ??= expression;
  }
  return found;
}

/** The implicit name of an item; a function call is named by its source text. */
function ownName({ expression, text }: SelectExpression): string | undefined {
  if (expression.kind === 'column') return expression.name;
  return expression.kind === 'function' ? text : undefined;
}

/** Whether two references can mean one column. */
function isSame(a: ColumnReference, b: ColumnReference): boolean {
  const agree = (x: string | undefined, y: string | undefined): boolean =>
    x === undefined || y === undefined || x.toLowerCase() === y.toLowerCase();
  return agree(a.name, b.name) && agree(a.table, b.table) && agree(a.schema, b.schema);
}

/** Replaces every name outside subqueries with the expression that it resolves to. */
function resolveNames(
  expression: Expression,
  resolve: (reference: ColumnReference, inAggregate: boolean) => Expression,
): Expression {
  const outside = columnsIn(expression, ({ kind }) => kind !== 'aggregate' && kind !== 'window');
  return rebuilt(expression, (node) => {
    if (node.kind === 'column') return resolve(node, !outside.includes(node));
    return isQuery(node) ? node : undefined;
  });
}

/** The GROUP BY keys, with positions and aliases resolved. Throws 1056, 1247. */
export function groupKeys({ groupBy }: Select, items: Items, scope: Scope): Expression[] {
  return groupBy.map(({ expression }) => groupKey(withoutSign(expression), items, scope));
}

function groupKey(key: Expression, items: Items, scope: Scope): Expression {
  refuseParameter(key);
  if (key.kind === 'literal' && key.type === 'int') {
    const item = itemAt(key.value, items, 'group');
    if (groupFunctionIn(item.expression) === undefined) return item.expression;
    throw new SqlError(ER.WRONG_GROUP_FIELD, `Can't group on '${nameOf(item)}'`);
  }
  return resolveNames(key, (reference) => {
    const isColumn = soleColumn(scope, reference) !== undefined;
    if (isColumn && key.kind !== 'column') return reference;
    const item = itemNamed(reference, items, 'group statement');
    if (isColumn || item === undefined) return reference;
    const wrong = groupFunctionIn(item);
    if (wrong === undefined) return item;
    const why = `reference to ${wrong} function`;
    throw new SqlError(
      ER.ILLEGAL_REFERENCE,
      `Reference '${reference.name}' not supported (${why})`,
      '42S22',
    );
  });
}

/** Rejects `?` as a key: TiDB treats an integer as a position, any other value as a constant. */
export function refuseParameter(key: Expression): void {
  if (key.kind === 'parameter') throw notSimulated('a parameter as a key of GROUP BY or ORDER BY');
}

function groupFunctionIn(expression: Expression): 'group' | 'window' | undefined {
  if (aggregatesIn(expression).length > 0) return 'group';
  return windowsIn(expression).length > 0 ? 'window' : undefined;
}

/** The scope of names in HAVING and ORDER BY. */
export interface ClauseNames {
  readonly items: Items;
  /** The GROUP BY keys. */
  readonly keys: readonly Expression[];
  readonly scope: Scope;
  readonly env: PlanEnvironment;
}

/** The query with the names in GROUP BY, HAVING and ORDER BY resolved. Throws 1052, 1054, 3594. */
export function withResolvedNames(select: Select, names: ClauseNames): Select {
  const { items, keys, scope } = names;
  const having = inClause('having clause', () =>
    select.having === undefined
      ? undefined
      : resolveNames(select.having, (name, inAggregate) => inHaving(name, inAggregate, names)),
  );
  const orderBy = orderKeys(select, items, scope);
  const groupBy = keys.map((expression) => ({ expression, descending: false }));
  return { ...select, groupBy, having, orderBy };
}

/**
 * Outside aggregates, HAVING sees only the select list and the GROUP BY keys. A key takes
 * precedence over an alias.
 */
function inHaving(
  reference: ColumnReference,
  inAggregate: boolean,
  { items, keys, scope, env }: ClauseNames,
): Expression {
  const column = soleColumn(scope, reference);
  const isKey = keys.some((key) => key.kind === 'column' && isSame(key, reference));
  if (column !== undefined && (inAggregate || isKey)) return reference;
  const withoutAliases = items.map((item) => ({ ...item, alias: undefined }));
  const item = itemNamed(reference, items) ?? itemNamed(reference, withoutAliases);
  if (item !== undefined) return withoutWindow(item, reference);
  const isSelected = items.some(({ expression }) => soleColumn(scope, expression) === column);
  if (column !== undefined && isSelected) return reference;
  if (env.outer?.label(reference) !== undefined) return reference;
  throw unknownColumn(reference);
}

function withoutWindow(item: Expression, { name }: ColumnReference): Expression {
  if (windowsIn(item).length === 0) return item;
  throw new SqlError(
    ER.WINDOW_INVALID_WINDOW_FUNC_ALIAS_USE,
    `You cannot use the alias '${name}' of an expression containing a window function in this context.'`,
  );
}

/**
 * Resolves the ORDER BY keys. A bare name prefers an alias to a column; inside an expression a
 * column is preferred.
 */
export function orderKeys({ orderBy }: QueryExpression, items: Items, scope: Scope): OrderItem[] {
  return orderBy.map((key) => ({ ...key, expression: orderKey(key.expression, items, scope) }));
}

function orderKey(key: Expression, items: Items, scope: Scope): Expression {
  refuseParameter(key);
  if (key.kind === 'literal' && key.type === 'int') {
    return itemAt(key.value, items, 'order').expression;
  }
  if (key.kind === 'column') return itemNamed(key, items) ?? key;
  return resolveNames(key, (name) =>
    soleColumn(scope, name) === undefined ? (itemNamed(name, items) ?? name) : name,
  );
}

/** Expands wildcards to columns. Throws 1051. */
export function expandItems(items: readonly SelectItem[], source: Source): SelectExpression[] {
  return items.flatMap((item) => (item.kind === 'wildcard' ? expand(item, source) : [item]));
}

function expand(wildcard: Wildcard, { scope, wildcard: all }: Source): SelectExpression[] {
  const table = wildcard.table?.toLowerCase();
  const columns =
    table === undefined
      ? all.map((at) => scope[at] as ScopeColumn)
      : scope
          .filter((column) => !column.hidden && column.table === table)
          .sort((a, b) => (a.written ?? 0) - (b.written ?? 0));
  if (columns.length === 0) {
    throw wildcard.table === undefined
      ? new SqlError(ER.NO_TABLES_USED, 'No tables used')
      : new SqlError(ER.BAD_TABLE_ERROR, `Unknown table '${wildcard.table}'`);
  }
  return columns.map(({ table, name, shown = name }) => itemNode(columnNode(shown, table), shown));
}

/** Leading whitespace and other non-printing characters. */
const NON_PRINTING = /^[^\p{L}\p{M}\p{N}\p{P}\p{S}]+/u;

/** The name of a result column. */
export function nameOf({ alias, expression, text }: SelectExpression): string {
  if (alias !== undefined) return alias;
  const bare = withoutSign(expression);
  if (bare.kind === 'column') return bare.name;
  // TiDB strips only the comment terminators.
  if (bare.kind !== 'literal') return text.replaceAll('*/', '');
  if (bare.type === 'null') return 'NULL';
  if (bare.type === 'bool') return bare.value === 0 ? 'FALSE' : 'TRUE';
  if (typeof bare.value === 'string') return bare.value.replace(NON_PRINTING, '');
  return text.replace(/^[\t\n +(]+|[\t\n )]+$/g, '');
}

/** Strips unary plus, which has no effect. */
function withoutSign(expression: Expression): Expression {
  const signed = expression.kind === 'unary' && expression.operator === '+';
  return signed ? withoutSign(expression.operand) : expression;
}

/** The select item at a position in GROUP BY or ORDER BY. Throws 1054. */
function itemAt(position: LiteralValue, items: Items, clause: 'group' | 'order'): SelectExpression {
  const item = items[Number(position) - 1];
  if (item !== undefined) return item;
  if (clause === 'order')
    throw new SqlError(ER.BAD_FIELD_ERROR, `Unknown column '${position}' in 'order clause'`);
  throw new SqlError(ER.UNKNOWN_ERROR, `Unknown column '${position}' in 'group statement'`);
}

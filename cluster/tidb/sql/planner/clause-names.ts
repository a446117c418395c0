/**
 * Names in GROUP BY, HAVING and ORDER BY. Each may mean an item of the select list, by its alias or
 * its column; which of the two comes first depends on the clause. Source: TiDB `gbyResolver`,
 * `havingWindowAndOrderbyExprResolver`.
 */
import { notSimulated, SqlError } from '../../../shared/errors.ts';
import type {
  ColumnReference,
  Expression,
  LiteralValue,
  OrderItem,
  Query,
  Select,
  SelectExpression,
  SelectItem,
  Wildcard,
} from '../ast/ast.ts';
import { columnNode, itemNode } from '../ast/nodes.ts';
import { ambiguousColumn, inClause, unknownColumn } from './clause.ts';
import { type PlanEnvironment, type Scope, type ScopeColumn, soleColumn } from './scope.ts';
import type { Source } from './source.ts';
import { aggregatesIn, columnsIn, isQuery, rebuilt, windowsIn } from './walk.ts';

export type Items = readonly SelectExpression[];

/**
 * The select list's item that a bare name means, by its alias or column: of several the first that
 * is no column, or else the one column. Throws 1052 if there are two.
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

/** A call can be named by its text. */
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

/** The expression with every name outside of subqueries replaced by its meaning. */
function withMeanings(
  expression: Expression,
  meaningOf: (reference: ColumnReference, inAggregate: boolean) => Expression,
): Expression {
  const outside = columnsIn(expression, ({ kind }) => kind !== 'aggregate' && kind !== 'window');
  return rebuilt(expression, (node) => {
    if (node.kind === 'column') return meaningOf(node, !outside.includes(node));
    return isQuery(node) ? node : undefined;
  });
}

/** Keys of GROUP BY: positions and aliases replaced by what they stand for. Throws 1056, 1247. */
export function groupKeys({ groupBy }: Select, items: Items, scope: Scope): Expression[] {
  return groupBy.map(({ expression }) => groupKey(withoutSign(expression), items, scope));
}

function groupKey(key: Expression, items: Items, scope: Scope): Expression {
  refuseParameter(key);
  if (key.kind === 'literal' && key.type === 'int') {
    const item = itemAt(key.value, items, 'group');
    if (groupFunctionIn(item.expression) === undefined) return item.expression;
    throw new SqlError(1056, `Can't group on '${nameOf(item)}'`);
  }
  return withMeanings(key, (reference) => {
    const isColumn = soleColumn(scope, reference) !== undefined;
    if (isColumn && key.kind !== 'column') return reference;
    const item = itemNamed(reference, items, 'group statement');
    if (isColumn || item === undefined) return reference;
    const wrong = groupFunctionIn(item);
    if (wrong === undefined) return item;
    const why = `reference to ${wrong} function`;
    throw new SqlError(1247, `Reference '${reference.name}' not supported (${why})`, '42S22');
  });
}

/** TiDB takes an integer for a position, and any other value for a constant. */
export function refuseParameter(key: Expression): void {
  if (key.kind === 'parameter') throw notSimulated('a parameter as a key of GROUP BY or ORDER BY');
}

function groupFunctionIn(expression: Expression): 'group' | 'window' | undefined {
  if (aggregatesIn(expression).length > 0) return 'group';
  return windowsIn(expression).length > 0 ? 'window' : undefined;
}

/** Meanings that names in HAVING and ORDER BY may have. */
export interface Meanings {
  readonly items: Items;
  /** Those of GROUP BY. */
  readonly keys: readonly Expression[];
  readonly scope: Scope;
  readonly env: PlanEnvironment;
}

/** The query with the names of its last clauses replaced. Throws 1052, 1054, 3594. */
export function spelledOut(select: Select, meanings: Meanings): Select {
  const { items, keys, scope } = meanings;
  const having = inClause('having clause', () =>
    select.having === undefined
      ? undefined
      : withMeanings(select.having, (name, inAggregate) => inHaving(name, inAggregate, meanings)),
  );
  const orderBy = orderKeys(select, items, scope);
  const groupBy = keys.map((expression) => ({ expression, descending: false }));
  return { ...select, groupBy, having, orderBy };
}

/**
 * Outside of aggregates, HAVING knows the select list and the keys of GROUP BY alone, and a key
 * comes before an alias.
 */
function inHaving(
  reference: ColumnReference,
  inAggregate: boolean,
  { items, keys, scope, env }: Meanings,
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
    3594,
    `You cannot use the alias '${name}' of an expression containing a window function in this context.'`,
  );
}

/**
 * Keys of ORDER BY: a position, an alias before a column, or any expression, in which a column
 * comes before an alias.
 */
export function orderKeys({ orderBy }: Query, items: Items, scope: Scope): OrderItem[] {
  return orderBy.map((key) => ({ ...key, expression: orderKey(key.expression, items, scope) }));
}

function orderKey(key: Expression, items: Items, scope: Scope): Expression {
  refuseParameter(key);
  if (key.kind === 'literal' && key.type === 'int') {
    return itemAt(key.value, items, 'order').expression;
  }
  if (key.kind === 'column') return itemNamed(key, items) ?? key;
  return withMeanings(key, (name) =>
    soleColumn(scope, name) === undefined ? (itemNamed(name, items) ?? name) : name,
  );
}

/** Replaces wildcards by the columns they stand for. Throws 1051. */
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
      ? new SqlError(1096, 'No tables used')
      : new SqlError(1051, `Unknown table '${wildcard.table}'`);
  }
  return columns.map(({ table, name, shown = name }) => itemNode(columnNode(shown, table), shown));
}

/** Blanks and other characters without a shape at the beginning of a text. */
const UNSEEN = /^[^\p{L}\p{M}\p{N}\p{P}\p{S}]+/u;

/** Name of a column of the answer. */
export function nameOf({ alias, expression, text }: SelectExpression): string {
  if (alias !== undefined) return alias;
  const bare = withoutSign(expression);
  if (bare.kind === 'column') return bare.name;
  // TiDB takes out where comments end, and nothing else of them.
  if (bare.kind !== 'literal') return text.replaceAll('*/', '');
  if (bare.type === 'null') return 'NULL';
  if (bare.type === 'bool') return bare.value === 0 ? 'FALSE' : 'TRUE';
  if (typeof bare.value === 'string') return bare.value.replace(UNSEEN, '');
  return text.replace(/^[\t\n +(]+|[\t\n )]+$/g, '');
}

/** A plus sign changes nothing. */
function withoutSign(expression: Expression): Expression {
  const signed = expression.kind === 'unary' && expression.operator === '+';
  return signed ? withoutSign(expression.operand) : expression;
}

/** The item a bare integer stands for in GROUP BY and ORDER BY. Throws 1054. */
function itemAt(position: LiteralValue, items: Items, clause: 'group' | 'order'): SelectExpression {
  const item = items[Number(position) - 1];
  if (item !== undefined) return item;
  if (clause === 'order')
    throw new SqlError(1054, `Unknown column '${position}' in 'order clause'`);
  throw new SqlError(1105, `Unknown column '${position}' in 'group statement'`);
}

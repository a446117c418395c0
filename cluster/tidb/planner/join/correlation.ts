/**
 * Separates a subquery from its outer query, so that it runs once as the input of a join, instead
 * of once per row. Source: TiDB `rule_decorrelate.go`.
 */
import { SqlError } from '../../../shared/errors.ts';
import { isWrapped, type SqlType } from '../../schema/catalog-type.ts';
import type { ColumnReference, Expression, Select } from '../../sql/ast/ast.ts';
import { allOf, columnNode, itemNode } from '../../sql/ast/nodes.ts';
import { columnsIn, conjuncts, equalSides, isPure } from '../../sql/ast/walk.ts';
import { outerColumnsOf } from '../outer-columns.ts';
import { HIDDEN, uncorrelatedTypes } from '../rewrite.ts';
import type { PlanEnvironment, ScopeResolver } from '../scope.ts';
import type { Source } from '../source.ts';
import { planFrom } from './from.ts';

/** A query whose first columns are joined to expressions of the outer row. */
export interface Decorrelated {
  readonly query: Select;
  /** The outer side of each equality. */
  readonly keys: readonly Expression[];
}

/** A subquery without its correlated conditions, and those conditions. */
interface Correlation extends Decorrelated {
  /** The subquery's side of each equality. */
  readonly innerKeys: readonly Expression[];
  /** The correlated conditions that are no such equality. */
  readonly other: readonly Expression[];
  isOuter(column: ColumnReference): boolean;
}

/** Splits the WHERE of a subquery; undefined if no equality correlates it. */
export function correlationOf(query: Select, outer: ScopeResolver): Correlation | undefined {
  if (query.from === undefined || query.where === undefined) return undefined;
  const outerColumns = tryOuterColumns(query, outer);
  const isOuter = (column: ColumnReference): boolean => outerColumns.includes(column);
  const isInner = (node: Expression): boolean => !columnsIn(node).some(isOuter);
  const isOuterOnly = (node: Expression): boolean =>
    !isInner(node) && columnsIn(node).every(isOuter);
  const conditions = conjuncts(query.where);
  const keys: Expression[] = [];
  const innerKeys: Expression[] = [];
  const other: Expression[] = [];
  for (const condition of conditions.filter((each) => !isInner(each))) {
    if (!isPure(condition)) return undefined;
    const sides: Expression[] = equalSides(condition);
    const key = sides.find(isOuterOnly);
    const innerKey = sides.find((side) => isInner(side) && columnsIn(side).length > 0);
    if (key === undefined || innerKey === undefined) other.push(condition);
    else {
      keys.push(key);
      innerKeys.push(innerKey);
    }
  }
  if (keys.length === 0) return undefined;
  const where = allOf(conditions.filter(isInner));
  return { query: { ...query, where, orderBy: [] }, keys, innerKeys, other, isOuter };
}

/** An invalid subquery has none: its error is raised when its clause is planned. */
function tryOuterColumns(query: Select, outer: ScopeResolver): readonly ColumnReference[] {
  try {
    return outerColumnsOf(query, [], outer);
  } catch (error) {
    if (error instanceof SqlError) return [];
    throw error;
  }
}

/** The query with another select list. */
export function returning(query: Select, columns: readonly Expression[]): Select {
  return { ...query, items: columns.map((expression) => itemNode(expression)) };
}

/** Whether the query no longer depends on the outer row, and its keys can be hashed. */
export function isJoinable({ query, keys }: Decorrelated, outer: ScopeResolver): boolean {
  const types = uncorrelatedTypes(query, outer.env);
  if (types === undefined) return false;
  return keys.every((key, i) => haveSameKeyType(outer.bind(key).type, types[i] as SqlType));
}

/** Whether equal values of both types have the same key encoding. */
function haveSameKeyType(type: SqlType, other: SqlType): boolean {
  if (type.json === true || other.json === true) return false;
  const plain = type.kind === 'int' || (type.kind === 'string' && !type.bytes && !other.bytes);
  const alike = type.kind === other.kind && type.collation === other.collation;
  return plain && alike && isWrapped(type) === isWrapped(other);
}

/** Plans the query as a derived table that only `innerColumn` can name. */
export function planInner(query: Select, alias: string, env: PlanEnvironment): Source {
  const columns = query.items.map((_, at) => innerColumn(alias, at).name);
  const table = { kind: 'derived', query, alias: HIDDEN + alias, columns } as const;
  return planFrom(table, new Set(), { all: true, names: new Set(), handles: false }, env);
}

export function innerColumn(alias: string, at: number): ColumnReference {
  return columnNode(HIDDEN + at, HIDDEN + alias);
}

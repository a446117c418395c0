/** Queries of the reference model: their SQL text, and their evaluation by nested loops. */

import { cached } from '../../../base/cached.ts';
import { type Cursor, columnAt, type ModelExpression, withRow } from './expression.ts';
import { contentsOf, type Table } from './tables.ts';
import { compare, isTrue, type Kind, type ModelRow, rowKey } from './values.ts';

/** A table, a derived table or a CTE. */
export interface Relation {
  readonly sql: string;
  readonly columns: readonly { readonly name: string; readonly kind: Kind }[];
  rows(outer: Cursor): readonly ModelRow[];
  readonly table?: Table;
  /** The entry of a CTE in the WITH clause. */
  readonly definition?: string;
}

/** An item of a FROM clause. */
export interface FromItem {
  readonly relation: Relation;
  readonly alias: string;
  /** Position of its row in a cursor; unique within a statement. */
  readonly slot: number;
  readonly join?: 'JOIN' | 'LEFT JOIN' | 'RIGHT JOIN' | 'CROSS JOIN';
  readonly on?: ModelExpression | undefined;
}

export interface ModelSortKey {
  /** Position among the select items. */
  readonly at: number;
  readonly descending: boolean;
}

export type SetOperator = 'UNION' | 'UNION ALL' | 'EXCEPT' | 'INTERSECT';

export interface ModelSelect {
  readonly items: readonly ModelExpression[];
  readonly from: readonly FromItem[];
  readonly where?: ModelExpression | undefined;
  /** Empty: the aggregates cover all rows. */
  readonly groupBy?: readonly ModelExpression[] | undefined;
  readonly having?: ModelExpression | undefined;
  readonly hasWindow?: boolean;
  readonly distinct?: boolean;
  readonly combined?: { readonly operator: SetOperator; readonly right: ModelSelect } | undefined;
  /** Rows that tie on all keys are equal. */
  readonly orderBy?: readonly ModelSortKey[] | undefined;
  readonly limit?: { readonly offset: number; readonly count: number } | undefined;
  readonly forUpdate?: boolean;
}

/** Changes to the text of a query that must not change its result. */
export interface Rewrite {
  /** Follows the word SELECT. */
  readonly hint?: string;
  /** Replaces `table alias`, by slot. */
  readonly sources?: ReadonlyMap<number, string>;
}

export function tableRelation(table: Table): Relation {
  return {
    sql: table.name,
    table,
    columns: table.columns.map(({ name, type }) => ({ name, kind: type.kind })),
    rows: ({ evaluation }) => contentsOf(evaluation.database, table.name).rows,
  };
}

export function derivedRelation(select: ModelSelect, rewrite?: Rewrite): Relation {
  return {
    sql: `(${selectSql(select, rewrite)})`,
    columns: select.items.map(({ kind }, at) => ({ name: `r${at}`, kind })),
    rows: (outer) => evaluate(select, outer),
  };
}

export function columnsOf({ relation, alias, slot }: FromItem): ModelExpression[] {
  return relation.columns.map(({ name, kind }, at) => columnAt(kind, `${alias}.${name}`, slot, at));
}

/** Whether the query may return any one of several strings that are equal in their collation. */
export function picksAmongEquals(select: ModelSelect): boolean {
  const { groupBy, hasWindow, distinct, combined, orderBy } = select;
  return Boolean(groupBy || hasWindow || distinct || combined || orderBy);
}

export function fromSql(from: readonly FromItem[], { sources }: Rewrite = {}): string {
  const parts = from.map(({ relation, alias, slot, join, on }) => {
    const named = alias === relation.sql ? alias : `${relation.sql} ${alias}`;
    return [join, sources?.get(slot) ?? named, on && `ON ${on.sql}`].filter(Boolean).join(' ');
  });
  return parts.join(' ');
}

export function selectSql(select: ModelSelect, rewrite: Rewrite = {}): string {
  const { items, from, where, groupBy = [], having, combined, orderBy, limit } = select;
  const definitions = [...new Set(from.flatMap(({ relation }) => relation.definition ?? []))];
  const keys = orderBy?.map(({ at, descending }) => `${at + 1}${descending ? ' DESC' : ''}`);
  const clauses = [
    definitions.length > 0 && `WITH RECURSIVE ${definitions.join(', ')}`,
    'SELECT',
    rewrite.hint,
    select.distinct && 'DISTINCT',
    items.map(({ sql }, at) => `${sql} AS r${at}`).join(', '),
    `FROM ${fromSql(from, rewrite)}`,
    where && `WHERE ${where.sql}`,
    groupBy.length > 0 && `GROUP BY ${groupBy.map(({ sql }) => sql).join(', ')}`,
    having && `HAVING ${having.sql}`,
    combined && `${combined.operator} ${selectSql(combined.right)}`,
    keys && `ORDER BY ${keys.join(', ')}`,
    limit && `LIMIT ${limit.count}${limit.offset > 0 ? ` OFFSET ${limit.offset}` : ''}`,
    select.forUpdate && 'FOR UPDATE',
  ];
  return clauses.filter(Boolean).join(' ');
}

/** The result of a query. Throws `Undecidable`. */
export function evaluate(select: ModelSelect, outer: Cursor): readonly ModelRow[] {
  const { items, groupBy, having, combined, orderBy, limit } = select;
  const kinds = items.map(({ kind }) => kind);
  const matching = filtered(joined(select.from, outer), select.where);
  let cursors = matching;
  if (groupBy) cursors = filtered(grouped(matching, groupBy, outer), having);
  else if (select.hasWindow) cursors = matching.map((cursor) => ({ ...cursor, group: matching }));
  let rows: readonly ModelRow[] = cursors.map((cursor) => items.map((item) => item.value(cursor)));
  if (select.distinct) rows = distinctRows(kinds, rows);
  if (combined) rows = combine(kinds, rows, combined.operator, evaluate(combined.right, outer));
  if (orderBy) rows = [...rows].sort((a, b) => compareRows(kinds, orderBy, a, b));
  return limit ? rows.slice(limit.offset, limit.offset + limit.count) : rows;
}

export function joined(from: readonly FromItem[], outer: Cursor): Cursor[] {
  let cursors = [outer];
  for (const { relation, slot, join, on } of from) {
    const rows = relation.rows(outer);
    outer.evaluation.visit(cursors.length * rows.length);
    const matched = new Set<number>();
    cursors = cursors.flatMap((left) => {
      const pairs = rows.flatMap((row, at) => {
        const pair = withRow(left, slot, row);
        if (on !== undefined && !isTrue(on.value(pair))) return [];
        matched.add(at);
        return pair;
      });
      return pairs.length === 0 && join === 'LEFT JOIN' ? left : pairs;
    });
    if (join !== 'RIGHT JOIN') continue;
    const unmatched = rows.filter((_, at) => !matched.has(at));
    cursors = cursors.concat(unmatched.map((row) => withRow(outer, slot, row)));
  }
  return cursors;
}

export function filtered(cursors: Cursor[], condition: ModelExpression | undefined): Cursor[] {
  return condition ? cursors.filter((cursor) => isTrue(condition.value(cursor))) : cursors;
}

/** The rows, divided by the values of the keys. */
export function partitioned(
  cursors: readonly Cursor[],
  keys: readonly ModelExpression[],
): Cursor[][] {
  const kinds = keys.map(({ kind }) => kind);
  const groups = new Map<string, Cursor[]>();
  for (const cursor of cursors) {
    const values = keys.map((key) => key.value(cursor));
    cached(groups, rowKey(kinds, values), () => []).push(cursor);
  }
  return [...groups.values()];
}

function grouped(cursors: Cursor[], keys: readonly ModelExpression[], outer: Cursor): Cursor[] {
  const groups = keys.length === 0 ? [cursors] : partitioned(cursors, keys);
  return groups.map((group) => ({ ...(group[0] ?? outer), group }));
}

export function distinctRows(kinds: readonly Kind[], rows: readonly ModelRow[]): ModelRow[] {
  return [...new Map(rows.map((row) => [rowKey(kinds, row), row])).values()];
}

function combine(
  kinds: readonly Kind[],
  left: readonly ModelRow[],
  operator: SetOperator,
  right: readonly ModelRow[],
): ModelRow[] {
  if (operator === 'UNION ALL') return [...left, ...right];
  if (operator === 'UNION') return distinctRows(kinds, [...left, ...right]);
  const others = new Set(right.map((row) => rowKey(kinds, row)));
  const keeps = (row: ModelRow) => others.has(rowKey(kinds, row)) === (operator === 'INTERSECT');
  return distinctRows(kinds, left).filter(keeps);
}

export function compareRows(
  kinds: readonly Kind[],
  keys: readonly ModelSortKey[],
  a: ModelRow,
  b: ModelRow,
): number {
  for (const { at, descending } of keys) {
    const sign = compare(kinds[at] as Kind, a[at] ?? null, b[at] ?? null);
    if (sign !== 0) return descending ? -sign : sign;
  }
  return 0;
}

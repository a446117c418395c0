/** Statements that change tables, and their SQL text. `apply-write.ts` gives their meaning. */
import type { ModelExpression } from './expression.ts';
import { type FromItem, fromSql, type ModelSelect, selectSql } from './select.ts';
import { createTableSql, type Index, indexSql, type Table } from './tables.ts';
import { literalOf, type ModelRow } from './values.ts';

/** Slots of the row that a statement changes, and of the row that `VALUES(column)` refers to. */
export const TARGET_SLOT = 0;
export const INSERTED_SLOT = 1;

/** No assignment reads a column that an earlier one has set, because servers differ there. */
export interface ModelAssignment {
  readonly at: number;
  readonly value: ModelExpression;
}

export interface ModelInsert {
  readonly kind: 'insert';
  readonly table: Table;
  readonly verb: 'INSERT' | 'INSERT IGNORE' | 'REPLACE';
  /** Positions of the columns that get values; the others get their defaults. */
  readonly columns: readonly number[];
  readonly rows: readonly ModelRow[];
  /** Replaces `rows`. */
  readonly query?: ModelSelect;
  readonly onDuplicate?: readonly ModelAssignment[];
}

/** An UPDATE, or without assignments a DELETE, of the first table of `from`. */
export interface UpdateOrDelete {
  readonly kind: 'modify';
  readonly table: Table;
  readonly from: readonly FromItem[];
  readonly where: ModelExpression | undefined;
  readonly assignments?: readonly ModelAssignment[];
  readonly ignore?: boolean;
  /** Only the rows with the lowest or highest ids. */
  readonly limit?: { readonly count: number; readonly descending: boolean };
}

export type Write =
  | ModelInsert
  | UpdateOrDelete
  | { readonly kind: 'create'; readonly table: Table }
  | { readonly kind: 'analyze'; readonly table: Table }
  | { readonly kind: 'add-index'; readonly table: Table; readonly index: Index };

export function isDdl({ kind }: Write): boolean {
  return kind !== 'insert' && kind !== 'modify';
}

export function isDelete(write: Write): boolean {
  return write.kind === 'modify' && write.assignments === undefined;
}

export function writeSql(write: Write): string {
  const { table } = write;
  switch (write.kind) {
    case 'create':
      return createTableSql(table);
    case 'analyze':
      return `ANALYZE TABLE ${table.name}`;
    case 'add-index':
      return `ALTER TABLE ${table.name} ADD ${indexSql(table, write.index)}`;
    case 'insert':
      return insertSql(write);
    case 'modify':
      return modifySql(write);
  }
}

function insertSql({ table, verb, columns, rows, query, onDuplicate }: ModelInsert): string {
  const given = columns.flatMap((at) => table.columns[at] ?? []);
  const tuple = (row: ModelRow): string =>
    `(${given.map(({ type }, at) => literalOf(type.kind, row[at] ?? null)).join(', ')})`;
  const source = query ? selectSql(query) : `VALUES ${rows.map(tuple).join(', ')}`;
  const update = onDuplicate ? ` ON DUPLICATE KEY UPDATE ${setSql(table, '', onDuplicate)}` : '';
  const names = given.map(({ name }) => name).join(', ');
  return `${verb} INTO ${table.name} (${names}) ${source}${update}`;
}

function modifySql({ table, from, where, assignments, ignore, limit }: UpdateOrDelete): string {
  const [{ alias }] = from as [FromItem];
  const verb = assignments
    ? `UPDATE ${ignore ? 'IGNORE ' : ''}${fromSql(from)} SET ${setSql(table, `${alias}.`, assignments)}`
    : `DELETE ${from.length > 1 ? `${alias} ` : ''}FROM ${fromSql(from)}`;
  const first = limit && `ORDER BY id${limit.descending ? ' DESC' : ''} LIMIT ${limit.count}`;
  return [verb, where && `WHERE ${where.sql}`, first].filter(Boolean).join(' ');
}

function setSql(table: Table, qualifier: string, assignments: readonly ModelAssignment[]): string {
  return assignments
    .map(({ at, value }) => `${qualifier}${table.columns[at]?.name} = ${value.sql}`)
    .join(', ');
}

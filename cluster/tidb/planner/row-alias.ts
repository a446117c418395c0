/** MySQL's `INSERT … AS new ON DUPLICATE KEY UPDATE a = new.a`, as the older `VALUES(a)`. */
import { ER } from '../../../base/error-codes.ts';
import { notSimulated, SqlError } from '../../shared/errors.ts';
import { type ColumnInfo, columnNamed, type TableInfo } from '../schema/catalog.ts';
import type { Assignment, Insert } from '../sql/ast/ast.ts';
import { columnNode } from '../sql/ast/nodes.ts';
import { isQuery, rebuilt } from '../sql/ast/walk.ts';
import { ambiguousColumn } from './clause.ts';

/** @param written the columns that get values. Throws 1052, 1066, 1353. */
export function withoutRowAlias(
  { rowAlias, onDuplicate }: Insert,
  table: TableInfo,
  written: readonly ColumnInfo[],
): readonly Assignment[] {
  if (rowAlias === undefined) return onDuplicate;
  const alias = rowAlias.name.toLowerCase();
  if (alias === table.name.toLowerCase()) {
    throw new SqlError(ER.NONUNIQ_TABLE, `Not unique table/alias: '${rowAlias.name}'`);
  }
  const names = rowAlias.columns.length > 0 ? rowAlias.columns : written.map(({ name }) => name);
  if (names.length !== written.length) {
    throw new SqlError(ER.VIEW_WRONG_LIST, 'The row and its alias have different column counts');
  }
  const replaced = <Tree>(tree: Tree, isInSubquery: boolean): Tree =>
    rebuilt(tree, (node) => {
      if (node.kind === 'inserted-value' || node.kind === 'default') return node;
      if (isQuery(node) && !isInSubquery) return replaced(node, true);
      if (node.kind !== 'column') return undefined;
      const column =
        written[names.findIndex((name) => name.toLowerCase() === node.name.toLowerCase())];
      const isOwn = node.table === undefined ? !isInSubquery : node.table.toLowerCase() === alias;
      if (column === undefined || !isOwn) return node;
      if (isInSubquery) throw notSimulated('a row alias in a subquery');
      if (node.table === undefined && columnNamed(table, node.name))
        throw ambiguousColumn(node.name);
      return { kind: 'inserted-value', column: columnNode(column.name) };
    });
  return onDuplicate.map(({ column, value }) => ({ column, value: replaced(value, false) }));
}

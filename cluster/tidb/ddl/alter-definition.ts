import { notSimulated, SqlError } from '../../shared/errors.ts';
import { type ColumnInfo, columnNamed, indexNamed, type TableInfo } from '../schema/catalog.ts';
import { type TableContext, withKeySpaces } from '../schema/catalog-build.ts';
import type { TableChange } from '../sql/index.ts';

/** Changes of ALTER TABLE that leave all rows as they are. */
type DefinitionChange = Extract<
  TableChange,
  { readonly change: 'rename-column' | 'rename-index' | 'set-default' }
>;

export function isDefinitionChange(change: TableChange): change is DefinitionChange {
  return /^(?:rename-column|rename-index|set-default)$/.test(change.change);
}

/** The table with another definition. Throws 1054, 1060, 1061, 1067, 1176. */
export function redefined(
  table: TableInfo,
  change: DefinitionChange,
  context: TableContext,
): TableInfo {
  switch (change.change) {
    case 'rename-column': {
      const { from, to } = change;
      const found = columnOf(table, from);
      const taken = (columnNamed(table, to) ?? found) !== found;
      if (taken) throw new SqlError(1060, `Duplicate column name '${to}'`);
      return withColumn(table, { ...found, name: to, lowerName: to.toLowerCase() });
    }
    case 'rename-index':
      return withRenamedIndex(table, change.from, change.to);
    case 'set-default': {
      const found = columnOf(table, change.name);
      const { name, type, nullable } = found;
      // A column that may be NULL would still have to be given a value by every INSERT.
      if (change.value === undefined && nullable) {
        throw notSimulated('DROP DEFAULT of a column that may be NULL');
      }
      const defaultValue =
        change.value === undefined
          ? ({ kind: 'none' } as const)
          : context.defaultOf(name, type, change.value);
      return withColumn(table, { ...found, defaultValue });
    }
  }
}

function columnOf(table: TableInfo, name: string): ColumnInfo {
  const found = columnNamed(table, name);
  if (found?.hidden === false) return found;
  throw new SqlError(1054, `Unknown column '${name}' in '${table.name}'`);
}

function withColumn(table: TableInfo, column: ColumnInfo): TableInfo {
  return { ...table, columns: table.columns.with(column.offset, column) };
}

function withRenamedIndex(table: TableInfo, from: string, to: string): TableInfo {
  const found = indexNamed(table, from);
  if (found === undefined) {
    throw new SqlError(1176, `Key '${from}' doesn't exist in table '${table.name}'`);
  }
  const namesake = indexNamed(table, to);
  if (namesake !== undefined && namesake !== found) {
    throw new SqlError(1061, `Duplicate key name '${namesake.name}'`);
  }
  const indexes = table.indexes.map((index) => (index === found ? { ...index, name: to } : index));
  return withKeySpaces({ ...table, indexes });
}

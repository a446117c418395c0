import { ER } from '../../../base/error-codes.ts';
import { SqlError } from '../../shared/errors.ts';
import { quoted } from '../../shared/quoted.ts';
import type { ForeignKeyDefinition } from '../sql/ast/ast.ts';
import {
  type ColumnInfo,
  columnNamed,
  type ForeignKey,
  type SchemaStore,
  type TableInfo,
} from './catalog.ts';
import { checkForeignKeyColumns } from './generated-columns.ts';

/** A foreign key between two tables that exist. */
export interface Reference {
  readonly child: TableInfo;
  readonly key: ForeignKey;
  readonly parent: TableInfo;
}

/** A table's own foreign keys (`from`) and those that reference it (`to`). */
export interface Links {
  readonly from: readonly Reference[];
  readonly to: readonly Reference[];
}

/**
 * Adds a foreign key to a table. An unnamed one gets a numbered name or, before v6, that of its
 * first column. Throws 1072, 1239, 1826.
 */
export function withForeignKey(
  table: TableInfo,
  { name, columns, table: target, referenced, ...actions }: ForeignKeyDefinition,
  numbered: boolean,
): TableInfo {
  const number = table.foreignKeyCount + 1;
  const given = name ?? (numbered ? `fk_${number}` : (columns[0] as string));
  if (columns.length !== referenced.length) {
    const reason = "Key reference and table reference don't match";
    throw new SqlError(
      ER.WRONG_FK_DEF,
      `Incorrect foreign key definition for '${given}': ${reason}`,
    );
  }
  if (findKey(table, given) !== undefined) {
    throw new SqlError(ER.FK_DUP_NAME, `Duplicate foreign key constraint name '${given}'`);
  }
  const offsets = columns.map((column) => {
    const found = columnNamed(table, column);
    if (found !== undefined) return found.offset;
    throw new SqlError(
      ER.KEY_COLUMN_DOES_NOT_EXITS,
      `Key column '${column}' doesn't exist in table`,
    );
  });
  const key: ForeignKey = {
    name: given,
    columns: offsets,
    referenced,
    onDelete: actions.onDelete,
    database: target.schema ?? table.database,
    table: target.name,
    onUpdate: actions.onUpdate,
  };
  checkForeignKeyColumns(table.columns, key);
  return { ...table, foreignKeys: [...table.foreignKeys, key], foreignKeyCount: number };
}

function findKey({ foreignKeys }: TableInfo, name: string): ForeignKey | undefined {
  return foreignKeys.find((key) => key.name.toLowerCase() === name.toLowerCase());
}

/** The table without a foreign key. Throws 1091. */
export function withoutForeignKey(table: TableInfo, name: string): TableInfo {
  const found = findKey(table, name);
  if (found) return { ...table, foreignKeys: table.foreignKeys.filter((key) => key !== found) };
  throw new SqlError(
    ER.CANT_DROP_FIELD_OR_KEY,
    `Can't DROP '${name}'; check that column/key exists`,
  );
}

/** Whether some key or index starts with these columns. */
export function isIndexed(table: TableInfo, columns: readonly number[]): boolean {
  const begins = (key: readonly number[]): boolean => columns.every((at, i) => key[i] === at);
  if (table.clustered && begins(table.handle)) return true;
  return table.indexes.some((index) => begins(index.columns));
}

export function referencesFrom(schema: SchemaStore, child: TableInfo): Reference[] {
  return child.foreignKeys.flatMap((key) => {
    const parent = referencesTable(key, child) ? child : schema.find(key.database, key.table);
    return parent === undefined ? [] : [{ child, key, parent }];
  });
}

/** The foreign keys of all tables that reference this one. */
export function referencesTo(schema: SchemaStore, parent: TableInfo): Reference[] {
  return schema
    .allTables()
    .flatMap((child) => child.foreignKeys.map((key) => ({ child, key, parent })))
    .filter(({ key }) => referencesTable(key, parent));
}

/** Whether a foreign key references this table. */
export function referencesTable(key: ForeignKey, { database, name }: TableInfo): boolean {
  const inDatabase = key.database.toLowerCase() === database.toLowerCase();
  return inDatabase && key.table.toLowerCase() === name.toLowerCase();
}

/** `CONSTRAINT … FOREIGN KEY … REFERENCES …`, as errors and SHOW CREATE TABLE print it. */
export function constraintText(
  { columns, database }: TableInfo,
  key: ForeignKey,
  { separator, qualified }: { readonly separator: string; readonly qualified: boolean },
): string {
  const listed = (names: readonly string[]): string => `(${names.map(quoted).join(separator)})`;
  const own = key.columns.map((at) => (columns[at] as ColumnInfo).name);
  const elsewhere = qualified || key.database.toLowerCase() !== database.toLowerCase();
  const target = `${elsewhere ? `${quoted(key.database)}.` : ''}${quoted(key.table)}`;
  const deleting = key.onDelete === undefined ? '' : ` ON DELETE ${key.onDelete}`;
  const updating = key.onUpdate === undefined ? '' : ` ON UPDATE ${key.onUpdate}`;
  return (
    `CONSTRAINT ${quoted(key.name)} FOREIGN KEY ${listed(own)} REFERENCES ${target} ` +
    `${listed(key.referenced)}${deleting}${updating}`
  );
}

/** Errors 1451 (the row is still referenced) and 1452 (the referenced row is missing). */
export function foreignKeyViolation(
  code: typeof ER.ROW_IS_REFERENCED_2 | typeof ER.NO_REFERENCED_ROW_2,
  { child, key }: Reference,
): SqlError {
  const text = constraintText(child, key, { separator: ', ', qualified: false });
  const detail = `\`${child.database}\`.\`${child.name.toLowerCase()}\`, ${text}`.slice(0, 192);
  const act =
    code === ER.ROW_IS_REFERENCED_2 ? 'delete or update a parent row' : 'add or update a child row';
  return new SqlError(code, `Cannot ${act}: a foreign key constraint fails (${detail})`);
}

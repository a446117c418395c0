import { SqlError } from '../../shared/errors.ts';
import type { Wait } from '../../sim/index.ts';
import {
  type ColumnInfo,
  columnNamed,
  type ForeignKey,
  type TableInfo,
  typeAt,
} from '../schema/catalog.ts';
import { pick } from '../schema/catalog-keys.ts';
import { type SqlType, typeOf } from '../schema/catalog-type.ts';
import {
  brokenReference,
  isIndexed,
  type Reference,
  referencesFrom,
  referencesTo,
} from '../schema/foreign-keys.ts';
import type { StatementSession } from '../session/statement-session.ts';
import type { DataType } from '../sql/index.ts';
import { rowsOfTable } from './table-rows.ts';

/** Whether foreign keys are heeded at all, and by this session. */
function checks({ node, variables }: StatementSession): boolean {
  return node.parts.profile.sql.checksForeignKeys && variables.text('foreign_key_checks') === 'ON';
}

/**
 * Throws 1824 where a foreign key of the table leads nowhere, and 1822, 1830, 3734, 3780 where one
 * does not fit the table at its other end.
 */
export function checkForeignKeys(session: StatementSession, table: TableInfo): void {
  const { profile, shared } = session.node.parts;
  if (!profile.sql.checksForeignKeys) return;
  const found = referencesFrom(shared.schema, table);
  const lost = table.foreignKeys.find((key) => !found.some((reference) => reference.key === key));
  if (lost !== undefined && checks(session)) {
    throw new SqlError(1824, `Failed to open the referenced table '${lost.table}'`);
  }
  for (const reference of [...found, ...referencesTo(shared.schema, table)]) {
    checkReference(reference);
  }
}

function checkReference({ child, key, parent }: Reference): void {
  const refused = 'Failed to add the foreign key constraint. Missing';
  const columns = key.referenced.map((name, i) => {
    const column = columnNamed(parent, name);
    if (column === undefined) {
      const place = `for constraint '${key.name}' in the referenced table '${key.table}'`;
      throw new SqlError(3734, `${refused} column '${name}' ${place}`);
    }
    const own = child.columns[key.columns[i] as number] as ColumnInfo;
    if (!alike(own.type, column.type)) throw incompatible(own.name, column.name, key);
    if (!own.nullable && [key.onDelete, key.onUpdate].includes('SET NULL')) {
      const place = `needed in a foreign key constraint '${key.name}' SET NULL`;
      throw new SqlError(1830, `Column '${own.name}' cannot be NOT NULL: ${place}`);
    }
    return column.offset;
  });
  if (isIndexed(parent, columns)) return;
  const place = `for constraint '${key.name}' in the referenced table '${key.table}'`;
  throw new SqlError(1822, `${refused} index ${place}`);
}

function alike(a: SqlType, b: SqlType): boolean {
  const alike = a.name === b.name && a.collation === b.collation;
  return alike && a.unsigned === b.unsigned && a.bytes === b.bytes;
}

function incompatible(own: string, referenced: string, { name }: ForeignKey): SqlError {
  const columns = `Referencing column '${own}' and referenced column '${referenced}'`;
  return new SqlError(3780, `${columns} in foreign key constraint '${name}' are incompatible.`);
}

/** Throws 1452 where a row of the table refers to none. */
export function* checkRows(
  session: StatementSession,
  table: TableInfo,
  key: ForeignKey,
): Wait<void> {
  if (!checks(session)) return;
  const { storage, shared } = session.node.parts;
  const reference = referencesFrom(shared.schema, table).find((each) => each.key === key);
  if (reference === undefined) return;
  const { parent } = reference;
  const referenced = key.referenced.map((name) => columnNamed(parent, name)?.offset as number);
  const txn = yield* storage.begin(false);
  const parents = yield* rowsOfTable(txn, parent);
  const known = new Set(parents.map((row) => pick(parent, row, referenced).join('\0')));
  for (const row of yield* rowsOfTable(txn, table)) {
    const values = pick(table, row, key.columns);
    if (values.includes(null) || known.has(values.join('\0'))) continue;
    throw brokenReference(1452, reference);
  }
}

/** Throws 3730 for a table that one which stays refers to. */
export function checkDropped(session: StatementSession, tables: readonly TableInfo[]): void {
  for (const table of tables) {
    const [found] = referencesOfOthers(session, table, tables);
    if (found === undefined) continue;
    const place = `a foreign key constraint '${found.key.name}' on table '${found.child.name}'`;
    throw new SqlError(3730, `Cannot drop table '${table.name}' referenced by ${place}.`);
  }
}

/** Throws 1701 for a table that others refer to. */
export function checkTruncated(session: StatementSession, table: TableInfo): void {
  const [found] = referencesOfOthers(session, table, [table]);
  if (found === undefined) return;
  const { child, key } = found;
  const place = `(\`${child.database}\`.\`${child.name}\` CONSTRAINT \`${key.name}\`)`;
  throw new SqlError(
    1701,
    `Cannot truncate a table referenced in a foreign key constraint ${place}`,
  );
}

function referencesOfOthers(
  session: StatementSession,
  table: TableInfo,
  among: readonly TableInfo[],
): Reference[] {
  if (!checks(session)) return [];
  const found = referencesTo(session.schema, table);
  return found.filter(({ child }) => !among.includes(child));
}

/** Throws 1553 if foreign keys need an index that `without` has no longer. */
export function checkIndexDropped(
  { node }: StatementSession,
  table: TableInfo,
  without: TableInfo,
  index: string,
): void {
  const { profile, shared } = node.parts;
  if (!profile.sql.checksForeignKeys) return;
  const wanted = [
    ...table.foreignKeys.map(({ columns }) => columns),
    ...referencesTo(shared.schema, table).map(({ key }) =>
      key.referenced.map((name) => columnNamed(table, name)?.offset as number),
    ),
  ];
  if (wanted.every((columns) => isIndexed(without, columns))) return;
  throw new SqlError(1553, `Cannot drop index '${index}': needed in a foreign key constraint`);
}

/**
 * Throws 1828 and 1829 for a column that a foreign key needs and that is dropped, 1832, 1833 and
 * 3780 for one that gets another type.
 */
export function checkColumnChanged(
  { node }: StatementSession,
  table: TableInfo,
  name: string,
  type?: DataType,
): void {
  const { profile, shared } = node.parts;
  const offset = columnNamed(table, name)?.offset;
  if (!profile.sql.checksForeignKeys || offset === undefined) return;
  for (const { key, parent } of referencesFrom(shared.schema, table)) {
    const i = key.columns.indexOf(offset);
    if (i < 0) continue;
    const used = `in a foreign key constraint '${key.name}'`;
    if (type === undefined) {
      throw new SqlError(1828, `Cannot drop column '${name}': needed ${used}`);
    }
    const other = columnNamed(parent, key.referenced[i] as string) as ColumnInfo;
    if (!alike(typeOf(type), other.type)) throw incompatible(name, other.name, key);
    if (!hasSameDigits(typeOf(type), typeAt(table, offset))) {
      throw new SqlError(1832, `Cannot change column '${name}': used ${used}`);
    }
  }
  for (const { child, key } of referencesTo(shared.schema, table)) {
    const i = key.referenced.findIndex((each) => columnNamed(table, each)?.offset === offset);
    if (i < 0) continue;
    const used = `in a foreign key constraint '${key.name}' of table`;
    if (type === undefined) {
      throw new SqlError(1829, `Cannot drop column '${name}': needed ${used} '${child.name}'`);
    }
    const own = child.columns[key.columns[i] as number] as ColumnInfo;
    if (!alike(typeOf(type), own.type)) throw incompatible(own.name, name, key);
    if (!hasSameDigits(typeOf(type), typeAt(table, offset))) {
      const place = `'${child.database}.${child.name}'`;
      throw new SqlError(1833, `Cannot change column '${name}': used ${used} ${place}`);
    }
  }
}

/** Integers may be of any width, a DECIMAL keeps its digits. */
function hasSameDigits(a: SqlType, b: SqlType): boolean {
  return a.kind !== 'decimal' || (a.length === b.length && a.scale === b.scale);
}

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
  if (!session.profile.sql.checksForeignKeys) return;
  const found = referencesFrom(session.schema, table);
  const lost = table.foreignKeys.find((key) => !found.some((reference) => reference.key === key));
  if (lost !== undefined && checks(session)) {
    throw new SqlError(1824, `Failed to open the referenced table '${lost.table}'`);
  }
  for (const each of [...found, ...referencesTo(session.schema, table)]) checkReference(each);
}

function checkReference({ child, key, parent }: Reference): void {
  const refused = 'Failed to add the foreign key constraint. Missing';
  const place = `for constraint '${key.name}' in the referenced table '${key.table}'`;
  const columns = key.referenced.map((name, i) => {
    const column = columnNamed(parent, name);
    if (column === undefined) throw new SqlError(3734, `${refused} column '${name}' ${place}`);
    const own = child.columns[key.columns[i] as number] as ColumnInfo;
    checkAlike(own, column, key);
    if (!own.nullable && [key.onDelete, key.onUpdate].includes('SET NULL')) {
      const why = `needed in a foreign key constraint '${key.name}' SET NULL`;
      throw new SqlError(1830, `Column '${own.name}' cannot be NOT NULL: ${why}`);
    }
    return column.offset;
  });
  if (!isIndexed(parent, columns)) throw new SqlError(1822, `${refused} index ${place}`);
}

type Typed = Pick<ColumnInfo, 'name' | 'type'>;

function checkAlike(own: Typed, referenced: Typed, { name }: ForeignKey): void {
  const traits = ['name', 'collation', 'unsigned', 'bytes'] as const;
  if (traits.every((trait) => own.type[trait] === referenced.type[trait])) return;
  const columns = `Referencing column '${own.name}' and referenced column '${referenced.name}'`;
  throw new SqlError(3780, `${columns} in foreign key constraint '${name}' are incompatible.`);
}

function referencedOffsets({ key, parent }: Reference): number[] {
  return key.referenced.map((name) => columnNamed(parent, name)?.offset as number);
}

/** Throws 1452 where a row of the table refers to none by its newest foreign key. */
export function* checkRows(session: StatementSession, table: TableInfo): Wait<void> {
  const newest = table.foreignKeys.at(-1);
  const reference = referencesFrom(session.schema, table).find(({ key }) => key === newest);
  if (reference === undefined || !checks(session)) return;
  const { key, parent } = reference;
  const referenced = referencedOffsets(reference);
  const txn = yield* session.node.parts.storage.begin(false);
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
  const found = referenceOfOthers(session, tables);
  if (found === undefined) return;
  const place = `a foreign key constraint '${found.key.name}' on table '${found.child.name}'`;
  throw new SqlError(3730, `Cannot drop table '${found.parent.name}' referenced by ${place}.`);
}

/** Throws 1701 for a table that others refer to. */
export function checkTruncated(session: StatementSession, table: TableInfo): void {
  const found = referenceOfOthers(session, [table]);
  if (found === undefined) return;
  const { child, key } = found;
  const place = `(\`${child.database}\`.\`${child.name}\` CONSTRAINT \`${key.name}\`)`;
  throw new SqlError(
    1701,
    `Cannot truncate a table referenced in a foreign key constraint ${place}`,
  );
}

function referenceOfOthers(session: StatementSession, tables: readonly TableInfo[]) {
  if (!checks(session)) return undefined;
  const found = tables.flatMap((table) => referencesTo(session.schema, table));
  return found.find(({ child }) => !tables.includes(child));
}

/** Throws 1553 if foreign keys need an index that `without` has no longer. */
export function checkIndexDropped(session: StatementSession, without: TableInfo, index: string) {
  if (!session.profile.sql.checksForeignKeys) return;
  const own = without.foreignKeys.map(({ columns }) => columns);
  const wanted = [...own, ...referencesTo(session.schema, without).map(referencedOffsets)];
  if (wanted.every((columns) => isIndexed(without, columns))) return;
  throw new SqlError(1553, `Cannot drop index '${index}': needed in a foreign key constraint`);
}

/**
 * Throws 1828 and 1829 for a column that a foreign key needs and that is dropped, 1832, 1833 and
 * 3780 for one that gets another type.
 */
export function checkColumnChanged(
  { profile, schema }: StatementSession,
  table: TableInfo,
  name: string,
  type?: DataType,
): void {
  const offset = columnNamed(table, name)?.offset;
  if (!profile.sql.checksForeignKeys || offset === undefined) return;
  for (const { key, parent } of referencesFrom(schema, table)) {
    const i = key.columns.indexOf(offset);
    if (i < 0) continue;
    const used = `in a foreign key constraint '${key.name}'`;
    if (type === undefined) {
      throw new SqlError(1828, `Cannot drop column '${name}': needed ${used}`);
    }
    const other = columnNamed(parent, key.referenced[i] as string) as ColumnInfo;
    checkAlike({ name, type: typeOf(type) }, other, key);
    if (!hasSameDigits(typeOf(type), typeAt(table, offset))) {
      throw new SqlError(1832, `Cannot change column '${name}': used ${used}`);
    }
  }
  for (const { child, key } of referencesTo(schema, table)) {
    const i = key.referenced.findIndex((each) => columnNamed(table, each)?.offset === offset);
    if (i < 0) continue;
    const used = `in a foreign key constraint '${key.name}' of table`;
    if (type === undefined) {
      throw new SqlError(1829, `Cannot drop column '${name}': needed ${used} '${child.name}'`);
    }
    const own = child.columns[key.columns[i] as number] as ColumnInfo;
    checkAlike(own, { name, type: typeOf(type) }, key);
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

import { ER } from '../../../base/error-codes.ts';
import { SqlError } from '../../shared/errors.ts';
import type { Wait } from '../../sim/index.ts';
import { inOwnTransaction } from '../own-transaction.ts';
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
  foreignKeyViolation,
  isIndexed,
  type Reference,
  referencesFrom,
  referencesTo,
} from '../schema/foreign-keys.ts';
import { checkNotVirtual } from '../schema/generated-columns.ts';
import type { StatementSession } from '../session/statement-session.ts';
import type { DataType } from '../sql/index.ts';
import type { Transaction } from '../transaction.ts';
import { rowsOfTable } from './table-rows.ts';

/** Whether this version enforces foreign keys and this session has them enabled. */
function checksEnabled({ node, variables }: StatementSession): boolean {
  return node.parts.profile.sql.checksForeignKeys && variables.text('foreign_key_checks') === 'ON';
}

/**
 * Throws 1824 if a foreign key references a missing table, and 1822, 1830, 3734 or 3780 if it does
 * not match the referenced table.
 */
export function checkForeignKeys(session: StatementSession, table: TableInfo): void {
  if (!session.profile.sql.checksForeignKeys) return;
  const found = referencesFrom(session.schema, table);
  const lost = table.foreignKeys.find((key) => !found.some((reference) => reference.key === key));
  if (lost !== undefined && checksEnabled(session)) {
    throw new SqlError(
      ER.FK_CANNOT_OPEN_PARENT,
      `Failed to open the referenced table '${lost.table}'`,
    );
  }
  for (const each of [...found, ...referencesTo(session.schema, table)]) checkReference(each);
}

function checkReference({ child, key, parent }: Reference): void {
  if (child.partitioning !== undefined || parent.partitioning !== undefined) {
    const text = 'Foreign key clause is not yet supported in conjunction with partitioning';
    throw new SqlError(ER.FOREIGN_KEY_ON_PARTITIONED, text);
  }
  const prefix = 'Failed to add the foreign key constraint. Missing';
  const detail = `for constraint '${key.name}' in the referenced table '${key.table}'`;
  const columns = key.referenced.map((name, i) => {
    const column = columnNamed(parent, name);
    if (column === undefined)
      throw new SqlError(ER.FK_NO_COLUMN_PARENT, `${prefix} column '${name}' ${detail}`);
    checkNotVirtual(column, key);
    const own = child.columns[key.columns[i] as number] as ColumnInfo;
    checkCompatible(own, column, key);
    if (!own.nullable && [key.onDelete, key.onUpdate].includes('SET NULL')) {
      const why = `needed in a foreign key constraint '${key.name}' SET NULL`;
      throw new SqlError(ER.FK_COLUMN_NOT_NULL, `Column '${own.name}' cannot be NOT NULL: ${why}`);
    }
    return column.offset;
  });
  if (!isIndexed(parent, columns))
    throw new SqlError(ER.FK_NO_INDEX_PARENT, `${prefix} index ${detail}`);
}

type Typed = Pick<ColumnInfo, 'name' | 'type'>;

function checkCompatible(own: Typed, referenced: Typed, { name }: ForeignKey): void {
  const traits = ['name', 'collation', 'unsigned', 'bytes'] as const;
  if (traits.every((trait) => own.type[trait] === referenced.type[trait])) return;
  const columns = `Referencing column '${own.name}' and referenced column '${referenced.name}'`;
  throw new SqlError(
    ER.FK_INCOMPATIBLE_COLUMNS,
    `${columns} in foreign key constraint '${name}' are incompatible.`,
  );
}

function referencedOffsets({ key, parent }: Reference): number[] {
  return key.referenced.map((name) => columnNamed(parent, name)?.offset as number);
}

/** Throws 1452 if an existing row violates the table's newest foreign key. */
export function* checkRows(session: StatementSession, table: TableInfo): Wait<void> {
  const newest = table.foreignKeys.at(-1);
  const reference = referencesFrom(session.schema, table).find(({ key }) => key === newest);
  if (reference === undefined || !checksEnabled(session)) return;
  yield* inOwnTransaction(session.node.parts.storage, (txn) => checkParents(txn, table, reference));
}

function* checkParents(txn: Transaction, table: TableInfo, reference: Reference): Wait<void> {
  const { key, parent } = reference;
  const referenced = referencedOffsets(reference);
  const parents = yield* rowsOfTable(txn, parent);
  const known = new Set(parents.map((row) => pick(parent, row, referenced).join('\0')));
  for (const row of yield* rowsOfTable(txn, table)) {
    const values = pick(table, row, key.columns);
    if (values.includes(null) || known.has(values.join('\0'))) continue;
    throw foreignKeyViolation(ER.NO_REFERENCED_ROW_2, reference);
  }
}

/** Throws 3730 for dropping a table that a remaining table references. */
export function checkDropped(session: StatementSession, tables: readonly TableInfo[]): void {
  const found = referenceOfOthers(session, tables);
  if (found === undefined) return;
  const detail = `a foreign key constraint '${found.key.name}' on table '${found.child.name}'`;
  throw new SqlError(
    ER.FK_CANNOT_DROP_PARENT,
    `Cannot drop table '${found.parent.name}' referenced by ${detail}.`,
  );
}

/** Throws 1701 for a table that another table references. */
export function checkTruncated(session: StatementSession, table: TableInfo): void {
  const found = referenceOfOthers(session, [table]);
  if (found === undefined) return;
  const { child, key } = found;
  const detail = `(\`${child.database}\`.\`${child.name}\` CONSTRAINT \`${key.name}\`)`;
  throw new SqlError(
    ER.TRUNCATE_ILLEGAL_FK,
    `Cannot truncate a table referenced in a foreign key constraint ${detail}`,
  );
}

function referenceOfOthers(session: StatementSession, tables: readonly TableInfo[]) {
  if (!checksEnabled(session)) return undefined;
  const found = tables.flatMap((table) => referencesTo(session.schema, table));
  return found.find(({ child }) => !tables.includes(child));
}

/** Throws 1553 if a foreign key needs an index that `without` no longer has. */
export function checkIndexDropped(session: StatementSession, without: TableInfo, index: string) {
  if (!session.profile.sql.checksForeignKeys) return;
  const own = without.foreignKeys.map(({ columns }) => columns);
  const wanted = [...own, ...referencesTo(session.schema, without).map(referencedOffsets)];
  if (wanted.every((columns) => isIndexed(without, columns))) return;
  throw new SqlError(
    ER.DROP_INDEX_FK,
    `Cannot drop index '${index}': needed in a foreign key constraint`,
  );
}

/**
 * Throws 1828 or 1829 for dropping a foreign key's column, and 1832, 1833 or 3780 for changing its
 * type.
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
      throw new SqlError(ER.FK_COLUMN_CANNOT_DROP, `Cannot drop column '${name}': needed ${used}`);
    }
    const other = columnNamed(parent, key.referenced[i] as string) as ColumnInfo;
    checkCompatible({ name, type: typeOf(type) }, other, key);
    if (!hasSameDigits(typeOf(type), typeAt(table, offset))) {
      throw new SqlError(
        ER.FK_COLUMN_CANNOT_CHANGE,
        `Cannot change column '${name}': used ${used}`,
      );
    }
  }
  for (const { child, key } of referencesTo(schema, table)) {
    const i = key.referenced.findIndex((each) => columnNamed(table, each)?.offset === offset);
    if (i < 0) continue;
    const used = `in a foreign key constraint '${key.name}' of table`;
    if (type === undefined) {
      throw new SqlError(
        ER.FK_COLUMN_CANNOT_DROP_CHILD,
        `Cannot drop column '${name}': needed ${used} '${child.name}'`,
      );
    }
    const own = child.columns[key.columns[i] as number] as ColumnInfo;
    checkCompatible(own, { name, type: typeOf(type) }, key);
    if (!hasSameDigits(typeOf(type), typeAt(table, offset))) {
      const detail = `'${child.database}.${child.name}'`;
      throw new SqlError(
        ER.FK_COLUMN_CANNOT_CHANGE_CHILD,
        `Cannot change column '${name}': used ${used} ${detail}`,
      );
    }
  }
}

/** Integer widths may differ, but a DECIMAL must keep its precision and scale. */
function hasSameDigits(a: SqlType, b: SqlType): boolean {
  return a.kind !== 'decimal' || (a.length === b.length && a.scale === b.scale);
}

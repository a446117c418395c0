/**
 * CHECK constraints and FULLTEXT keys. Source: the MySQL 8.4 manual, and that server's behaviour.
 */
import { ER } from '../../../base/error-codes.ts';
import { SqlError } from '../../shared/errors.ts';
import type { FulltextDefinition, MysqlCheck, MysqlElement } from '../sql/ast/ast.ts';
import { columnsIn } from '../sql/ast/walk.ts';
import { type CheckConstraint, columnNamed, indexNamed, type TableInfo } from './catalog.ts';
import { dependsOnlyOnRow } from './generated-columns.ts';

export function isSameName(a: string, b: string): boolean {
  return a.toLowerCase() === b.toLowerCase();
}

/** Throws 1061, 1072, 1283, 3814, 3818, 3820, 3822. */
export function withMysqlElements(
  table: TableInfo,
  elements: readonly MysqlElement[] = [],
): TableInfo {
  return elements.reduce(
    (next, element) =>
      element.type === 'check' ? withCheck(next, element) : withFulltextKey(next, element),
    table,
  );
}

function withCheck(table: TableInfo, check: MysqlCheck): TableInfo {
  const { checks = [] } = table;
  const numbers = checks.map(({ name }) => Number(/_chk_(\d+)$/.exec(name)?.[1] ?? 0));
  const { name = `${table.name}_chk_${Math.max(0, ...numbers) + 1}`, condition } = check;
  if (checks.some((other) => isSameName(other.name, name))) {
    throw new SqlError(ER.CHECK_CONSTRAINT_DUP_NAME, `Duplicate check constraint name '${name}'.`);
  }
  if (!dependsOnlyOnRow(condition)) {
    const text = `An expression of a check constraint '${name}' contains disallowed function.`;
    throw new SqlError(ER.CHECK_CONSTRAINT_NAMED_FUNCTION_IS_NOT_ALLOWED, text);
  }
  for (const reference of columnsIn(condition)) {
    const column = columnNamed(table, reference.name);
    if (column === undefined) {
      const text = `Check constraint '${name}' refers to non-existing column '${reference.name}'.`;
      throw new SqlError(ER.CHECK_CONSTRAINT_REFERS_UNKNOWN_COLUMN, text);
    }
    if (column.autoIncrement) {
      const text = `Check constraint '${name}' cannot refer to an auto-increment column.`;
      throw new SqlError(ER.CHECK_CONSTRAINT_REFERS_AUTO_INCREMENT_COLUMN, text);
    }
  }
  // MySQL tests them in the order of their names.
  const sorted = [...checks, { ...check, name }].sort((a, b) => (a.name < b.name ? -1 : 1));
  return { ...table, checks: sorted };
}

function withFulltextKey(table: TableInfo, key: FulltextDefinition): TableInfo {
  const { fulltextKeys = [] } = table;
  for (const name of key.columns) {
    const type = columnNamed(table, name)?.type.name;
    if (type === undefined) {
      throw new SqlError(
        ER.KEY_COLUMN_DOES_NOT_EXITS,
        `Key column '${name}' doesn't exist in table`,
      );
    }
    if (/CHAR|TEXT/.test(type)) continue;
    throw new SqlError(ER.BAD_FT_COLUMN, `Column '${name}' cannot be part of FULLTEXT index`);
  }
  const isTaken = (name: string): boolean =>
    indexNamed(table, name) !== undefined ||
    fulltextKeys.some((other) => isSameName(other.name, name));
  const [first = ''] = key.columns;
  let { name = first } = key;
  for (let i = 2; key.name === undefined && isTaken(name); i++) name = `${first}_${i}`;
  if (isTaken(name)) throw new SqlError(ER.DUP_KEYNAME, `Duplicate key name '${name}'`);
  return { ...table, fulltextKeys: [...fulltextKeys, { ...key, name }] };
}

/** Follows a column that is renamed, or without `to` dropped. Throws 3959. */
export function afterColumnChange(table: TableInfo, from: string, to?: string): TableInfo {
  if (to !== undefined && isSameName(from, to)) return table;
  const stays = ({ name, condition }: CheckConstraint): boolean => {
    const uses = columnsIn(condition).map((column) => isSameName(column.name, from));
    if (!uses.includes(true)) return true;
    if (to === undefined && !uses.includes(false)) return false;
    const text = `Check constraint '${name}' uses column '${from}', hence column cannot be dropped or renamed.`;
    throw new SqlError(ER.DEPENDENT_BY_CHECK_CONSTRAINT, text);
  };
  const renamed = (name: string) => (isSameName(name, from) ? (to ?? []) : name);
  const fulltextKeys = (table.fulltextKeys ?? [])
    .map((key) => ({ ...key, columns: key.columns.flatMap(renamed) }))
    .filter(({ columns }) => columns.length > 0);
  return { ...table, checks: (table.checks ?? []).filter(stays), fulltextKeys };
}

/** The constraints of a table under another name, which their generated names follow. */
export function checksRenamed(
  { checks, name: from }: TableInfo,
  to: string,
): Pick<TableInfo, 'checks'> {
  const renamed = (name: string) =>
    name.startsWith(`${from}_chk_`) ? to + name.slice(from.length) : name;
  return checks ? { checks: checks.map((check) => ({ ...check, name: renamed(check.name) })) } : {};
}

/** The rules for defining generated columns. Source: TiDB `ddl/generated_column.go`. */

import { ER } from '../../../base/error-codes.ts';
import { SqlError } from '../../shared/errors.ts';
import { namesIn } from '../../shared/names-in.ts';
import type { ColumnDefinition, Expression } from '../sql/ast/ast.ts';
import { columnsIn, isQuery, nodesIn } from '../sql/ast/walk.ts';
import { type ColumnInfo, columnsAt, type ForeignKey } from './catalog.ts';

/** Functions whose result depends on more than the row. */
const DISALLOWED: ReadonlySet<string> = namesIn(`
  CONNECTION_ID CURDATE CURRENT_DATE CURRENT_TIME CURRENT_TIMESTAMP CURRENT_USER CURTIME DATABASE
  FOUND_ROWS GET_LOCK IS_FREE_LOCK IS_USED_LOCK LAST_INSERT_ID LOCALTIME LOCALTIMESTAMP NOW RAND
  RELEASE_ALL_LOCKS RELEASE_LOCK ROW_COUNT SCHEMA SESSION_USER SLEEP SYSDATE SYSTEM_USER
  UNIX_TIMESTAMP USER UTC_DATE UTC_TIME UTC_TIMESTAMP UUID VERSION`);

export function dependsOnlyOnRow(expression: Expression): boolean {
  return !nodesIn(expression).some((node) =>
    node.kind === 'function'
      ? DISALLOWED.has(node.name)
      : isQuery(node) || /variable|inserted-value|parameter/.test(node.kind),
  );
}

export function unsupportedOnGenerated(action: string): SqlError {
  return new SqlError(
    ER.UNSUPPORTED_ACTION_ON_GENERATED_COLUMN,
    `'${action}' is not supported for generated columns.`,
  );
}

/** Throws 1221 or 3102 for a definition that is invalid in any table. */
export function checkGeneration(column: ColumnDefinition): void {
  const { name, generated, defaultValue, onUpdate, autoIncrement } = column;
  if (generated === undefined) return;
  const clause = autoIncrement
    ? 'AUTO_INCREMENT'
    : defaultValue
      ? 'DEFAULT'
      : onUpdate && 'ON UPDATE';
  if (clause)
    throw new SqlError(ER.WRONG_USAGE, `Incorrect usage of ${clause} and generated column`);
  if (dependsOnlyOnRow(generated.expression)) return;
  const text = `Expression of generated column '${name}' contains a disallowed function.`;
  throw new SqlError(ER.GENERATED_COLUMN_FUNCTION_IS_NOT_ALLOWED, text);
}

/** The names, in lower case, of the columns from which a column is generated. */
function sourcesOf({ generated }: ColumnInfo): string[] {
  return columnsIn(generated?.expression).map(({ name }) => name.toLowerCase());
}

/** Throws 1054, 3107 or 3109 if a generated column refers to one that it cannot use. */
export function checkSources(columns: readonly ColumnInfo[]): void {
  for (const [at, column] of columns.entries()) {
    for (const name of sourcesOf(column)) {
      const from = columns.findIndex(({ lowerName, hidden }) => lowerName === name && !hidden);
      const source = columns[from];
      if (source === undefined) {
        throw new SqlError(
          ER.BAD_FIELD_ERROR,
          `Unknown column '${name}' in 'generated column function'`,
        );
      }
      if (source.autoIncrement && source.autoRandom === undefined) {
        const text = `Generated column '${column.lowerName}' cannot refer to auto-increment column.`;
        throw new SqlError(ER.GENERATED_COLUMN_REF_AUTO_INC, text);
      }
      if (source.generated === undefined || from < at) continue;
      const text = 'Generated column can refer only to generated columns defined prior to it.';
      throw new SqlError(ER.GENERATED_COLUMN_NON_PRIOR, text);
    }
  }
}

/** Error 3108 if a generated column depends on the column of this name. */
export function dependencyOn(columns: readonly ColumnInfo[], name: string): SqlError | undefined {
  if (!columns.some((column) => sourcesOf(column).includes(name.toLowerCase()))) return undefined;
  return new SqlError(
    ER.DEPENDENT_BY_GENERATED_COLUMN,
    `Column '${name}' has a generated column dependency.`,
  );
}

/** Throws 3733 for a virtual column on either side of a foreign key. */
export function checkNotVirtual({ name, generated }: ColumnInfo, key: ForeignKey): void {
  if (generated?.stored !== false) return;
  const text = `Foreign key '${key.name}' uses virtual column '${name}' which is not supported.`;
  throw new SqlError(ER.FK_CANNOT_USE_VIRTUAL_COLUMN, text);
}

/** Throws 1215, 3104 or 3733 if a foreign key's actions would write a stored generated column. */
export function checkForeignKeyColumns(columns: readonly ColumnInfo[], key: ForeignKey): void {
  const { onUpdate = '', onDelete = '' } = key;
  const updating = /CASCADE|SET/.test(onUpdate) ? `ON UPDATE ${onUpdate}` : undefined;
  const writing = updating ?? (onDelete.startsWith('SET') ? `ON DELETE ${onDelete}` : undefined);
  const stored = columns.filter(({ generated }) => generated?.stored === true);
  for (const column of columnsAt({ columns }, key.columns)) {
    checkNotVirtual(column, key);
    if (column.generated !== undefined && writing !== undefined) {
      const text = `Cannot define foreign key with ${writing} clause on a generated column.`;
      throw new SqlError(ER.WRONG_FK_OPTION_FOR_GENERATED_COLUMN, text);
    }
    const isSource = !column.generated && dependencyOn(stored, column.name) !== undefined;
    if (isSource && (writing !== undefined || onDelete === 'CASCADE')) {
      throw new SqlError(ER.CANNOT_ADD_FOREIGN, 'Cannot add foreign key constraint');
    }
  }
}

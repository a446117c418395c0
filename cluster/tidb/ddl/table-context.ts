import { ER } from '../../../base/error-codes.ts';
import type { Parameter } from '../../shared/datum.ts';
import { notSimulated, SqlError } from '../../shared/errors.ts';
import { type Stored, tablePrefix } from '../../shared/key.ts';
import type { Wait } from '../../sim/index.ts';
import { NO_ROW } from '../executor/context.ts';
import { dateInError } from '../executor/expression/coerce.ts';
import { lacksMonthOrDay, partialDate } from '../executor/expression/dates/parse-datetime.ts';
import { ZERO_DATETIME } from '../executor/expression/dates/temporal.ts';
import { toStoredZone } from '../executor/expression/dates/zoned.ts';
import { storedDatum, textOf } from '../executor/expression/stored-datum.ts';
import { assign } from '../executor/write/assign.ts';
import { compileOverRow } from '../executor/write/generate.ts';
import {
  type ColumnDefault,
  type ColumnInfo,
  databaseOf,
  type TableInfo,
} from '../schema/catalog.ts';
import type { TableContext } from '../schema/catalog-build.ts';
import type { SqlType } from '../schema/catalog-type.ts';
import { dependsOnlyOnRow } from '../schema/generated-columns.ts';
import type { StatementSession } from '../session/statement-session.ts';
import type { Expression, LiteralValue, TableName } from '../sql/index.ts';

/**
 * The session settings that affect how a table is built.
 *
 * @param table the existing table, for ALTER TABLE
 */
export function contextOf(
  session: StatementSession,
  database: string,
  table?: TableInfo,
): TableContext {
  const clusteredIndex = session.variables.text('tidb_enable_clustered_index');
  const { profile, shared } = session.node.parts;
  return {
    database,
    profile,
    collation: table?.collation ?? shared.schema.collationOf(database),
    clusteredIndex: clusteredIndex as TableContext['clusteredIndex'],
    defaultOf: (column, type, value) => defaultClause(session, column, type, value),
  };
}

/** CHECK constraints are parsed and ignored, as in TiDB unless enabled (from v7.2). */
export function warnOfCheck({ profile, warnings }: StatementSession): void {
  if (profile.database === 'mysql') return;
  warnings.push(
    profile.shown.usesV85Messages
      ? { level: 'Warning', code: ER.UNKNOWN_ERROR, message: 'tidb_enable_check_constraint is off' }
      : {
          level: 'Warning',
          code: ER.UNSUPPORTED_CONSTRAINT_CHECK,
          message: 'CONSTRAINT CHECK is not supported',
        },
  );
}

/** Splits regions at the records and at each index, so that they spread over the stores. */
export function* splitTableRegions({ node }: StatementSession, table: TableInfo): Wait<void> {
  const spaces = [table.records, ...table.indexes.map(({ space }) => space)];
  const prefixes = spaces.map(({ prefix }) => prefix);
  yield* node.parts.storage.splitRegions([tablePrefix(table.id), ...prefixes]);
}

/** Resolves a table name. Throws 1046, 1146. */
export function existing(session: StatementSession, name: TableName): TableInfo {
  return session.schema.table(databaseOf(session, name), name.name);
}

const NOW = /^(?:NOW|CURRENT_TIMESTAMP|LOCALTIME|LOCALTIMESTAMP)$/;

/** DEFAULT takes a literal, NULL or CURRENT_TIMESTAMP. Throws 1067 for an invalid value. */
function defaultClause(
  session: StatementSession,
  column: string,
  type: SqlType,
  value: Expression,
): ColumnDefault {
  if (value.kind === 'function' && NOW.test(value.name)) return { kind: 'now' };
  if (value.kind !== 'literal' && value.kind !== 'unary') {
    return computedDefault(session, column, type, value);
  }
  const negative = value.kind === 'unary' && value.operator === '-';
  const node = negative ? value.operand : value;
  const given = node.kind === 'literal' ? datumOf(node.value, negative) : undefined;
  const { strict, noZeroDate, noZeroInDate } = session.settings.modes;
  if (/TEXT|BLOB|JSON/.test(type.name) && given !== null) {
    const message = `BLOB/TEXT/JSON column '${column}' can't have a default value`;
    if (strict || given !== '') throw new SqlError(ER.BLOB_CANT_HAVE_DEFAULT, message);
    session.warnings.push({ level: 'Warning', code: ER.BLOB_CANT_HAVE_DEFAULT, message });
    return type.json === true ? { kind: 'value', value: 'null' } : { kind: 'none' };
  }
  if (/^date/.test(type.kind) && !noZeroInDate && lacksMonthOrDay(String(given))) {
    throw partialDate();
  }
  const stored = given === undefined ? undefined : storedDatum(given, type);
  if (stored === undefined || (stored === ZERO_DATETIME && strict && noZeroDate)) {
    // A TIME, and before v8.5 a DATE, reports the parse error instead.
    if (typeof given === 'string' && type.kind === 'time') {
      throw new SqlError(ER.TRUNCATED_WRONG_VALUE, `Truncated incorrect time value: '${given}'`);
    }
    if (
      typeof given === 'string' &&
      type.kind === 'date' &&
      !session.profile.shown.usesV85Messages
    ) {
      throw new SqlError(
        ER.TRUNCATED_WRONG_VALUE,
        `Incorrect datetime value: '${dateInError(given)}'`,
      );
    }
    throw new SqlError(ER.INVALID_DEFAULT, `Invalid default value for '${column}'`);
  }
  const text = type.kind === 'decimal' && given !== null ? textOf(given as Parameter) : undefined;
  const held = toStoredZone(stored, type, session.settings.zone);
  return { kind: 'value', value: held as Stored, text };
}

/** With MySQL's behaviour, JSON and TEXT take an expression whose value never changes. */
function computedDefault(
  session: StatementSession,
  name: string,
  type: SqlType,
  value: Expression,
): ColumnDefault {
  if (session.profile.database === 'mysql' && dependsOnlyOnRow(value)) {
    if (/TEXT|JSON/.test(type.name)) {
      const ctx = Object.assign(session.newContext(), { strict: true });
      const compiled = compileOverRow(value, undefined, session);
      const column = { name, type, nullable: true } as ColumnInfo;
      const site = { statement: 'INSERT', row: 1 } as const;
      return {
        kind: 'value',
        value: assign(compiled.evaluate(ctx, NO_ROW, 0), compiled.type, column, ctx, site),
      };
    }
    if (value.kind === 'convert-using' && !/BLOB/.test(type.name))
      return defaultClause(session, name, type, value.operand);
  }
  throw notSimulated('a DEFAULT that has to be computed');
}

/** A literal's value, negated if it has a minus sign. */
function datumOf(value: LiteralValue, negative: boolean): Parameter | undefined {
  if (value === null || typeof value === 'string') return value;
  if (typeof value === 'number' || typeof value === 'bigint') return negative ? -value : value;
  if ('hex' in value) return negative ? undefined : value;
  if (value.kind === 'real') return negative ? { ...value, value: -value.value } : value;
  return negative ? { ...value, unscaled: -value.unscaled } : value;
}

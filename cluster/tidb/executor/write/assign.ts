import { ER } from '../../../../base/error-codes.ts';
import { MAX_SIGNED, toInt } from '../../../shared/datum.ts';
import { SqlError } from '../../../shared/errors.ts';
import type { Stored } from '../../../shared/key.ts';
import type { Chunk } from '../../chunk.ts';
import { decimal } from '../../decimal.ts';
import type { ColumnInfo } from '../../schema/catalog.ts';
import { type SqlType, storageKind } from '../../schema/catalog-type.ts';
import type { Zone } from '../../settings/time-zone.ts';
import type { Compiled, StatementContext } from '../context.ts';
import { dateInError, isTemporal, type NotNull, toText } from '../expression/coerce.ts';
import { ZERO_DATETIME } from '../expression/dates/temporal.ts';
import { columnInSessionZone, nowFor } from '../expression/dates/zoned.ts';
import { constant } from '../expression/expression-constant.ts';
import { fromStored, toStored, type Value } from '../expression/value.ts';
import { type ConversionIssue, convert, noMember } from './fit.ts';

/** `column = value` of an UPDATE or of ON DUPLICATE KEY UPDATE. */
export interface Assigned {
  /** Position of the column in the row that is changed. */
  readonly at: number;
  readonly column: ColumnInfo;
  readonly value: Compiled;
}

/**
 * Where a value is being written, which determines the messages for invalid values. An UPDATE by
 * unique key casts the value to the column's type first.
 */
export interface WriteSite {
  readonly statement:
    | 'INSERT'
    | 'INSERT OF A QUERY'
    | 'UPDATE'
    | 'UPDATE BY KEY'
    | 'ON DUPLICATE KEY UPDATE';
  /** Row number within the statement, from 1. UPDATE always reports row 1. */
  readonly row: number;
}

/**
 * Applies assignments to a row. In ON DUPLICATE KEY UPDATE each sees the earlier ones; so it does
 * in MySQL's UPDATE, whereas in TiDB's all see the old row.
 */
export function assignAll(
  ctx: StatementContext,
  row: readonly Stored[],
  assignments: readonly Assigned[],
  site: WriteSite,
): Stored[] {
  const after = [...row];
  const seesOldRow = site.statement.startsWith('UPDATE') && ctx.session.profile.database === 'tidb';
  const chunk = rowChunk(seesOldRow ? row : after);
  for (const { at, column, value } of assignments) {
    after[at] = assign(value.evaluate(ctx, chunk, 0), value.type, column, ctx, site);
  }
  return after;
}

/** A zero-copy view of one tuple as a chunk. */
export function rowChunk(row: readonly Stored[]): Chunk {
  const columns = row.map((_, at) => ({ kind: 'row' as const, get: () => row[at] as Stored }));
  return { columns: columns as never, length: 1 };
}

/** Sets how a DML statement handles invalid values, from `sql_mode` and IGNORE. */
export function applySqlMode(ctx: StatementContext, ignore: boolean): void {
  const { strict, errorForDivisionByZero } = ctx.session.settings.modes;
  ctx.strict = strict && !ignore;
  ctx.strictNulls = ctx.strict;
  ctx.isDml = true;
  ctx.ignores = ignore;
  ctx.onDivisionByZero = !errorForDivisionByZero ? 'nothing' : ctx.strict ? 'error' : 'warning';
}

export function sameRow(a: readonly Stored[], b: readonly Stored[]): boolean {
  return a.every((value, i) => value === b[i]);
}

/**
 * Converts a value to a column's type. Strict mode throws 1048 for NULL in a NOT NULL column, 1264
 * if out of range, 1406 if too long, and 1366 or 1292 for an invalid value. Otherwise it warns and
 * uses the nearest valid value.
 */
export function assign(
  value: Value,
  from: SqlType,
  column: ColumnInfo,
  ctx: StatementContext,
  site: WriteSite,
): Stored {
  const { type } = column;
  if (value === null) return column.nullable ? null : nullFor(column, ctx);
  if (from.kind === 'int' && type.name === 'BIGINT') {
    if (typeof value === 'number' && (value >= 0 || !type.unsigned)) return value;
    if (typeof value === 'bigint' && value > 0n && value <= MAX_SIGNED) return toInt(value);
  }
  if (typeof value === 'string' && type.name === 'VARCHAR' && value.length <= type.length) {
    if (from.bytes !== true && from.json !== true) return value;
  }
  const issues: ConversionIssue[] = [];
  const converted = convert(value, from, type, ctx, issues);
  const casts = site.statement === 'UPDATE BY KEY';
  if (casts && value === '' && type.kind === 'real') return 0;
  for (const issue of issues) {
    const fails = ctx.strict && issue.harmless !== true;
    const raw = omitsColumn(ctx, site, fails) && !(fails && namesColumn(issue, site, type));
    const reported = raw && casts ? cast(issue, toText(value, from), type) : issue;
    const { code, message } = raw ? reported : withColumn(issue, value, from, column, site.row);
    if (fails) throw new SqlError(code, message);
    ctx.warn(code, message);
  }
  const isNone = isTemporal(type) && issues.some(({ kind }) => kind === 'incorrect');
  if (casts && isNone) return column.nullable ? null : nullFor(column, ctx);
  return toStored(converted, type);
}

/** Whether UPDATE's error for this problem names the column. */
function namesColumn(
  { named, kind }: ConversionIssue,
  { statement }: WriteSite,
  type: SqlType,
): boolean {
  if (statement === 'UPDATE BY KEY') return kind === 'out-of-range' && type.kind !== 'decimal';
  return statement === 'UPDATE' && named === true;
}

/** Code and message of a cast to the type of the column. */
function cast(
  issue: ConversionIssue,
  text: string,
  type: SqlType,
): Pick<ConversionIssue, 'code' | 'message'> {
  if (issue.kind !== 'incorrect' || issue.harmless) return issue;
  const { code } = issue;
  if (type.kind === 'time') return { code, message: `Truncated incorrect time value: '${text}'` };
  if (isTemporal(type))
    return { code, message: `Incorrect datetime value: '${dateInError(text)}'` };
  const target = { int: 'INTEGER', decimal: 'DECIMAL' }[type.kind as string] ?? 'DOUBLE';
  return { code, message: `Truncated incorrect ${target} value: '${text}'` };
}

/** Whether the message mentions only the value, not its column. */
function omitsColumn(
  { session }: StatementContext,
  { statement }: WriteSite,
  fails: boolean,
): boolean {
  if (statement.startsWith('UPDATE') || statement === 'INSERT OF A QUERY') return true;
  return fails ? statement !== 'INSERT' : !session.profile.shown.warningsNameColumn;
}

/** NULL in a NOT NULL column: an error or, with IGNORE, a warning and the type's zero value. */
function nullFor(column: ColumnInfo, ctx: StatementContext): Stored {
  const message = `Column '${column.name}' cannot be null`;
  if (ctx.strictNulls) throw new SqlError(ER.BAD_NULL_ERROR, message);
  ctx.warn(ER.BAD_NULL_ERROR, message);
  return column.type.members === undefined ? zeroOf(column.type) : noMember(column.type);
}

/** INSERT's error code and message for an invalid value. */
function withColumn(
  { kind, code, message }: ConversionIssue,
  value: NotNull,
  from: SqlType,
  { name, type }: ColumnInfo,
  row: number,
): Pick<ConversionIssue, 'code' | 'message'> {
  if (kind === 'no-text') return { code, message: `${message} for column '${name}'` };
  const site = `for column '${name}' at row ${row}`;
  if (kind === 'too-long') return { code, message: `Data too long ${site}` };
  if (kind === 'cut') return { code, message: `Data truncated ${site}` };
  if (kind === 'out-of-range')
    return { code: ER.WARN_DATA_OUT_OF_RANGE, message: `Out of range value ${site}` };
  const text = `Incorrect ${type.name.toLowerCase()} value: '${toText(value, from)}' ${site}`;
  return {
    code: isTemporal(type) ? ER.TRUNCATED_WRONG_VALUE : ER.TRUNCATED_WRONG_VALUE_FOR_FIELD,
    message: text,
  };
}

/** The implicit default of a NOT NULL column. */
export function zeroOf(type: SqlType): Stored {
  if (type.kind === 'decimal') return toStored(decimal(0n, 0), type);
  if (type.kind === 'datetime' || type.kind === 'date') return ZERO_DATETIME;
  if (type.json === true) return 'null';
  if (type.name === 'BINARY') return '\0'.repeat(type.length);
  return storageKind(type) === 'string' ? '' : 0;
}

/** Compiles `DEFAULT` and `DEFAULT(column)`. */
export function defaultOf(column: ColumnInfo, zone: Zone): Compiled {
  const { type } = column;
  return columnInSessionZone(
    constant(type, (ctx) => fromStored(defaultValue(ctx, column), type)),
    zone,
  );
}

function defaultValue(ctx: StatementContext, column: ColumnInfo): Stored {
  const { defaultValue: given, nullable, autoIncrement, type } = column;
  if (given.kind === 'value') return given.value;
  if (given.kind === 'now') return nowFor(type, ctx);
  if (autoIncrement) return 0;
  return nullable ? null : withoutDefault(ctx, column);
}

/** An ENUM's first member; otherwise error 1364 or, in non-strict mode, the type's zero value. */
export function withoutDefault(ctx: StatementContext, { name, type }: ColumnInfo): Stored {
  if (type.members !== undefined) return type.members[0] ?? '';
  const message = `Field '${name}' doesn't have a default value`;
  if (ctx.strict) throw new SqlError(ER.NO_DEFAULT_FOR_FIELD, message);
  ctx.warn(ER.NO_DEFAULT_FOR_FIELD, message);
  return zeroOf(type);
}

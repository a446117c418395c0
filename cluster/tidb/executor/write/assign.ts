import { MAX_SIGNED, toInt } from '../../../shared/datum.ts';
import { SqlError } from '../../../shared/errors.ts';
import type { Stored } from '../../../shared/key.ts';
import type { Chunk } from '../../chunk.ts';
import type { ColumnInfo } from '../../schema/catalog.ts';
import { type SqlType, storageKind } from '../../schema/catalog-type.ts';
import type { Zone } from '../../settings/time-zone.ts';
import type { Compiled, StatementContext } from '../context.ts';
import { isTemporal, type NotNull, spelledDate, toText } from '../expression/coerce.ts';
import { ZERO_MOMENT } from '../expression/dates/temporal.ts';
import { nowFor, shownColumn } from '../expression/dates/zoned.ts';
import { decimal } from '../expression/decimal.ts';
import { constant } from '../expression/expression-constant.ts';
import { fromStored, toStored, type Value } from '../expression/value.ts';
import { convert, type Misfit, noMember } from './fit.ts';

/** `column = value` of an UPDATE or of ON DUPLICATE KEY UPDATE. */
export interface Assigned {
  /** Position of the column in the row that is changed. */
  readonly at: number;
  readonly column: ColumnInfo;
  readonly value: Compiled;
}

/**
 * The statement that changes a row: each has its own messages for a value that does not fit. An
 * UPDATE of rows that are known by a unique key casts it to the type of its column first.
 */
export interface Place {
  readonly statement:
    | 'INSERT'
    | 'INSERT OF A QUERY'
    | 'UPDATE'
    | 'UPDATE BY KEY'
    | 'ON DUPLICATE KEY UPDATE';
  /** Number of the row in the statement, from 1; an UPDATE calls each row its first. */
  readonly row: number;
}

/**
 * The row after some assignments. In ON DUPLICATE KEY UPDATE each sees those before it; in an
 * UPDATE all see the old row, unlike in MySQL.
 */
export function assignAll(
  ctx: StatementContext,
  row: readonly Stored[],
  assignments: readonly Assigned[],
  place: Place,
): Stored[] {
  const after = [...row];
  const chunk = rowChunk(place.statement.startsWith('UPDATE') ? row : after);
  for (const { at, column, value } of assignments) {
    after[at] = assign(value.evaluate(ctx, chunk, 0), value.type, column, ctx, place);
  }
  return after;
}

/** One row looked at as a chunk, values read straight from the tuple. */
export function rowChunk(row: readonly Stored[]): Chunk {
  const columns = row.map((_, at) => ({ kind: 'row' as const, get: () => row[at] as Stored }));
  return { columns: columns as never, length: 1 };
}

/** Sets how strictly a change of rows takes values that do not fit. */
export function judge(ctx: StatementContext, ignore: boolean): void {
  const { strict, errorForDivisionByZero } = ctx.session.settings.modes;
  ctx.strict = strict && !ignore;
  ctx.strictNulls = ctx.strict;
  ctx.changes = true;
  ctx.ignores = ignore;
  ctx.byZero = !errorForDivisionByZero ? 'nothing' : ctx.strict ? 'error' : 'warning';
}

export function sameRow(a: readonly Stored[], b: readonly Stored[]): boolean {
  return a.every((value, i) => value === b[i]);
}

/**
 * A value made fit for a column. Strict mode throws 1048 for NULL where none may be, 1264 out of
 * range, 1406 too long, 1366 and 1292 for a value that the type does not have; without strictness a
 * warning is given and the nearest value taken.
 */
export function assign(
  value: Value,
  from: SqlType,
  column: ColumnInfo,
  ctx: StatementContext,
  place: Place,
): Stored {
  const { type } = column;
  if (value === null) return column.nullable ? null : nullFor(column, ctx);
  if (from.kind === 'int' && type.name === 'BIGINT') {
    if (typeof value === 'number' && (value >= 0 || !type.unsigned)) return value;
    if (typeof value === 'bigint' && value > 0n && value <= MAX_SIGNED) return toInt(value);
  }
  if (typeof value === 'string' && type.name === 'VARCHAR' && value.length <= type.length) {
    if (from.bytes !== true) return value;
  }
  const misfits: Misfit[] = [];
  const fitting = convert(value, from, type, ctx, misfits);
  const casts = place.statement === 'UPDATE BY KEY';
  if (casts && value === '' && type.kind === 'real') return 0;
  for (const misfit of misfits) {
    const fails = ctx.strict && misfit.harmless !== true;
    const raw = speaksRaw(ctx, place, fails) && !(fails && isNamed(misfit, place, type));
    const said = raw && casts ? cast(misfit, toText(value, from), type) : misfit;
    const { code, message } = raw ? said : withColumn(misfit, value, from, column, place.row);
    if (fails) throw new SqlError(code, message);
    ctx.warn(code, message);
  }
  const isNone = isTemporal(type) && misfits.some(({ kind }) => kind === 'incorrect');
  if (casts && isNone) return column.nullable ? null : nullFor(column, ctx);
  return toStored(fitting, type);
}

/** Whether an UPDATE that ends with it names the column. */
function isNamed({ named, kind }: Misfit, { statement }: Place, type: SqlType): boolean {
  if (statement === 'UPDATE BY KEY') return kind === 'out-of-range' && type.kind !== 'decimal';
  return statement === 'UPDATE' && named === true;
}

/** Code and message of a cast to the type of the column. */
function cast(misfit: Misfit, text: string, type: SqlType): Pick<Misfit, 'code' | 'message'> {
  if (misfit.kind !== 'incorrect' || misfit.harmless) return misfit;
  const { code } = misfit;
  if (type.kind === 'time') return { code, message: `Truncated incorrect time value: '${text}'` };
  if (isTemporal(type))
    return { code, message: `Incorrect datetime value: '${spelledDate(text)}'` };
  const target = { int: 'INTEGER', decimal: 'DECIMAL' }[type.kind as string] ?? 'DOUBLE';
  return { code, message: `Truncated incorrect ${target} value: '${text}'` };
}

/** Whether a message speaks of the value alone, not of its column. */
function speaksRaw({ session }: StatementContext, { statement }: Place, fails: boolean): boolean {
  if (statement.startsWith('UPDATE') || statement === 'INSERT OF A QUERY') return true;
  return fails ? statement !== 'INSERT' : !session.profile.shown.warningsNameColumn;
}

/** NULL where none may be: an error, or with IGNORE a warning and the type's zero. */
function nullFor(column: ColumnInfo, ctx: StatementContext): Stored {
  const message = `Column '${column.name}' cannot be null`;
  if (ctx.strictNulls) throw new SqlError(1048, message);
  ctx.warn(1048, message);
  return column.type.members === undefined ? zeroOf(column.type) : noMember(column.type);
}

/** Code and message of INSERT for a value that does not fit. */
function withColumn(
  { kind, code, message }: Misfit,
  value: NotNull,
  from: SqlType,
  { name, type }: ColumnInfo,
  row: number,
): Pick<Misfit, 'code' | 'message'> {
  if (kind === 'no-text') return { code, message: `${message} for column '${name}'` };
  const place = `for column '${name}' at row ${row}`;
  if (kind === 'too-long') return { code, message: `Data too long ${place}` };
  if (kind === 'cut') return { code, message: `Data truncated ${place}` };
  if (kind === 'out-of-range') return { code: 1264, message: `Out of range value ${place}` };
  const text = `Incorrect ${type.name.toLowerCase()} value: '${toText(value, from)}' ${place}`;
  return { code: isTemporal(type) ? 1292 : 1366, message: text };
}

/** Value of a column that may not be NULL and was given none. */
export function zeroOf(type: SqlType): Stored {
  if (type.kind === 'decimal') return toStored(decimal(0n, 0), type);
  if (type.kind === 'datetime' || type.kind === 'date') return ZERO_MOMENT;
  if (type.name === 'BINARY') return '\0'.repeat(type.length);
  return storageKind(type) === 'string' ? '' : 0;
}

/** `DEFAULT` and `DEFAULT(column)`, as expressions see them. */
export function defaultOf(column: ColumnInfo, zone: Zone): Compiled {
  const { type } = column;
  return shownColumn(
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

/** The first member of an ENUM; else error 1364, or without strictness the type's zero. */
export function withoutDefault(ctx: StatementContext, { name, type }: ColumnInfo): Stored {
  if (type.members !== undefined) return type.members[0] ?? '';
  const message = `Field '${name}' doesn't have a default value`;
  if (ctx.strict) throw new SqlError(1364, message);
  ctx.warn(1364, message);
  return zeroOf(type);
}

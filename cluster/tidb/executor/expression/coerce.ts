/** Conversions between types: implicit ones in expressions, and CAST. */

import { ER } from '../../../../base/error-codes.ts';
import { type Decimal, MAX_UNSIGNED, toInt } from '../../../shared/datum.ts';
import { SqlError } from '../../../shared/errors.ts';
import { decimal, decimalToBigInt, formatDecimal, parseDecimal, rescale } from '../../decimal.ts';
import { DATETIME, DOUBLE, integerRange, type SqlType, TIME } from '../../schema/catalog-type.ts';
import { toLocal, toUtc, zoneOf } from '../../settings/time-zone.ts';
import type { StatementContext } from '../context.ts';
import { bytesNumber, decodeBytes, encodeBytes } from './bytes.ts';
import {
  datetimeDigits,
  lacksMonthOrDay,
  parseTime,
  partialDate,
  readDatetime,
} from './dates/parse-datetime.ts';
import {
  type Datetime,
  datetimeNumber,
  datetimeUs,
  formatDatetime,
  midnightOf,
  monthLength,
  roundTime,
  splitDatetime,
  timeNumber,
  yearOfDigits,
  ZERO_DATETIME,
  ZERO_DAYS,
} from './dates/temporal.ts';
import { localType, toSessionZone, toStoredZone } from './dates/zoned.ts';
import { fromJson, toDocument } from './json/json-conversion.ts';
import { jsonText, storedJson } from './json/json-document.ts';
import { castReal, type Value, valueText } from './value.ts';

export type NotNull = Exclude<Value, null>;

export const NUMBER_PREFIX = /^\s*[-+]?(?:\d+\.?\d*|\.\d+)(?:[eE][-+]?\d+)?/;
const INTEGER_PREFIX = /^\s*[-+]?\d+/;

const MIN_SIGNED = -0x8000_0000_0000_0000n;

/**
 * Parses the numeric prefix of a string, or 0. Warns (1292) about trailing characters, but not
 * about an empty string.
 */
function stringToReal(text: string, ctx: StatementContext): number {
  const match = NUMBER_PREFIX.exec(text)?.[0] ?? '';
  if (match.length < text.trimEnd().length) warnTruncated(ctx, 'DOUBLE', text);
  const value = match === '' ? 0 : Number(match);
  return Number.isFinite(value) ? value : value < 0 ? -Number.MAX_VALUE : Number.MAX_VALUE;
}

/** Warning 1292, or an error in strict-mode DML. */
export function warnTruncated(ctx: StatementContext, type: string, text: string): void {
  warnOrThrow(ctx, ER.TRUNCATED_WRONG_VALUE, `Truncated incorrect ${type} value: '${text}'`);
}

/** Adds a warning, or throws it as an error in strict-mode DML. */
export function warnOrThrow(ctx: StatementContext, code: number, message: string): void {
  if (ctx.strict) throw new SqlError(code, message);
  ctx.warn(code, message);
}

/** Expands a two-digit YEAR, given as a number or a string. */
export function expandYear(year: NotNull): NotNull {
  if (typeof year === 'string') return /^\s*\d\d?\s*$/.test(year) ? expandYear(Number(year)) : year;
  if (typeof year !== 'number' || year <= 0 || year > 99) return year;
  return yearOfDigits(year);
}

export function toReal(value: NotNull, type: SqlType, ctx: StatementContext): number {
  if (typeof value === 'string') {
    if (type.json === true) return toReal(...fromJson(value), ctx);
    const number = numberOfString(value, type);
    return number === undefined ? stringToReal(value, ctx) : Number(number);
  }
  if (typeof value === 'object') return Number(formatDecimal(value));
  if (type.kind === 'date') return Math.floor(datetimeNumber(value) / 1_000_000);
  if (type.kind === 'datetime') return datetimeNumber(value) + fractionOf(splitDatetime(value).us);
  if (type.kind === 'time') return timeNumber(Number(value)) + fractionOf(Number(value));
  return Number(value);
}

/** The numeric value that a string has by its type (ENUM, hex literal), not by parsing. */
function numberOfString(text: string, type: SqlType): number | bigint | undefined {
  if (type.members !== undefined) return enumIndexOf(text, type);
  return type.numbers?.get(text) ?? (type.digits === true ? toInt(bytesNumber(text)) : undefined);
}

/** The index of an ENUM member, from 1; 0 for any other string. */
function enumIndexOf(member: string, { members = [] }: SqlType): number {
  return members.indexOf(member) + 1;
}

function fractionOf(us: number): number {
  return (us % 1_000_000) / 1_000_000;
}

/** Converts to a decimal. A string is parsed up to the end of its numeric prefix. */
export function toDecimal(value: NotNull, type: SqlType, ctx: StatementContext): Decimal {
  if (typeof value === 'object') return value;
  if (typeof value === 'string') {
    if (type.json === true) return toDecimal(...fromJson(value), ctx);
    if (type.members !== undefined) return decimal(BigInt(enumIndexOf(value, type)), 0);
    if (type.digits === true) return decimal(bytesNumber(value), 0);
    const match = NUMBER_PREFIX.exec(value)?.[0] ?? '';
    if (match.length < value.trimEnd().length || match === '') warnTruncated(ctx, 'DECIMAL', value);
    return match === '' ? decimal(0n, 0) : parseDecimal(match);
  }
  if (type.kind === 'real') return parseDecimal(String(value));
  if (type.kind === 'int') return decimal(BigInt(value), 0);
  const whole = Math.trunc(toReal(value, type, ctx));
  const us = type.kind === 'time' ? Math.abs(Number(value)) : splitDatetime(value).us;
  const number = BigInt(Math.abs(whole)) * 1_000_000n + BigInt(us % 1_000_000);
  return rescale(decimal(whole < 0 ? -number : number, 6), type.scale);
}

/** Converts to an integer, rounding. A string is parsed up to the end of its integer prefix. */
export function toInteger(value: NotNull, type: SqlType, ctx: StatementContext): number | bigint {
  if (typeof value === 'string') {
    if (type.json === true) return toInteger(...fromJson(value), ctx);
    const number = numberOfString(value, type);
    if (number !== undefined) return number;
    const match = INTEGER_PREFIX.exec(value)?.[0] ?? '';
    if (match.length < value.trimEnd().length || match === '') warnTruncated(ctx, 'INTEGER', value);
    return match === '' ? 0 : toInt(BigInt(match.trim()));
  }
  if (typeof value === 'object') return toInt(decimalToBigInt(value));
  if (type.kind === 'real') return realToInteger(Number(value));
  if (type.kind === 'int') return value;
  return toReal(roundTime(value, 0), type, ctx);
}

/** Converts a double to an integer, rounding half to even. */
export function realToInteger(value: number): number | bigint {
  const up = Math.round(value);
  const rounded = up - value === 0.5 && up % 2 !== 0 ? up - 1 : up;
  return Number.isSafeInteger(rounded) ? rounded + 0 : toInt(BigInt(rounded));
}

/** Converts to a string. A binary string is decoded as UTF-8 if it is valid. */
export function toText(value: NotNull, type: SqlType): string {
  if (typeof value === 'string' && type.bytes === true) return decodeBytes(value) ?? value;
  return type.kind === 'real' ? castReal(Number(value), type) : valueText(value, type);
}

export function toBytes(value: NotNull, type: SqlType): string {
  if (typeof value !== 'string') return toText(value, type);
  return type.bytes === true ? value : encodeBytes(valueText(value, type));
}

/** A datetime with a time zone suffix, such as `2024-01-01T10:11:12Z`. */
const ZONED = new RegExp(
  `^(\\s*(?:(?:\\d+\\D+){5}\\d+|\\d{12}|\\d{14})(?:\\.\\d*)?)` +
    `(?:Z|([+-]\\d\\d):?(\\d\\d)?)\\s*$`,
);

/** Parses a datetime into the session's time zone; undefined if the string is invalid. */
function parseInSessionZone(text: string, ctx: StatementContext): number | bigint | undefined {
  const [, clocks, hours = '+00', minutes = '00'] = ZONED.exec(text) ?? [];
  const { us, whole } = readDatetime(clocks ?? text);
  if (us !== undefined && !whole) {
    ctx.warn(ER.TRUNCATED_WRONG_VALUE, `Truncated incorrect datetime value: '${text}'`);
  }
  if (clocks === undefined || us === undefined) return us;
  return toLocal(toUtc(Number(us), zoneOf(`${hours}:${minutes}`)), ctx.session.settings.zone);
}

/** Converts to a DATETIME; null, with a warning, if the value is invalid. */
export function toDatetime(value: NotNull, type: SqlType, ctx: StatementContext): Datetime | null {
  if (isDated(type)) return value as number | bigint;
  if (type.json === true) return temporalOfJson(value as string, 'datetime', toDatetime, ctx);
  if (type.kind === 'time') {
    return datetimeUs(splitDatetime(ctx.nowUs).days, Number(value));
  }
  if (type.name === 'YEAR') throw partialDate();
  const text = valueText(value, type);
  const { modes } = ctx.session.settings;
  const parsed = parseInSessionZone(typeof value === 'string' ? text : datetimeDigits(text), ctx);
  const allowed =
    parsed !== ZERO_DATETIME || !modes.noZeroDate || (typeof value !== 'string' && !ctx.isDml);
  if (parsed !== undefined && allowed) return parsed;
  if (!modes.noZeroInDate && lacksMonthOrDay(text)) {
    throw partialDate();
  }
  warnOrThrow(ctx, ER.TRUNCATED_WRONG_VALUE, `Incorrect datetime value: '${dateInError(text)}'`);
  return null;
}

/** Like `toDatetime`, but also rejects 0000-00-00. */
export function toNonZeroDatetime(
  value: NotNull,
  type: SqlType,
  ctx: StatementContext,
): Datetime | null {
  const datetime = toDatetime(value, type, ctx);
  if (datetime === null || splitDatetime(datetime).days !== ZERO_DAYS) return datetime;
  warnOrThrow(
    ctx,
    ER.TRUNCATED_WRONG_VALUE,
    `Incorrect datetime value: '${formatDatetime(datetime, type.scale)}'`,
  );
  return null;
}

/** A date string as error messages quote it: as bare numbers if the day or month is invalid. */
export function dateInError(text: string): string {
  const [, year, month, day] = /^\s*(\d{4})\D?(\d{1,2})\D?(\d{1,2})(?!\d)/.exec(text) ?? [];
  const date = [year, month, day].map(Number) as [number, number, number];
  if (day === undefined || (date[1] <= 12 && date[2] <= monthLength(date[0], date[1]))) return text;
  return date.join('-');
}

/**
 * Converts to a TIME; null if the number is invalid or the string has no valid prefix. Warns about
 * trailing characters.
 */
export function toTime(value: NotNull, type: SqlType, ctx: StatementContext): number | null {
  if (type.kind === 'time') return Number(value);
  if (type.json === true) return temporalOfJson(value as string, 'time', toTime, ctx);
  if (isDated(type)) return splitDatetime(value as number).us;
  const text = toText(value, type);
  const isDatetime = typeof value !== 'string' && Number(text) >= 1e10;
  const { us = null, whole } = parseTime(isDatetime ? datetimeDigits(text) : text);
  if (!whole)
    warnOrThrow(ctx, ER.TRUNCATED_WRONG_VALUE, `Truncated incorrect time value: '${text}'`);
  return whole || typeof value === 'string' ? us : null;
}

/** Unlike an SQL number, a JSON number is never read as a date or a time. */
function temporalOfJson<T>(
  stored: string,
  target: string,
  convert: (value: NotNull, type: SqlType, ctx: StatementContext) => T,
  ctx: StatementContext,
): T | null {
  const [value, type] = fromJson(stored);
  if (type.kind === 'string') return convert(value, type, ctx);
  warnTruncated(ctx, target, jsonText(stored));
  return null;
}

/** Whether a value counts as true; NULL stays NULL. */
export function truth(value: Value, type: SqlType, ctx: StatementContext): boolean | null {
  if (value === null) return null;
  if (typeof value === 'object') return value.unscaled !== 0n;
  if (typeof value !== 'string') return value !== 0;
  // Only the number 0 is a false document; even `false` and `null` are true.
  return type.json === true ? Number(valueText(value, type)) !== 0 : toReal(value, type, ctx) !== 0;
}

/** Like `truth`, for the operand of an operator, which reads JSON as a number. */
export function operandTruth(value: Value, type: SqlType, ctx: StatementContext): boolean | null {
  if (value === null || type.json !== true) return truth(value, type, ctx);
  return toReal(value, type, ctx) !== 0;
}

/** CAST(value AS target). Numbers are clipped to the target's range, with a warning. */
export function cast(value: Value, from: SqlType, target: SqlType, ctx: StatementContext): Value {
  if (value === null) return null;
  if (from.utc !== target.utc) {
    // Convert from UTC to the session's time zone before the cast, or to UTC after it.
    const { zone } = ctx.session.settings;
    if (from.utc) return cast(toSessionZone(value, from, zone), localType(from), target, ctx);
    return toStoredZone(cast(value, from, localType(target), ctx), target, zone);
  }
  switch (target.kind) {
    case 'int':
      return castInteger(value, from, target, ctx);
    case 'decimal':
      return clipDecimal(rescale(toDecimal(value, from, ctx), target.scale), target, ctx);
    case 'real':
      return toReal(value, from, ctx);
    case 'datetime':
    case 'date': {
      const datetime = toDatetime(value, from, ctx);
      if (datetime === null) return null;
      return target.kind === 'date' ? midnightOf(datetime) : roundTime(datetime, target.scale);
    }
    case 'time': {
      const time = toTime(value, from, ctx);
      return time === null ? null : roundTime(time, target.scale);
    }
    case 'string': {
      if (target.json === true) return storedJson(toDocument(value, from));
      if (target.bytes === true) {
        const bytes = toBytes(value, from).slice(0, target.length);
        return target.name === 'BINARY' ? bytes.padEnd(target.length, '\0') : bytes;
      }
      const text = toText(value, from);
      return text.length > target.length ? truncateString(text, target.length, ctx) : text;
    }
    default:
      return null;
  }
}

function truncateString(text: string, length: number, ctx: StatementContext): string {
  const characters = [...text];
  if (characters.length <= length) return text;
  ctx.warn(ER.DATA_TOO_LONG, `Data Too Long, field len ${length}, data len ${characters.length}`);
  return characters.slice(0, length).join('');
}

/** Parses a string as a 64-bit integer, clamping on overflow. */
function stringToBits(text: string, ctx: StatementContext): bigint {
  const trimmed = text.trim();
  const match = INTEGER_PREFIX.exec(trimmed)?.[0] ?? '';
  if (match === '' || match.length < trimmed.length) warnTruncated(ctx, 'INTEGER', text);
  const whole = match === '' ? 0n : BigInt(match.replace('+', ''));
  if (whole <= MAX_UNSIGNED && whole >= MIN_SIGNED) return whole;
  warnTruncated(ctx, 'INTEGER', text);
  return whole < 0n ? MIN_SIGNED : MAX_UNSIGNED;
}

function castInteger(value: NotNull, from: SqlType, target: SqlType, ctx: StatementContext): Value {
  if (from.json === true) return castInteger(...fromJson(value as string), target, ctx);
  const text = typeof value === 'string' && from.digits !== true;
  const whole = text ? stringToBits(value, ctx) : BigInt(toInteger(value, from, ctx));
  const [low, high] = integerRange(target);
  if (whole >= low && whole <= high) return toInt(whole);
  if (from.kind === 'int' || from.kind === 'string') {
    const bits = target.unsigned ? BigInt.asUintN(64, whole) : BigInt.asIntN(64, whole);
    return toInt(bits);
  }
  warnTruncated(ctx, 'INTEGER', valueText(value, from));
  return toInt(whole < low ? low : high);
}

function clipDecimal(value: Decimal, target: SqlType, ctx: StatementContext): Decimal {
  const limit = 10n ** BigInt(target.length) - 1n;
  const { unscaled } = value;
  if (unscaled <= limit && unscaled >= -limit) return value;
  warnOrThrow(
    ctx,
    ER.DATA_OUT_OF_RANGE,
    `DECIMAL value is out of range in '(${target.length}, ${target.scale})'`,
  );
  return decimal(unscaled < 0n ? -limit : limit, target.scale);
}

/** The type in which values of two types are compared. */
export function comparisonType(a: SqlType, b: SqlType): SqlType {
  if (a.kind === 'null' || b.json === true) return b;
  if (a.json === true) return a;
  if (b.kind === 'null' || a.kind === b.kind) return a;
  const [temporal, other] = isTemporal(a) ? [a, b] : [b, a];
  if (isTemporal(temporal) && (isTemporal(other) || other.kind === 'string')) {
    return temporal.kind === 'time' && other.kind === 'string' ? TIME : DATETIME;
  }
  if ((isDated(a) && b.name === 'YEAR') || (isDated(b) && a.name === 'YEAR')) return DATETIME;
  const exact = (type: SqlType): boolean => type.kind === 'int' || type.kind === 'decimal';
  if (exact(a) && exact(b)) return a.kind === 'decimal' ? a : b;
  return DOUBLE;
}

export function isDated({ kind }: SqlType): boolean {
  return kind === 'datetime' || kind === 'date';
}

export function isTemporal(type: SqlType): boolean {
  return isDated(type) || type.kind === 'time';
}

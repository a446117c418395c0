/** Conversions between types: implicit ones in expressions, and CAST. */
import { type Decimal, MAX_UNSIGNED, toInt } from '../../../shared/datum.ts';
import { SqlError } from '../../../shared/errors.ts';
import { DATETIME, DOUBLE, integerRange, type SqlType, TIME } from '../../schema/catalog-type.ts';
import { toLocal, toUtc, zoneOf } from '../../settings/time-zone.ts';
import type { StatementContext } from '../context.ts';
import { bytesNumber, decodeBytes, encodeBytes } from './bytes.ts';
import {
  lacksMonthOrDay,
  momentDigits,
  parseTime,
  partialDate,
  readDatetime,
} from './dates/parse-moment.ts';
import {
  datetimeNumber,
  formatDatetime,
  type Moment,
  midnightOf,
  momentOf,
  momentUs,
  monthLength,
  roundTime,
  timeNumber,
  yearOfDigits,
  ZERO_DAYS,
  ZERO_MOMENT,
} from './dates/temporal.ts';
import { heldMoment, localType, shownMoment } from './dates/zoned.ts';
import { decimal, decimalToBigInt, formatDecimal, parseDecimal, rescale } from './decimal.ts';
import { castReal, type Value, valueText } from './value.ts';

export type NotNull = Exclude<Value, null>;

export const NUMBER_PREFIX = /^\s*[-+]?(?:\d+\.?\d*|\.\d+)(?:[eE][-+]?\d+)?/;
const INTEGER_PREFIX = /^\s*[-+]?\d+/;

const MIN_SIGNED = -0x8000_0000_0000_0000n;

/**
 * The number at the beginning of a text, 0 without one; warning 1292 if the text goes on, but none
 * for an empty one.
 */
function textToReal(text: string, ctx: StatementContext): number {
  const match = NUMBER_PREFIX.exec(text)?.[0] ?? '';
  if (match.length < text.trimEnd().length) warnTruncated(ctx, 'DOUBLE', text);
  const value = match === '' ? 0 : Number(match);
  return Number.isFinite(value) ? value : value < 0 ? -Number.MAX_VALUE : Number.MAX_VALUE;
}

/** Warning 1292, an error where rows are about to be changed. */
export function warnTruncated(ctx: StatementContext, type: string, text: string): void {
  complain(ctx, 1292, `Truncated incorrect ${type} value: '${text}'`);
}

/** A warning, or the error where rows are about to be changed. */
export function complain(ctx: StatementContext, code: number, message: string): void {
  if (ctx.strict) throw new SqlError(code, message);
  ctx.warn(code, message);
}

/** A YEAR of two digits, as a number or a text, is a near one. */
export function nearYear(year: NotNull): NotNull {
  if (typeof year === 'string') return /^\s*\d\d?\s*$/.test(year) ? nearYear(Number(year)) : year;
  if (typeof year !== 'number' || year <= 0 || year > 99) return year;
  return yearOfDigits(year);
}

export function toReal(value: NotNull, type: SqlType, ctx: StatementContext): number {
  if (typeof value === 'string') {
    const number = numberOfText(value, type);
    return number === undefined ? textToReal(value, ctx) : Number(number);
  }
  if (typeof value === 'object') return Number(formatDecimal(value));
  if (type.kind === 'date') return Math.floor(datetimeNumber(value) / 1_000_000);
  if (type.kind === 'datetime') return datetimeNumber(value) + fractionOf(momentOf(value).us);
  if (type.kind === 'time') return timeNumber(Number(value)) + fractionOf(Number(value));
  return Number(value);
}

/** The number that a text stands for by its type, not by its characters. */
function numberOfText(text: string, type: SqlType): number | bigint | undefined {
  if (type.members !== undefined) return placeOf(text, type);
  return type.numbers?.get(text) ?? (type.digits === true ? toInt(bytesNumber(text)) : undefined);
}

/** The number of an ENUM's member, from 1; 0 for any other text. */
function placeOf(member: string, { members = [] }: SqlType): number {
  return members.indexOf(member) + 1;
}

function fractionOf(us: number): number {
  return (us % 1_000_000) / 1_000_000;
}

/** As a decimal; text is read as far as it is a number. */
export function toDecimal(value: NotNull, type: SqlType, ctx: StatementContext): Decimal {
  if (typeof value === 'object') return value;
  if (typeof value === 'string') {
    if (type.members !== undefined) return decimal(BigInt(placeOf(value, type)), 0);
    if (type.digits === true) return decimal(bytesNumber(value), 0);
    const match = NUMBER_PREFIX.exec(value)?.[0] ?? '';
    if (match.length < value.trimEnd().length || match === '') warnTruncated(ctx, 'DECIMAL', value);
    return match === '' ? decimal(0n, 0) : parseDecimal(match);
  }
  if (type.kind === 'real') return parseDecimal(String(value));
  if (type.kind === 'int') return decimal(BigInt(value), 0);
  const whole = Math.trunc(toReal(value, type, ctx));
  const us = type.kind === 'time' ? Math.abs(Number(value)) : momentOf(value).us;
  const number = BigInt(Math.abs(whole)) * 1_000_000n + BigInt(us % 1_000_000);
  return rescale(decimal(whole < 0 ? -number : number, 6), type.scale);
}

/** As an integer, rounded; text only as far as it is a whole number. */
export function toInteger(value: NotNull, type: SqlType, ctx: StatementContext): number | bigint {
  if (typeof value === 'string') {
    const number = numberOfText(value, type);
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

/** Rounds half to even, as a double becomes an integer. */
export function realToInteger(value: number): number | bigint {
  const up = Math.round(value);
  const rounded = up - value === 0.5 && up % 2 !== 0 ? up - 1 : up;
  return Number.isSafeInteger(rounded) ? rounded + 0 : toInt(BigInt(rounded));
}

/** As text; of a binary string the characters that its bytes are, or else those bytes. */
export function toText(value: NotNull, type: SqlType): string {
  if (typeof value === 'string') return type.bytes === true ? (decodeBytes(value) ?? value) : value;
  return type.kind === 'real' ? castReal(Number(value), type) : valueText(value, type);
}

export function toBytes(value: NotNull, type: SqlType): string {
  if (typeof value !== 'string') return toText(value, type);
  return type.bytes === true ? value : encodeBytes(value);
}

/** A moment of another zone's clocks, such as `2024-01-01T10:11:12Z`. */
const ZONED = new RegExp(
  `^(\\s*(?:(?:\\d+\\D+){5}\\d+|\\d{12}|\\d{14})(?:\\.\\d*)?)` +
    `(?:Z|([+-]\\d\\d):?(\\d\\d)?)\\s*$`,
);

/** A moment on the session's clocks; undefined when the text is none. */
function onOwnClocks(text: string, ctx: StatementContext): number | bigint | undefined {
  const [, clocks, hours = '+00', minutes = '00'] = ZONED.exec(text) ?? [];
  const { us, whole } = readDatetime(clocks ?? text);
  if (us !== undefined && !whole) {
    ctx.warn(1292, `Truncated incorrect datetime value: '${text}'`);
  }
  if (clocks === undefined || us === undefined) return us;
  return toLocal(toUtc(Number(us), zoneOf(`${hours}:${minutes}`)), ctx.session.settings.zone);
}

/** As a moment; null with a warning when it is none. */
export function toDatetime(value: NotNull, type: SqlType, ctx: StatementContext): Moment | null {
  if (isDated(type)) return value as number | bigint;
  if (type.kind === 'time') {
    return momentUs(momentOf(ctx.nowUs).days, Number(value));
  }
  if (type.name === 'YEAR') throw partialDate();
  const text = valueText(value, type);
  const { modes } = ctx.session.settings;
  const parsed = onOwnClocks(typeof value === 'string' ? text : momentDigits(text), ctx);
  const allowed =
    parsed !== ZERO_MOMENT || !modes.noZeroDate || (typeof value !== 'string' && !ctx.changes);
  if (parsed !== undefined && allowed) return parsed;
  if (!modes.noZeroInDate && lacksMonthOrDay(text)) {
    throw partialDate();
  }
  complain(ctx, 1292, `Incorrect datetime value: '${spelledDate(text)}'`);
  return null;
}

/** As a moment of a day that there is: null with a warning for 0000-00-00, too. */
export function toRealDay(value: NotNull, type: SqlType, ctx: StatementContext): Moment | null {
  const moment = toDatetime(value, type, ctx);
  if (moment === null || momentOf(moment).days !== ZERO_DAYS) return moment;
  complain(ctx, 1292, `Incorrect datetime value: '${formatDatetime(moment, type.scale)}'`);
  return null;
}

/** A text as errors repeat it: of a date with a day or a month that there is not, the numbers. */
export function spelledDate(text: string): string {
  const [, year, month, day] = /^\s*(\d{4})\D?(\d{1,2})\D?(\d{1,2})(?!\d)/.exec(text) ?? [];
  const date = [year, month, day].map(Number) as [number, number, number];
  if (day === undefined || (date[1] <= 12 && date[2] <= monthLength(date[0], date[1]))) return text;
  return date.join('-');
}

/**
 * As a TIME; null where a text begins with none, or a number is none. Warns if the text says
 * anything else.
 */
export function toTime(value: NotNull, type: SqlType, ctx: StatementContext): number | null {
  if (type.kind === 'time') return Number(value);
  if (isDated(type)) return momentOf(value as number).us;
  const text = toText(value, type);
  const isMoment = typeof value !== 'string' && Number(text) >= 1e10;
  const { us = null, whole } = parseTime(isMoment ? momentDigits(text) : text);
  if (!whole) complain(ctx, 1292, `Truncated incorrect time value: '${text}'`);
  return whole || typeof value === 'string' ? us : null;
}

/** Whether a value counts as true; NULL stays NULL. */
export function truth(value: Value, type: SqlType, ctx: StatementContext): boolean | null {
  if (value === null) return null;
  if (typeof value === 'object') return value.unscaled !== 0n;
  return typeof value === 'string' ? toReal(value, type, ctx) !== 0 : value !== 0;
}

/** CAST(value AS target). Numbers are clipped to the target's range, with a warning. */
export function cast(value: Value, from: SqlType, target: SqlType, ctx: StatementContext): Value {
  if (value === null) return null;
  if (from.utc !== target.utc) {
    // A moment of UTC becomes one of the session's clocks first, or last the other way round.
    const { zone } = ctx.session.settings;
    if (from.utc) return cast(shownMoment(value, from, zone), localType(from), target, ctx);
    return heldMoment(cast(value, from, localType(target), ctx), target, zone);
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
      const moment = toDatetime(value, from, ctx);
      if (moment === null) return null;
      return target.kind === 'date' ? midnightOf(moment) : roundTime(moment, target.scale);
    }
    case 'time': {
      const time = toTime(value, from, ctx);
      return time === null ? null : roundTime(time, target.scale);
    }
    case 'string': {
      if (target.bytes === true) {
        const bytes = toBytes(value, from).slice(0, target.length);
        return target.name === 'BINARY' ? bytes.padEnd(target.length, '\0') : bytes;
      }
      const text = toText(value, from);
      return text.length > target.length ? cutText(text, target.length, ctx) : text;
    }
    default:
      return null;
  }
}

function cutText(text: string, length: number, ctx: StatementContext): string {
  const characters = [...text];
  if (characters.length <= length) return text;
  ctx.warn(1406, `Data Too Long, field len ${length}, data len ${characters.length}`);
  return characters.slice(0, length).join('');
}

/** A text as 64 bits: those of the largest number where it has more. */
function textToBits(text: string, ctx: StatementContext): bigint {
  const trimmed = text.trim();
  const match = INTEGER_PREFIX.exec(trimmed)?.[0] ?? '';
  if (match === '' || match.length < trimmed.length) warnTruncated(ctx, 'INTEGER', text);
  const whole = match === '' ? 0n : BigInt(match.replace('+', ''));
  if (whole <= MAX_UNSIGNED && whole >= MIN_SIGNED) return whole;
  warnTruncated(ctx, 'INTEGER', text);
  return whole < 0n ? MIN_SIGNED : MAX_UNSIGNED;
}

function castInteger(value: NotNull, from: SqlType, target: SqlType, ctx: StatementContext): Value {
  const text = typeof value === 'string' && from.digits !== true;
  const whole = text ? textToBits(value, ctx) : BigInt(toInteger(value, from, ctx));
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
  complain(ctx, 1690, `DECIMAL value is out of range in '(${target.length}, ${target.scale})'`);
  return decimal(unscaled < 0n ? -limit : limit, target.scale);
}

/** The type in which values of two types are compared, and that CASE or a UNION of them has. */
export function comparisonType(a: SqlType, b: SqlType): SqlType {
  if (a.kind === 'null') return b;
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

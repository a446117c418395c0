import { trimEnd } from '../../../shared/collations/sort-key.ts';
import { toInt } from '../../../shared/datum.ts';
import { notSimulated } from '../../../shared/errors.ts';
import { memberOf } from '../../schema/catalog-keys.ts';
import { integerRange, type SqlType, typeText } from '../../schema/catalog-type.ts';
import type { StatementContext } from '../context.ts';
import { decodeBytes, encodeBytes, readUtf8 } from '../expression/bytes.ts';
import {
  cast,
  type NotNull,
  NUMBER_PREFIX,
  nearYear,
  toDecimal,
  toInteger,
  toReal,
} from '../expression/coerce.ts';
import { ZERO_MOMENT } from '../expression/dates/temporal.ts';
import {
  decimal,
  formatDecimal,
  parseDecimal,
  powerOfTen,
  rescale,
} from '../expression/decimal.ts';
import { type Value, valueText } from '../expression/value.ts';

/** Why a value does not fit, in the words that UPDATE uses; INSERT has its own. */
export interface Misfit {
  readonly kind: 'too-long' | 'out-of-range' | 'incorrect' | 'cut' | 'no-text';
  readonly code: number;
  readonly message: string;
  /** Told even in strict mode: digits or blanks at the end were lost. */
  readonly harmless?: true;
  /** An UPDATE that ends with it names the column, too. */
  readonly named?: true;
}

const MAX_FLOAT = 3.4028234663852886e38;

/** The value of a type that is nearest to another; losses are added to `misfits`. */
type Fit = (
  value: NotNull,
  from: SqlType,
  type: SqlType,
  ctx: StatementContext,
  misfits: Misfit[],
) => Value;

/** Fits a value into a column. Source: TiDB `types/datum.go`, `ConvertTo`. */
export const convert: Fit = (value, from, type, ctx, misfits) => {
  if (type.kind === 'int') return fitInteger(value, from, type, ctx, misfits);
  if (type.kind === 'decimal') return fitDecimal(value, from, type, ctx, misfits);
  if (type.kind === 'real') return fitReal(value, from, type, ctx, misfits);
  if (type.kind !== 'string') return fitMoment(value, from, type, ctx, misfits);
  if (type.members !== undefined) return fitMember(value, from, type, ctx, misfits);
  return fitText(value, from, type, misfits);
};

function numberIn(text: string, target: string, misfits: Misfit[]): string {
  const trimmed = text.trim();
  const prefix = NUMBER_PREFIX.exec(trimmed)?.[0] ?? '';
  if (prefix === '' || prefix.length < trimmed.length) misfits.push(incorrect(target, text));
  return prefix === '' ? '0' : prefix;
}

function incorrect(target: string, text: string): Misfit {
  const message = `Truncated incorrect ${target} value: '${text}'`;
  return { kind: 'incorrect', code: 1292, message };
}

function overflow(value: string, type: SqlType): Misfit {
  const message = `constant ${value} overflows ${type.name.toLowerCase()}`;
  return { kind: 'out-of-range', code: 1690, message, named: true };
}

const fitInteger: Fit = (value, from, type, ctx, misfits) => {
  const exact =
    typeof value === 'string' && from.digits !== true
      ? parseDecimal(numberIn(value, 'DOUBLE', misfits))
      : toDecimal(value, from, ctx);
  const whole =
    from.kind === 'real' ? BigInt(toInteger(value, from, ctx)) : rescale(exact, 0).unscaled;
  if (type.name === 'YEAR') return fitYear(Number(whole), value, type, misfits);
  const [low, high] = integerRange(type);
  if (whole >= low && whole <= high) return toInt(whole);
  misfits.push(overflow(String(whole), type));
  return toInt(whole < low ? low : high);
};

/** Years of two digits are near; 0 is one, too. */
function fitYear(year: number, given: NotNull, type: SqlType, misfits: Misfit[]): number {
  if (year === 0) return typeof given === 'string' && given.length < 4 ? 2000 : 0;
  const full = nearYear(year) as number;
  if (full >= 1901 && full <= 2155) return full;
  misfits.push(overflow(String(year), type));
  return full > 2155 ? 2155 : 0;
}

const fitDecimal: Fit = (value, from, type, ctx, misfits) => {
  const exact =
    typeof value === 'string' && from.digits !== true
      ? parseDecimal(numberIn(value, /\d/.test(value) ? typeText(type) : 'DECIMAL', misfits))
      : toDecimal(value, from, ctx);
  const rounded = rescale(exact, type.scale);
  const limit = powerOfTen(type.length) - 1n;
  const { unscaled } = rounded;
  const least = type.unsigned ? 0n : -limit;
  if (unscaled > limit || unscaled < least) {
    const message = `DECIMAL value is out of range in '(${type.length}, ${type.scale})'`;
    misfits.push({ kind: 'out-of-range', code: 1690, message, named: true });
    return decimal(unscaled < 0n ? least : limit, type.scale);
  }
  if (exact.scale > type.scale && rescale(rounded, exact.scale).unscaled !== exact.unscaled) {
    misfits.unshift({ ...incorrect('DECIMAL', formatDecimal(exact)), harmless: true });
  }
  return rounded;
};

const fitReal: Fit = (value, from, type, ctx, misfits) => {
  const text = typeof value === 'string' && from.digits !== true ? value : undefined;
  const given =
    text === undefined ? toReal(value, from, ctx) : Number(numberIn(text, 'DOUBLE', misfits));
  if (!Number.isFinite(given)) misfits.push(incorrect('DOUBLE', text ?? String(given)));
  const rounded = type.scale < 0 ? given : roundTo(given, type.scale);
  const largest = largestReal(type);
  const least = type.unsigned ? 0 : -largest;
  const kept = Math.min(largest, Math.max(least, rounded));
  if (kept !== rounded && Number.isFinite(given)) misfits.push(overflow(String(given), type));
  return type.name === 'FLOAT' ? Math.fround(kept) : kept;
};

function largestReal({ name, length, scale }: SqlType): number {
  if (scale >= 0) return Number(powerOfTen(length) - 1n) / Number(powerOfTen(scale));
  return name === 'FLOAT' ? MAX_FLOAT : Number.MAX_VALUE;
}

function roundTo(value: number, scale: number): number {
  const unit = Number(powerOfTen(scale));
  const scaled = value * unit;
  return Number.isFinite(scaled) ? Math.round(scaled) / unit : value;
}

/** CHAR keeps no blanks at the end; those that do not fit into a VARCHAR may be lost. */
function fitText(value: NotNull, from: SqlType, type: SqlType, misfits: Misfit[]): string {
  const given = valueText(value, from);
  if (type.bytes === true)
    return fitBytes(from.bytes === true ? given : encodeBytes(given), type, misfits);
  const { text, whole } = from.bytes === true ? readUtf8(given) : { text: given, whole: true };
  if (!whole) {
    const wrong = given.charCodeAt(encodeBytes(text).length);
    const message = `Incorrect string value '\\x${wrong.toString(16).toUpperCase()}'`;
    misfits.push({ kind: 'no-text', code: 1366, message, named: true });
  }
  const kept = type.name === 'CHAR' ? trimEnd(text) : text;
  const { length } = type;
  if (type.name.endsWith('TEXT')) return fitLongText(kept, length, misfits);
  if (kept.length <= length) return kept;
  const characters = [...kept];
  if (characters.length <= length) return kept;
  const rest = characters.slice(length).join('');
  if (/[^ \t\n\r]/.test(rest)) misfits.push(tooLong(length, characters.length));
  else if (type.name === 'VARCHAR') {
    const message = `Data truncated, field len ${length}, data len ${characters.length}`;
    misfits.push({ kind: 'cut', code: 1265, message, harmless: true });
  }
  return characters.slice(0, length).join('');
}

/** The length of a TEXT is that of its bytes; a character is kept whole or not at all. */
function fitLongText(text: string, length: number, misfits: Misfit[]): string {
  if (text.length * 3 <= length) return text;
  const bytes = encodeBytes(text);
  if (bytes.length <= length) return text;
  misfits.push(tooLong(length, bytes.length));
  let end = length;
  while ((bytes.charCodeAt(end) & 0xc0) === 0x80) end--;
  return decodeBytes(bytes.slice(0, end)) as string;
}

/** A member of an ENUM, by its text or else by its number; '' stands for all that is none. */
const fitMember: Fit = (value, from, type, ctx, misfits) => {
  const { members = [] } = type;
  const text = trimEnd(valueText(value, from));
  const named = from.kind === 'string' ? memberOf(type, text) : undefined;
  if (named !== undefined) return named;
  const member = /^\d+$/.test(text) ? members[Number(text) - 1] : undefined;
  if (member !== undefined) return member;
  misfits.push({ kind: 'cut', code: 1265, message: 'Data truncated', named: true });
  return ctx.strict ? '' : noMember(type);
};

/** The text that an ENUM holds in place of a member. */
export function noMember({ members }: SqlType): string {
  if (members?.includes('') !== true) return '';
  throw notSimulated("the error value of an ENUM that has '' as a member");
}

function fitBytes(bytes: string, type: SqlType, misfits: Misfit[]): string {
  const { length, name } = type;
  if (bytes.length > length) misfits.push(tooLong(length, bytes.length));
  const kept = bytes.slice(0, length);
  return name === 'BINARY' ? kept.padEnd(length, '\0') : kept;
}

function tooLong(length: number, given: number): Misfit {
  const message = `Data Too Long, field len ${length}, data len ${given}`;
  return { kind: 'too-long', code: 1406, message, named: true };
}

const fitMoment: Fit = (value, from, type, ctx, misfits) => {
  const { strict } = ctx;
  ctx.strict = false;
  const warned = ctx.warnings.length;
  const moment = cast(value, from, type, ctx);
  const isZero = moment === ZERO_MOMENT && type.kind !== 'time';
  const lossy =
    type.kind === 'time'
      ? ctx.warnings.length > warned
      : isZero && ctx.session.settings.modes.noZeroDate;
  ctx.strict = strict;
  if (moment !== null && !lossy && isWithin(moment, type)) return moment;
  ctx.warnings.length = warned;
  const message = `Incorrect ${type.name.toLowerCase()} value: '${valueText(value, from)}'`;
  misfits.push({ kind: 'incorrect', code: 1292, message });
  if (type.kind !== 'time') return ZERO_MOMENT;
  return moment ?? 0;
};

/** The last moment of a TIMESTAMP, µs; the first is 1 s. */
const LAST_TIMESTAMP = 2_147_483_647_999_999;

/** TIMESTAMP goes from 1970 to 2038. */
function isWithin(moment: Value, type: SqlType): boolean {
  const us = Number(moment);
  return type.utc !== true || (us >= 1_000_000 && us <= LAST_TIMESTAMP) || moment === ZERO_MOMENT;
}

import { ER } from '../../../../base/error-codes.ts';
import { trimEnd } from '../../../shared/collations/sort-key.ts';
import { toInt } from '../../../shared/datum.ts';
import { notSimulated } from '../../../shared/errors.ts';
import { decimal, formatDecimal, parseDecimal, powerOfTen, rescale } from '../../decimal.ts';
import { memberOf } from '../../schema/catalog-keys.ts';
import {
  integerRange,
  type SqlType,
  TEXT,
  typeText,
  UNSIGNED_BIGINT,
} from '../../schema/catalog-type.ts';
import type { StatementContext } from '../context.ts';
import { bytesNumber, decodeBytes, encodeBytes, readUtf8 } from '../expression/bytes.ts';
import {
  cast,
  expandYear,
  isDated,
  isTemporal,
  type NotNull,
  NUMBER_PREFIX,
  toBytes,
  toDecimal,
  toInteger,
  toReal,
  toText,
} from '../expression/coerce.ts';
import { ZERO_DATETIME } from '../expression/dates/temporal.ts';
import { datumToJson, fromJson } from '../expression/json/json-conversion.ts';
import { parseJson, storedJson } from '../expression/json/json-document.ts';
import { checkNotBinary } from '../expression/json/json-functions.ts';
import { type Value, valueText } from '../expression/value.ts';

/** Why a value cannot be stored exactly. The message is UPDATE's; INSERT has its own. */
export interface ConversionIssue {
  readonly kind: 'too-long' | 'out-of-range' | 'incorrect' | 'cut' | 'no-text';
  readonly code: number;
  readonly message: string;
  /** Only a warning, even in strict mode: trailing digits or spaces were lost. */
  readonly harmless?: true;
  /** UPDATE's error also names the column. */
  readonly named?: true;
}

const MAX_FLOAT = 3.4028234663852886e38;

/** Converts to the nearest value of a type, and appends any loss to `issues`. */
type Fit = (
  value: NotNull,
  from: SqlType,
  type: SqlType,
  ctx: StatementContext,
  issues: ConversionIssue[],
) => Value;

/** Converts a value to a column's type. Source: TiDB `types/datum.go`, `ConvertTo`. */
export const convert: Fit = (value, from, type, ctx, issues) => {
  if (type.json === true) return fitJson(value, from);
  if (from.json === true && type.kind !== 'string') {
    const [scalar, scalarType] = fromJson(value as string);
    const asText = isTemporal(type) && scalarType.kind !== 'string';
    if (asText) return convert(valueText(value, from), TEXT, type, ctx, issues);
    return convert(scalar, scalarType, type, ctx, issues);
  }
  if (type.name === 'BIT') return fitBits(value, from, type, ctx, issues);
  if (type.kind === 'int') return fitInteger(value, from, type, ctx, issues);
  if (type.kind === 'decimal') return fitDecimal(value, from, type, ctx, issues);
  if (type.kind === 'real') return fitReal(value, from, type, ctx, issues);
  if (type.kind !== 'string') return fitDatetime(value, from, type, ctx, issues);
  if (type.members !== undefined) return fitMember(value, from, type, ctx, issues);
  return fitString(value, from, type, issues);
};

function numberIn(text: string, target: string, issues: ConversionIssue[]): string {
  const trimmed = text.trim();
  const prefix = NUMBER_PREFIX.exec(trimmed)?.[0] ?? '';
  if (prefix === '' || prefix.length < trimmed.length) issues.push(incorrect(target, text));
  return prefix === '' ? '0' : prefix;
}

function incorrect(target: string, text: string): ConversionIssue {
  const message = `Truncated incorrect ${target} value: '${text}'`;
  return { kind: 'incorrect', code: ER.TRUNCATED_WRONG_VALUE, message };
}

function overflow(value: string, type: SqlType): ConversionIssue {
  const message = `constant ${value} overflows ${type.name.toLowerCase()}`;
  return { kind: 'out-of-range', code: ER.DATA_OUT_OF_RANGE, message, named: true };
}

/** Whether a value becomes a number by parsing; a hex literal and an ENUM have their own. */
function isParsed(value: NotNull, { digits, members }: SqlType): value is string {
  return typeof value === 'string' && digits !== true && members === undefined;
}

const fitInteger: Fit = (value, from, type, ctx, issues) => {
  if (type.name === 'YEAR' && isDated(from)) {
    return fitYear(Number.parseInt(toText(value, from), 10), value, type, issues);
  }
  const exact = isParsed(value, from)
    ? parseDecimal(numberIn(value, 'DOUBLE', issues))
    : toDecimal(value, from, ctx);
  const whole =
    from.kind === 'real' ? BigInt(toInteger(value, from, ctx)) : rescale(exact, 0).unscaled;
  if (type.name === 'YEAR') return fitYear(Number(whole), value, type, issues);
  const [low, high] = integerRange(type);
  if (whole >= low && whole <= high) return toInt(whole);
  issues.push(overflow(String(whole), type));
  return toInt(whole < low ? low : high);
};

/** A string must be JSON text, even outside strict mode. Throws 3140, 3144, 3157. */
function fitJson(value: NotNull, from: SqlType): string {
  if (from.json === true) return value as string;
  if (from.digits === true) checkNotBinary(from);
  if (from.kind === 'string') return storedJson(parseJson(toText(value, from)));
  if (from.name === 'BIT') return storedJson({ type: 'STRING', text: toText(value, from) });
  return storedJson(datumToJson(value, from));
}

/** The strings that a BIT(1) takes by their meaning, not by their bytes. */
const TRUTHS: ReadonlyMap<string, bigint> = new Map([
  ['0', 0n],
  ['1', 1n],
  ['false', 0n],
  ['true', 1n],
]);

const fitBits: Fit = (value, from, type, ctx, issues) => {
  const lost: ConversionIssue[] = [];
  const number =
    typeof value === 'string'
      ? bitsOfString(value, from, type, lost)
      : from.kind === 'int'
        ? value
        : fitInteger(value, from, UNSIGNED_BIGINT, ctx, lost);
  const bits = BigInt.asUintN(64, BigInt(number as number | bigint));
  const [, largest] = integerRange(type);
  if (bits <= largest) {
    issues.push(...lost);
    return toInt(bits);
  }
  const message = `Data Too Long, field len ${type.length}`;
  issues.push({ kind: 'too-long', code: ER.DATA_TOO_LONG, message, named: true });
  return toInt(largest);
};

/** A string stands for its bytes, unless it spells a bit literal, or a truth value for one bit. */
function bitsOfString(text: string, from: SqlType, type: SqlType, issues: ConversionIssue[]) {
  if (from.bytes !== true) {
    const meant = type.length === 1 ? TRUTHS.get(text.toLowerCase()) : undefined;
    if (meant !== undefined) return meant;
    const [, plain, quoted] = /^(?:0b([01]{0,64})|[bB]'*([01]{0,64})'*)$/.exec(text) ?? [];
    const digits = plain ?? quoted;
    if (digits !== undefined) return BigInt(`0b0${digits}`);
  }
  const bytes = toBytes(text, from);
  if ([...bytes.slice(0, -8)].some((byte) => byte !== '\0')) issues.push(incorrect('BINARY', text));
  return bytesNumber(bytes);
}

/** Two-digit years are expanded, and so is a short string that means 0. */
function fitYear(year: number, given: NotNull, type: SqlType, issues: ConversionIssue[]): number {
  if (year === 0) return typeof given === 'string' && given.length < 4 ? 2000 : 0;
  const full = expandYear(year) as number;
  if (full >= 1901 && full <= 2155) return full;
  issues.push(overflow(String(year), type));
  return full > 2155 ? 2155 : 0;
}

const fitDecimal: Fit = (value, from, type, ctx, issues) => {
  const exact = isParsed(value, from)
    ? parseDecimal(numberIn(value, /\d/.test(value) ? typeText(type) : 'DECIMAL', issues))
    : toDecimal(value, from, ctx);
  const rounded = rescale(exact, type.scale);
  const limit = powerOfTen(type.length) - 1n;
  const { unscaled } = rounded;
  const least = type.unsigned ? 0n : -limit;
  if (unscaled > limit || unscaled < least) {
    const message = `DECIMAL value is out of range in '(${type.length}, ${type.scale})'`;
    issues.push({ kind: 'out-of-range', code: ER.DATA_OUT_OF_RANGE, message, named: true });
    return decimal(unscaled < 0n ? least : limit, type.scale);
  }
  if (exact.scale > type.scale && rescale(rounded, exact.scale).unscaled !== exact.unscaled) {
    issues.unshift({ ...incorrect('DECIMAL', formatDecimal(exact)), harmless: true });
  }
  return rounded;
};

const fitReal: Fit = (value, from, type, ctx, issues) => {
  const text = isParsed(value, from) ? value : undefined;
  const given =
    text === undefined ? toReal(value, from, ctx) : Number(numberIn(text, 'DOUBLE', issues));
  if (!Number.isFinite(given)) issues.push(incorrect('DOUBLE', text ?? String(given)));
  const rounded = type.scale < 0 ? given : roundTo(given, type.scale);
  const largest = largestReal(type);
  const least = type.unsigned ? 0 : -largest;
  const kept = Math.min(largest, Math.max(least, rounded));
  if (kept !== rounded && Number.isFinite(given)) issues.push(overflow(String(given), type));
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

/** CHAR drops trailing spaces, also after a truncation; VARCHAR may drop those that do not fit. */
function fitString(
  value: NotNull,
  from: SqlType,
  type: SqlType,
  issues: ConversionIssue[],
): string {
  const given = from.name === 'BIT' ? String(value) : valueText(value, from);
  if (type.bytes === true)
    return fitBytes(from.bytes === true ? given : encodeBytes(given), type, issues);
  const { text, whole } = from.bytes === true ? readUtf8(given) : { text: given, whole: true };
  if (!whole) {
    const wrong = given.charCodeAt(encodeBytes(text).length);
    const message = `Incorrect string value '\\x${wrong.toString(16).toUpperCase()}'`;
    issues.push({
      kind: 'no-text',
      code: ER.TRUNCATED_WRONG_VALUE_FOR_FIELD,
      message,
      named: true,
    });
  }
  const kept = type.name === 'CHAR' ? trimEnd(text) : text;
  const { length } = type;
  if (type.name.endsWith('TEXT')) return fitLongText(kept, length, issues);
  if (kept.length <= length) return kept;
  const characters = [...kept];
  if (characters.length <= length) return kept;
  const rest = characters.slice(length).join('');
  if (/[^ \t\n\r]/.test(rest)) issues.push(tooLong(length, characters.length));
  else if (type.name === 'VARCHAR') {
    const message = `Data truncated, field len ${length}, data len ${characters.length}`;
    issues.push({ kind: 'cut', code: ER.WARN_DATA_TRUNCATED, message, harmless: true });
  }
  const cut = characters.slice(0, length).join('');
  return type.name === 'CHAR' ? trimEnd(cut) : cut;
}

/** TEXT lengths are in bytes. Truncation never splits a character. */
function fitLongText(text: string, length: number, issues: ConversionIssue[]): string {
  if (text.length * 3 <= length) return text;
  const bytes = encodeBytes(text);
  if (bytes.length <= length) return text;
  issues.push(tooLong(length, bytes.length));
  let end = length;
  while ((bytes.charCodeAt(end) & 0xc0) === 0x80) end--;
  return decodeBytes(bytes.slice(0, end)) as string;
}

/** Finds an ENUM member by name, or else by index. Invalid values become ''. */
const fitMember: Fit = (value, from, type, ctx, issues) => {
  const { members = [] } = type;
  const text = trimEnd(valueText(value, from));
  const named = from.kind === 'string' ? memberOf(type, text) : undefined;
  if (named !== undefined) return named;
  const member = /^\d+$/.test(text) ? members[Number(text) - 1] : undefined;
  if (member !== undefined) return member;
  issues.push({
    kind: 'cut',
    code: ER.WARN_DATA_TRUNCATED,
    message: 'Data truncated',
    named: true,
  });
  return ctx.strict ? '' : noMember(type);
};

/** The error value of an ENUM. */
export function noMember({ members }: SqlType): string {
  if (members?.includes('') !== true) return '';
  throw notSimulated("the error value of an ENUM that has '' as a member");
}

function fitBytes(bytes: string, type: SqlType, issues: ConversionIssue[]): string {
  const { length, name } = type;
  if (bytes.length > length) issues.push(tooLong(length, bytes.length));
  const kept = bytes.slice(0, length);
  return name === 'BINARY' ? kept.padEnd(length, '\0') : kept;
}

function tooLong(length: number, given: number): ConversionIssue {
  const message = `Data Too Long, field len ${length}, data len ${given}`;
  return { kind: 'too-long', code: ER.DATA_TOO_LONG, message, named: true };
}

const fitDatetime: Fit = (value, from, type, ctx, issues) => {
  const { strict } = ctx;
  ctx.strict = false;
  const warned = ctx.warnings.length;
  const datetime = cast(value, from, type, ctx);
  const isZero = datetime === ZERO_DATETIME && type.kind !== 'time';
  const lossy =
    type.kind === 'time'
      ? ctx.warnings.length > warned
      : isZero && ctx.session.settings.modes.noZeroDate;
  ctx.strict = strict;
  if (datetime !== null && !lossy && isWithin(datetime, type)) return datetime;
  ctx.warnings.length = warned;
  const message = `Incorrect ${type.name.toLowerCase()} value: '${valueText(value, from)}'`;
  issues.push({ kind: 'incorrect', code: ER.TRUNCATED_WRONG_VALUE, message });
  if (type.kind !== 'time') return ZERO_DATETIME;
  return datetime ?? 0;
};

/** The largest TIMESTAMP, µs; the smallest is 1 s. */
const LAST_TIMESTAMP = 2_147_483_647_999_999;

/** TIMESTAMP goes from 1970 to 2038. */
function isWithin(datetime: Value, type: SqlType): boolean {
  const us = Number(datetime);
  return (
    type.utc !== true || (us >= 1_000_000 && us <= LAST_TIMESTAMP) || datetime === ZERO_DATETIME
  );
}

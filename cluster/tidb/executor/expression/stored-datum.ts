import { type Datum, type Parameter, toInt } from '../../../shared/datum.ts';
import type { Stored } from '../../../shared/key.ts';
import { decimal, formatDecimal, parseDecimal, rescale } from '../../decimal.ts';
import { memberOf } from '../../schema/catalog-keys.ts';
import { integerRange, type SqlType } from '../../schema/catalog-type.ts';
import { bytesNumber, decodeBytes, encodeBytes, fromHex } from './bytes.ts';
import { parseDatetime, parseTime } from './dates/parse-datetime.ts';
import { midnightOf, roundTime, yearOfDigits, ZERO_DATETIME } from './dates/temporal.ts';
import { formatReal, toStored } from './value.ts';

const NUMBER = /^\s*[-+]?(?:\d+\.?\d*|\.\d+)(?:e[-+]?\d+)?\s*$/i;

/**
 * Converts a value in a definition, such as a DEFAULT or a SPLIT TABLE boundary, to the stored form
 * of a column type; undefined if it does not fit.
 */
export function storedDatum(given: Parameter, type: SqlType): Stored | undefined {
  if (given === null) return null;
  const datum = typeof given === 'object' && 'hex' in given ? ofBytes(given.hex, type) : given;
  if (datum === undefined || datum === null) return undefined;
  switch (type.kind) {
    case 'int':
      if (type.name === 'BIT' && typeof datum === 'string') {
        return storedInteger(toInt(bytesNumber(encodeBytes(datum))), type);
      }
      return storedInteger(datum, type);
    case 'decimal':
      return storedDecimal(datum, type);
    case 'real':
      return typeof datum === 'object' && datum.kind === 'real' ? datum.value : realOf(datum);
    case 'datetime':
    case 'date':
      return storedDatetime(textOf(datum), type);
    case 'time': {
      const { us, whole } = parseTime(textOf(datum));
      return whole && us !== undefined ? roundTime(us, type.scale) : undefined;
    }
    case 'string': {
      const text = textOf(datum);
      if (type.members !== undefined) return memberOf(type, text);
      if (type.bytes === true) return storedBytes(datum === given ? encodeBytes(text) : text, type);
      return [...text].length <= type.length ? text : undefined;
    }
    default:
      return undefined;
  }
}

/** The value of a hex literal for a column: bytes, characters or a number. */
function ofBytes(hex: string, { kind, bytes }: SqlType): Datum | undefined {
  const text = fromHex(hex);
  if (kind !== 'string') return toInt(bytesNumber(text));
  return bytes === true ? text : decodeBytes(text);
}

/** BINARY is padded to its full length. */
function storedBytes(bytes: string, { name, length }: SqlType): string | undefined {
  if (bytes.length > length) return undefined;
  return name === 'BINARY' ? bytes.padEnd(length, '\0') : bytes;
}

function storedDatetime(text: string, { kind, scale }: SqlType): Stored | undefined {
  if (/^0+(?:\D0+)*$/.test(text)) return ZERO_DATETIME;
  const datetime = parseDatetime(text);
  if (datetime === undefined) return undefined;
  return kind === 'date' ? midnightOf(datetime) : roundTime(datetime, scale);
}

function storedInteger(datum: Datum, type: SqlType): Stored | undefined {
  const exact = decimalOf(datum);
  if (exact === undefined) return undefined;
  const given = rescale(exact, 0).unscaled;
  // Two-digit years are expanded.
  const isShort = type.name === 'YEAR' && given > 0n && given < 100n;
  const whole = isShort ? BigInt(yearOfDigits(Number(given))) : given;
  const [low, high] = integerRange(type);
  return whole < low || whole > high ? undefined : toStored(toInt(whole), type);
}

function storedDecimal(datum: Datum, type: SqlType): Stored | undefined {
  const exact = decimalOf(datum);
  if (exact === undefined) return undefined;
  const fitted = rescale(exact, type.scale);
  const limit = 10n ** BigInt(type.length);
  const fits = fitted.unscaled < limit && fitted.unscaled > -limit;
  return fits ? toStored(fitted, type) : undefined;
}

function decimalOf(datum: Datum) {
  if (typeof datum === 'number' || typeof datum === 'bigint') return decimal(BigInt(datum), 0);
  if (datum === null || typeof datum === 'string') {
    return datum !== null && NUMBER.test(datum) ? parseDecimal(datum) : undefined;
  }
  return datum.kind === 'decimal' ? datum : parseDecimal(String(datum.value));
}

function realOf(datum: Datum): number | undefined {
  const number = Number(textOf(datum));
  return Number.isFinite(number) ? number : undefined;
}

/** A value as it was written. */
export function textOf(datum: Parameter): string {
  if (datum === null) return '';
  if (typeof datum !== 'object') return String(datum);
  if ('hex' in datum) return String(bytesNumber(fromHex(datum.hex)));
  if (datum.kind === 'real') return formatReal(datum.value);
  return formatDecimal(datum);
}

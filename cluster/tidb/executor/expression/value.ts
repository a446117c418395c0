/**
 * Values in expressions. A value carries no type; its static `SqlType` says whether a `number` is
 * an integer, a double or microseconds. Integers are canonical as in `datum.ts`: a `bigint` only
 * above 2^53.
 */

import type { Column } from '../../../shared/columns/column.ts';
import { type Datum, type Decimal, MAX_SIGNED, toInt } from '../../../shared/datum.ts';
import type { Stored } from '../../../shared/key.ts';
import { decimal, formatDecimal, parseDecimal, rescale } from '../../decimal.ts';
import { isWrapped, type SqlType, storageKind } from '../../schema/catalog-type.ts';
import { bitBytes } from './bytes.ts';
import { formatDate, formatDatetime, formatTimeOfDay } from './dates/temporal.ts';
import { jsonText } from './json/json-document.ts';

export type Value = number | bigint | string | Decimal | null;

export function readValue(column: Column, row: number, type: SqlType): Value {
  return fromStored(column.get(row), type);
}

export function fromStored(stored: Stored, type: SqlType): Value {
  if (stored === null) return null;
  if (type.kind === 'decimal') {
    return typeof stored === 'string' ? parseDecimal(stored) : decimal(BigInt(stored), type.scale);
  }
  if (typeof stored === 'string' || stored >= 0 || !isWrapped(type)) return stored;
  return toInt(BigInt.asUintN(64, BigInt(stored)));
}

export function toStored(value: Value, type: SqlType): Stored {
  if (value === null) return null;
  if (typeof value === 'object') {
    const scaled = type.ownDigits === true ? value : rescale(value, type.scale);
    return storageKind(type) === 'int' ? toInt(scaled.unscaled) : formatDecimal(scaled);
  }
  if (typeof value === 'bigint' && value > MAX_SIGNED) {
    return toInt(BigInt.asIntN(64, value));
  }
  return value;
}

/** Converts a value for sending to the client. */
export function toDatum(value: Value, type: SqlType): Datum {
  if (value === null || typeof value === 'object') return value;
  if (typeof value === 'string') return valueText(value, type);
  if (type.kind !== 'real') return formatCoded(value, type) ?? value;
  const real = { kind: 'real', value: realOf(value, type) } as const;
  return type.fixed === true ? { ...real, digits: type.scale } : real;
}

/** Formats a time or a BIT, which are held as integers; undefined for any other type. */
function formatCoded(value: number | bigint, type: SqlType): string | undefined {
  const { kind, scale } = type;
  if (kind === 'int') return type.name === 'BIT' ? bitBytes(value, type.length) : undefined;
  if (kind === 'date') return formatDate(value);
  if (kind === 'time') return formatTimeOfDay(value, scale);
  return kind === 'datetime' ? formatDatetime(value, scale) : undefined;
}

/** Formats a DOUBLE or FLOAT of any magnitude without an exponent. */
export function castReal(value: number, type: SqlType): string {
  return plainReal(realOf(value, type));
}

export function valueText(value: Exclude<Value, null>, type: SqlType): string {
  if (typeof value === 'string') return type.json === true ? jsonText(value) : value;
  if (typeof value === 'object') {
    return formatDecimal(type.ownDigits === true ? value : rescale(value, type.scale));
  }
  if (type.kind === 'real') return formatReal(realOf(value, type));
  if (type.name === 'YEAR') return String(value).padStart(4, '0');
  return formatCoded(value, type) ?? String(value);
}

/** For a FLOAT, the shortest decimal that round-trips to it. */
function realOf(value: number | bigint, { name }: SqlType): number {
  if (name !== 'FLOAT') return Number(value);
  const real = Math.fround(Number(value));
  if (!Number.isFinite(real)) return Number(value);
  for (let digits = 1; digits <= 9; digits++) {
    const short = Number(real.toPrecision(digits));
    if (Math.fround(short) === real) return short;
  }
  return real;
}

/** A double as TiDB prints it: exponents from 1e15 on. */
export function formatReal(value: number): string {
  const size = Math.abs(value);
  if (size === 0 || (size >= 1e-15 && size < 1e15)) return plainReal(value);
  return value.toExponential().replace('e+', 'e');
}

/** A number without an exponent: JavaScript writes one below 1e-6 and from 1e21 on. */
function plainReal(value: number): string {
  const text = String(value);
  return text.includes('e') ? formatDecimal(parseDecimal(text)) : text;
}

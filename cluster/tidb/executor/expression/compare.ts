import { daysOf } from '../../../shared/calendar.ts';
import { sortKey } from '../../../shared/collations/sort-key.ts';
import type { Decimal } from '../../../shared/datum.ts';
import { compareDecimals } from '../../decimal.ts';
import type { SqlType, TypeKind } from '../../schema/catalog-type.ts';
import type { Compiled, StatementContext } from '../context.ts';
import { type NotNull, toDatetime, toDecimal, toReal, toText, toTime } from './coerce.ts';
import { DAY_US, datetimeUs, ZERO_DATETIME } from './dates/temporal.ts';
import { readJson } from './json/json-document.ts';
import { compareJson } from './json/json-order.ts';
import type { Value } from './value.ts';

/** Negative, zero or positive. */
export type Compare = (a: NotNull, b: NotNull) => number;

/** Compares strings in a collation; the default is binary order with PAD SPACE. */
export function compareStrings(a: string, b: string, collation?: string): number {
  if (a === b) return 0;
  return comparePlain(sortKey(a, collation), sortKey(b, collation));
}

export function comparePlain(a: NotNull, b: NotNull): number {
  return a < b ? -1 : a > b ? 1 : 0;
}

export function orderOf(type: Pick<SqlType, 'kind' | 'collation' | 'json' | 'bytes'>): Compare {
  const { kind, collation, json } = type;
  if (json === true) return (a, b) => compareJson(readJson(a as string), readJson(b as string));
  if (type.bytes === true) return comparePlain;
  if (kind === 'string') return (a, b) => compareStrings(a as string, b as string, collation);
  if (kind === 'decimal') return (a, b) => compareDecimals(a as Decimal, b as Decimal);
  return comparePlain;
}

/** Like `orderOf`, with NULL first. */
export function orderWithNull(type: SqlType): (a: Value, b: Value) => number {
  const order = orderOf(type);
  return (a, b) => {
    if (a === null || b === null) return a === b ? 0 : a === null ? -1 : 1;
    return order(a, b);
  };
}

/** Lexicographic order of value tuples. */
export function tupleOrder(keys: readonly Compiled[], descending: readonly boolean[] = []) {
  const orders = keys.map(({ type }) => orderWithNull(type));
  return (a: readonly Value[], b: readonly Value[]): number => {
    for (let i = 0; i < orders.length; i++) {
      const sign = orders[i]?.(a[i] as Value, b[i] as Value) ?? 0;
      if (sign !== 0) return descending[i] === true ? -sign : sign;
    }
    return 0;
  };
}

/** Converts a value to its comparison type; null if it cannot be converted. */
export type Convert = (value: NotNull, ctx: StatementContext) => Value;

/** A YEAR compares as the last microsecond before its first day. */
function beginOf(year: number): Value {
  return year === 0 ? ZERO_DATETIME : datetimeUs(daysOf(year, 1, 1) - 1, DAY_US - 1);
}

/** The conversion from `from` to `kind`; undefined if none is needed. */
export function converterTo(from: SqlType, kind: TypeKind): Convert | undefined {
  if (from.kind === kind || from.kind === 'null') return undefined;
  const isDay = kind === 'datetime' || kind === 'date';
  if (isDay && from.name === 'YEAR') return (year) => beginOf(Number(year));
  if (isDay) return (value, ctx) => toDatetime(value, from, ctx);
  if (kind === 'decimal') return (value, ctx) => toDecimal(value, from, ctx);
  if (kind === 'real') return (value, ctx) => toReal(value, from, ctx);
  if (kind === 'time') return (value, ctx) => toTime(value, from, ctx);
  return (value) => toText(value, from);
}

import { daysOf } from '../../../shared/calendar.ts';
import { sortKey } from '../../../shared/collations/sort-key.ts';
import type { Decimal } from '../../../shared/datum.ts';
import type { SqlType, TypeKind } from '../../schema/catalog-type.ts';
import type { Compiled, StatementContext } from '../context.ts';
import { type NotNull, toDatetime, toDecimal, toReal, toText, toTime } from './coerce.ts';
import { DAY_US, momentUs, ZERO_MOMENT } from './dates/temporal.ts';
import { compareDecimals } from './decimal.ts';
import type { Value } from './value.ts';

/** Negative, zero or positive. */
export type Compare = (a: NotNull, b: NotNull) => number;

/** Order of texts in a collation; undefined: by their codes, under PAD SPACE. */
export function compareText(a: string, b: string, collation?: string): number {
  if (a === b) return 0;
  return comparePlain(sortKey(a, collation), sortKey(b, collation));
}

export function comparePlain(a: NotNull, b: NotNull): number {
  return a < b ? -1 : a > b ? 1 : 0;
}

export function orderOf({ kind, collation }: Pick<SqlType, 'kind' | 'collation'>): Compare {
  if (kind === 'string') return (a, b) => compareText(a as string, b as string, collation);
  if (kind === 'decimal') return (a, b) => compareDecimals(a as Decimal, b as Decimal);
  return comparePlain;
}

/** The same for values that may be NULL, which comes first. */
export function orderWithNull(type: SqlType): (a: Value, b: Value) => number {
  const order = orderOf(type);
  return (a, b) => {
    if (a === null || b === null) return a === b ? 0 : a === null ? -1 : 1;
    return order(a, b);
  };
}

/** The order of lists of values: by the first that differ. */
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

/** Brings a value to the kind it is compared in; null where it cannot be. */
export type Bring = (value: NotNull, ctx: StatementContext) => Value;

/** A YEAR compares as the last moment before its first day. */
function beginOf(year: number): Value {
  return year === 0 ? ZERO_MOMENT : momentUs(daysOf(year, 1, 1) - 1, DAY_US - 1);
}

/** Brings values of `from` to `kind`; undefined when they are there already. */
export function bringTo(from: SqlType, kind: TypeKind): Bring | undefined {
  if (from.kind === kind || from.kind === 'null') return undefined;
  const isDay = kind === 'datetime' || kind === 'date';
  if (isDay && from.name === 'YEAR') return (year) => beginOf(Number(year));
  if (isDay) return (value, ctx) => toDatetime(value, from, ctx);
  if (kind === 'decimal') return (value, ctx) => toDecimal(value, from, ctx);
  if (kind === 'real') return (value, ctx) => toReal(value, from, ctx);
  if (kind === 'time') return (value, ctx) => toTime(value, from, ctx);
  return (value) => toText(value, from);
}

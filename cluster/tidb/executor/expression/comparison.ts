/** Comparison operators and BETWEEN, with the implicit conversions of their operands. */

import { compareDecimals } from '../../decimal.ts';
import { BIGINT, DOUBLE, LONGTEXT, type SqlType, TIME } from '../../schema/catalog-type.ts';
import type { ComparisonOperator } from '../../sql/ast/ast.ts';
import type { Compiled, StatementContext } from '../context.ts';
import {
  comparisonType,
  expandYear,
  type NotNull,
  toBytes,
  toDecimal,
  toReal,
  toText,
  toTime,
  warnTruncated,
} from './coerce.ts';
import { comparisonCollation, inOneCollation } from './collation.ts';
import { comparePlain, compareStrings, converterTo, orderOf } from './compare.ts';
import { datetimeDigits, parseDatetime } from './dates/parse-datetime.ts';
import { computed, ofOne } from './expression-constant.ts';
import { toJson } from './json/json-conversion.ts';
import { compareJson } from './json/json-order.ts';
import { conjunction } from './logic.ts';
import { oncePerString } from './once-per-string.ts';
import type { Value } from './value.ts';

/** Compares two values of the operands' types; null if either is NULL or cannot be compared. */
export type CompareValues = (a: Value, b: Value, ctx: StatementContext) => number | null;

/**
 * A comparator for values of two types. Throws 1267 for incompatible collations.
 *
 * @param operation its name in that error
 * @param exactly a number and a string are equal only if all their digits are
 */
export function comparer(
  left: SqlType,
  right: SqlType,
  operation: string,
  exactly = false,
): CompareValues {
  const { kind, json } = comparisonType(left, right);
  if (json === true) {
    return (a, b) =>
      a === null || b === null ? null : compareJson(toJson(a, left), toJson(b, right));
  }
  if (exactly && kind === 'real' && left.kind !== 'real' && right.kind !== 'real') {
    return compareDigits(left, right, operation);
  }
  const collation = kind === 'string' ? comparisonCollation([left, right], operation) : undefined;
  if (collation === 'binary' && (left.bytes === true || right.bytes === true)) {
    return (a, b) =>
      a === null || b === null ? null : comparePlain(toBytes(a, left), toBytes(b, right));
  }
  const order = orderOf({ kind, collation });
  const convertLeft = converterTo(left, kind);
  const convertRight = converterTo(right, kind);
  if (convertLeft === undefined && convertRight === undefined) {
    return (a, b) => (a === null || b === null ? null : order(a, b));
  }
  return (a, b, ctx) => {
    if (a === null || b === null) return null;
    const x = convertLeft === undefined ? a : convertLeft(a, ctx);
    const y = convertRight === undefined ? b : convertRight(b, ctx);
    return x === null || y === null ? null : order(x, y);
  };
}

/** Compares a number and a string as doubles, then exactly if the doubles are equal. */
function compareDigits(left: SqlType, right: SqlType, operation: string): CompareValues {
  const asReal = comparer(left, right, operation);
  const whole = left.kind === 'int' || right.kind === 'int';
  return (a, b, ctx) => {
    const sign = asReal(a, b, ctx);
    if (sign !== 0 || a === null || b === null) return sign;
    if (whole && (Number.isSafeInteger(a) || Number.isSafeInteger(b))) return 0;
    return compareDecimals(toDecimal(a, left, ctx), toDecimal(b, right, ctx));
  };
}

export function satisfies(operator: ComparisonOperator, sign: number): boolean {
  if (operator === '=' || operator === '<=>') return sign === 0;
  if (operator === '!=') return sign !== 0;
  if (operator === '<') return sign < 0;
  if (operator === '<=') return sign <= 0;
  return operator === '>' ? sign > 0 : sign >= 0;
}

export function comparerOf(left: Compiled, right: Compiled, operation: string): CompareValues {
  if (left.type.json || right.type.json) return comparer(left.type, right.type, operation);
  if (comparesAsStrings(left, right) || comparesAsStrings(right, left)) {
    return (a, b) =>
      a === null || b === null ? null : compareStrings(toText(a, left.type), toText(b, right.type));
  }
  const compare = comparer(left.type, right.type, operation, left.constant !== right.constant);
  if (isDatetimeWithNumber(left, right) || isDatetimeWithNumber(right, left)) {
    // Later versions convert the number to a DATETIME if it is a valid one.
    const datetime = (value: NotNull, { type }: Compiled) =>
      type.kind === 'datetime' ? value : parseDatetime(datetimeDigits(toText(value, type)));
    return (a, b, ctx) => {
      if (a === null || b === null) return null;
      if (!ctx.session.profile.sql.numbersAreMoments) return compare(a, b, ctx);
      const [x, y] = [datetime(a, left), datetime(b, right)];
      return x === undefined || y === undefined ? compare(a, b, ctx) : comparePlain(x, y);
    };
  }
  if (isIntegerWithString(left, right) || isIntegerWithString(right, left)) {
    return (a, b, ctx) => {
      // TiDB converts the string to an integer; it warns about '' only outside strict DML.
      if ((a === '' || b === '') && !ctx.strict) warnTruncated(ctx, 'DOUBLE', '');
      return compare(a, b, ctx);
    };
  }
  const years = [left, right].map(({ type, constant }) => type.name === 'YEAR' && !constant);
  const [isYear, isRightYear] = years;
  if (isYear === isRightYear || !(left.constant || right.constant)) return compare;
  return isYear
    ? (a, b, ctx) => compare(a, b === null ? null : expandYear(b), ctx)
    : (a, b, ctx) => compare(a === null ? null : expandYear(a), b, ctx);
}

/** `day > 20240229`, where `day` is a column. */
function isDatetimeWithNumber(datetime: Compiled, { type, constant }: Compiled): boolean {
  const isNumber = type.kind === 'int' || type.kind === 'decimal' || type.kind === 'real';
  return datetime.type.kind === 'datetime' && !datetime.constant && isNumber && constant;
}

function isIntegerWithString(whole: Compiled, text: Compiled): boolean {
  const { type, constant } = whole;
  const isWhole = type.kind === 'int' && type.name !== 'YEAR' && !constant;
  return isWhole && text.type.kind === 'string' && text.constant;
}

/** A TIME and a string are compared as strings, except a TIME column with a constant. */
function comparesAsStrings(time: Compiled, text: Compiled): boolean {
  if (time.type.kind !== 'time' || text.type.kind !== 'string') return false;
  return time.column === undefined || !text.constant;
}

export function comparison(
  operator: ComparisonOperator,
  left: Compiled,
  right: Compiled,
): Compiled {
  const compare = comparerOf(left, right, operator);
  const a = left.evaluate;
  const b = right.evaluate;
  if (operator === '<=>') {
    return computed(BIGINT, [left, right], (ctx, chunk, row) => {
      const x = a(ctx, chunk, row);
      const y = b(ctx, chunk, row);
      if (x === null || y === null) return x === y ? 1 : 0;
      return compare(x, y, ctx) === 0 ? 1 : 0;
    });
  }
  const evaluate = oncePerString(left, right, (ctx, chunk, row) => {
    const sign = compare(a(ctx, chunk, row), b(ctx, chunk, row), ctx);
    return sign === null ? null : satisfies(operator, sign) ? 1 : 0;
  });
  return computed(BIGINT, [left, right], evaluate);
}

/**
 * Converts expressions to one comparison type: strings with numbers to doubles, strings with a TIME
 * to times, and JSON with strings to strings. Source: TiDB `ResolveType4Between`.
 */
export function withComparisonType(parts: readonly Compiled[]): readonly Compiled[] {
  const numbers = parts.filter(({ type }) => /^(?:int|decimal|real)$/.test(type.kind));
  const known = parts.filter(({ type }) => type.kind !== 'null' && type.digits !== true);
  const isTime = numbers.length === 0 && parts[0]?.type.kind === 'time';
  if (!isTime && (numbers.length === 0 || numbers.length === known.length)) {
    return parts.map(jsonAsText);
  }
  const read = isTime ? toTime : toReal;
  const type = isTime ? TIME : DOUBLE;
  return parts.map((part) => ofOne(type, part, (value, ctx) => read(value, part.type, ctx)));
}

/** Converts JSON to its text; leaves any other type as it is. */
export function jsonAsText(part: Compiled): Compiled {
  const { type } = part;
  return type.json === true ? ofOne(LONGTEXT, part, (value) => toText(value, type)) : part;
}

export function between(operand: Compiled, low: Compiled, high: Compiled): Compiled {
  const given = [operand, low, high];
  const isJson =
    given.some(({ type }) => type.json) && given.every(({ type }) => type.kind === 'string');
  const parts = isJson ? given : inOneCollation(withComparisonType(given), 'BETWEEN');
  const [value, min, max] = parts as [Compiled, Compiled, Compiled];
  return conjunction(comparison('>=', value, min), comparison('<=', value, max));
}

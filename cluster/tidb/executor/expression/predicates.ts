import { countBefore } from '../../../shared/binary-search.ts';
import { cached } from '../../../shared/cached.ts';
import { folds, weightsOf } from '../../../shared/collations/sort-key.ts';
import { SqlError } from '../../../shared/errors.ts';
import { BIGINT, Coercibility, DOUBLE, type SqlType, TIME } from '../../schema/catalog-type.ts';
import type { ComparisonOperator, Is } from '../../sql/ast/ast.ts';
import {
  type Compiled,
  constantValue,
  type Evaluate,
  type StatementContext,
  type SubqueryResult,
} from '../context.ts';
import {
  comparisonType,
  expandYear,
  type NotNull,
  toBytes,
  toDecimal,
  toReal,
  toText,
  toTime,
  truth,
  warnTruncated,
} from './coerce.ts';
import { comparisonCollation, inOneCollation } from './collation.ts';
import { comparePlain, compareStrings, converterTo, orderOf } from './compare.ts';
import { datetimeDigits, parseDatetime } from './dates/parse-moment.ts';
import { compareDecimals } from './decimal.ts';
import { computed, constant, ofOne, ofTwo } from './expression-constant.ts';
import type { Value } from './value.ts';

/** Three-valued AND or OR: the decisive value wins even over NULL, and short-circuits. */
function decidedBy(decisive: boolean): (left: Compiled, right: Compiled) => Compiled {
  const decided = decisive ? 1 : 0;
  return (left, right) =>
    computed(BIGINT, [left, right], (ctx, chunk, row) => {
      const a = truth(left.evaluate(ctx, chunk, row), left.type, ctx);
      if (a === decisive) return decided;
      const b = truth(right.evaluate(ctx, chunk, row), right.type, ctx);
      if (b === decisive) return decided;
      return a === null || b === null ? null : 1 - decided;
    });
}

/** AND. */
export const conjunction = decidedBy(false);
/** OR. */
export const disjunction = decidedBy(true);

/** XOR: NULL if either side is. */
export function exclusive(left: Compiled, right: Compiled): Compiled {
  return computed(BIGINT, [left, right], (ctx, chunk, row) => {
    const a = truth(left.evaluate(ctx, chunk, row), left.type, ctx);
    const b = truth(right.evaluate(ctx, chunk, row), right.type, ctx);
    if (a === null || b === null) return null;
    return a === b ? 0 : 1;
  });
}

export function negation(operand: Compiled): Compiled {
  return ofOne(BIGINT, operand, (value, ctx) => (truth(value, operand.type, ctx) ? 0 : 1));
}

/** Compares two values of the operands' types; null if either is NULL or cannot be compared. */
type CompareValues = (a: Value, b: Value, ctx: StatementContext) => number | null;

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
  const { kind } = comparisonType(left, right);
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

function satisfies(operator: ComparisonOperator, sign: number): boolean {
  if (operator === '=' || operator === '<=>') return sign === 0;
  if (operator === '!=') return sign !== 0;
  if (operator === '<') return sign < 0;
  if (operator === '<=') return sign <= 0;
  return operator === '>' ? sign > 0 : sign >= 0;
}

function comparerOf(left: Compiled, right: Compiled, operation: string): CompareValues {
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
  return computed(BIGINT, [left, right], (ctx, chunk, row) => {
    const sign = compare(a(ctx, chunk, row), b(ctx, chunk, row), ctx);
    return sign === null ? null : satisfies(operator, sign) ? 1 : 0;
  });
}

/** `operand IN (list)`: NULL if nothing matched and some comparison was NULL. */
export function inList(operand: Compiled, list: readonly Compiled[]): Compiled {
  const operation = list.length === 1 ? 'IN' : 'in';
  const all = [operand, ...list];
  const isText = operand.type.kind === 'string';
  const parts = isText ? inOneCollation(all, operation) : all;
  const [one, ...others] = parts as [Compiled, ...Compiled[]];
  const comparers = others.map((item) => comparerOf(one, item, operation));
  return computed(BIGINT, all, (ctx, chunk, row) => {
    const value = one.evaluate(ctx, chunk, row);
    if (value === null) return null;
    let unknown = false;
    for (let i = 0; i < list.length; i++) {
      const item = (others[i] as Compiled).evaluate(ctx, chunk, row);
      const sign = (comparers[i] as CompareValues)(value, item, ctx);
      if (sign === 0) return 1;
      if (sign === null) unknown = true;
    }
    return unknown ? null : 0;
  });
}

/**
 * Converts expressions to one comparison type: strings with numbers to doubles, strings with a TIME
 * to times. Source: TiDB `ResolveType4Between`.
 */
export function withComparisonType(parts: readonly Compiled[]): readonly Compiled[] {
  const numbers = parts.filter(({ type }) => /^(?:int|decimal|real)$/.test(type.kind));
  const known = parts.filter(({ type }) => type.kind !== 'null' && type.digits !== true);
  const isTime = numbers.length === 0 && parts[0]?.type.kind === 'time';
  if (!isTime && (numbers.length === 0 || numbers.length === known.length)) return parts;
  const read = isTime ? toTime : toReal;
  const type = isTime ? TIME : DOUBLE;
  return parts.map((part) => ofOne(type, part, (value, ctx) => read(value, part.type, ctx)));
}

export function between(operand: Compiled, low: Compiled, high: Compiled): Compiled {
  const parts = inOneCollation(withComparisonType([operand, low, high]), 'BETWEEN');
  const [value, min, max] = parts as [Compiled, Compiled, Compiled];
  return conjunction(comparison('>=', value, min), comparison('<=', value, max));
}

export function isTest(operand: Compiled, wanted: Is['truth'], negated: boolean): Compiled {
  const test = computed(BIGINT, [operand], (ctx, chunk, row) => {
    const value = operand.evaluate(ctx, chunk, row);
    const holds =
      wanted === 'NULL' ? value === null : truth(value, operand.type, ctx) === (wanted === 'TRUE');
    return holds === negated ? 0 : 1;
  });
  const { column } = operand;
  return wanted === 'NULL' && negated && column !== undefined ? { ...test, notNull: column } : test;
}

/** `operand LIKE pattern ESCAPE …`. Trailing spaces are significant. */
export function like(operand: Compiled, pattern: Compiled, escapeWith: string): Compiled {
  const collation = comparisonCollation([operand.type, pattern.type], 'like');
  let lastText: string | undefined;
  let last: LikePattern = /^/;
  return ofTwo(BIGINT, operand, pattern, (value, wanted) => {
    const source = toText(wanted, pattern.type);
    if (source !== lastText) {
      const parts = patternParts(source, escapeWith);
      last = folds(collation) ? weightPattern(parts, collation) : likeToRegExp(parts);
      lastText = source;
    }
    return last.test(toText(value, operand.type)) ? 1 : 0;
  });
}

/** Shorter lists are searched linearly. */
const MIN_SORTED_LIST = 16;

type Tuple = readonly Value[];

/**
 * `x IN (…)` over many constants: sorts them once per statement and uses binary search. Falls back
 * to `slow` for a NULL operand, and for a miss when the list contains NULL.
 *
 * @param list literals and parameters, which are constant during the statement
 */
export function inSortedList(
  slow: Compiled,
  operands: readonly Compiled[],
  list: readonly (readonly Compiled[])[],
): Compiled {
  if (list.length < MIN_SORTED_LIST || !list.every((item) => haveSameTypes(operands, item)))
    return slow;
  const comparers = operands.map(({ type }) => comparer(type, type, 'in'));
  const compare = (a: Tuple, b: Tuple, ctx: StatementContext): number => {
    for (let i = 0; i < comparers.length; i++) {
      const sign = comparers[i]?.(a[i] as Value, b[i] as Value, ctx) ?? 0;
      if (sign !== 0) return sign;
    }
    return 0;
  };
  const known = new WeakMap<StatementContext, Tuple[]>();
  const membersOf = (ctx: StatementContext): Tuple[] => {
    const all = list.map((item) => item.map((each) => constantValue(each, ctx)));
    return all.filter((tuple) => !tuple.includes(null)).sort((a, b) => compare(a, b, ctx));
  };
  const evaluate: Evaluate = (ctx, chunk, row) => {
    const tuple = operands.map((operand) => operand.evaluate(ctx, chunk, row));
    if (tuple.includes(null)) return slow.evaluate(ctx, chunk, row);
    const sorted = cached(known, ctx, () => membersOf(ctx));
    const next = sorted[countBefore(sorted, (member) => compare(member, tuple, ctx) < 0)];
    if (next !== undefined && compare(next, tuple, ctx) === 0) return 1;
    return sorted.length < list.length ? slow.evaluate(ctx, chunk, row) : 0;
  };
  return { ...slow, evaluate };
}

/** Whether the constants compare with the operands in the operands' own types. */
function haveSameTypes(operands: readonly Compiled[], item: readonly Compiled[]): boolean {
  return operands.every(({ type }, i) => {
    const other = (item[i] as Compiled).type;
    if (other.kind === 'null') return true;
    const alike = type.kind === other.kind && type.bytes === other.bytes;
    // An operand with weaker coercibility than a literal would take the literal's collation.
    const { coercibility = Coercibility.implicit } = type;
    return alike && type.name !== 'YEAR' && coercibility <= Coercibility.literal;
  });
}

/** A compiled LIKE pattern. */
interface LikePattern {
  test(text: string): boolean;
}

const ANY = Symbol('any text');
const ONE = Symbol('any character');

/** The characters of a pattern, with ANY for `%` and ONE for `_`. */
function patternParts(pattern: string, escapeWith: string): (string | symbol)[] {
  const characters = [...pattern];
  const parts: (string | symbol)[] = [];
  for (let i = 0; i < characters.length; i++) {
    const own = characters[i] as string;
    if (own === escapeWith && i + 1 < characters.length) parts.push(characters[++i] as string);
    else parts.push(own === '%' ? ANY : own === '_' ? ONE : own);
  }
  return parts;
}

/**
 * Matching for case- or accent-insensitive collations: characters match if their weights are equal.
 * After each `%`, the leftmost match of the next segment is taken.
 */
function weightPattern(parts: readonly (string | symbol)[], collation: string): LikePattern {
  const weighed = parts.flatMap<string | symbol>((part) =>
    typeof part === 'string' ? characterWeights(part, collation) : part,
  );
  return { test: (text) => fits(characterWeights(text, collation), weighed) };
}

/**
 * The weight of each character. In LIKE, utf8mb4_unicode_ci also distinguishes characters outside
 * the Basic Multilingual Plane.
 */
function characterWeights(text: string, collation: string): readonly string[] {
  const weights = weightsOf(text, collation);
  if (!collation.endsWith('_unicode_ci')) return weights;
  return [...text].map((each, i) => (each.length > 1 ? each : (weights[i] as string)));
}

function fits(weights: readonly string[], parts: readonly (string | symbol)[]): boolean {
  let [at, part] = [0, 0];
  /** Index of the last `%`, and the end of the input that it has consumed. */
  let [any, taken] = [-1, 0];
  while (at < weights.length) {
    const wanted = parts[part];
    if (wanted === ANY) {
      any = part++;
      taken = at;
    } else if (wanted === ONE || (wanted !== undefined && wanted === weights[at])) {
      at++;
      part++;
    } else {
      if (any < 0) return false;
      part = any + 1;
      at = ++taken;
    }
  }
  return parts.slice(part).every((rest) => rest === ANY);
}

/**
 * Translates `%` and `_` to a regular expression. Each segment between two `%` is matched once,
 * leftmost, because backtracking over many segments would take hours.
 */
function likeToRegExp(pattern: readonly (string | symbol)[]): RegExp {
  const parts = [''];
  for (const part of pattern) {
    if (part === ANY) parts.push('');
    else parts[parts.length - 1] += typeof part === 'string' ? quoteRegExp(part) : '[^]';
  }
  const [first, ...rest] = parts;
  const last = rest.pop();
  const between = rest
    .filter((part) => part !== '')
    .map((part, i, { length }) =>
      length === 1 ? `[^]*?${part}` : `(?=([^]*?${part}))(?:\\${i + 1})`,
    );
  return new RegExp(`^${first}${between.join('')}${last === undefined ? '' : `[^]*${last}`}$`, 'u');
}

function quoteRegExp(character: string): string {
  return /[\\^$.*+?()[\]{}|/]/.test(character) ? `\\${character}` : character;
}

/**
 * Subqueries in expressions. Their rows are computed before the expression is evaluated: once per
 * statement, or by `Apply` for each row.
 */

/** A planned subquery: its index and its column types. */
export interface Subquery {
  readonly index: number;
  readonly types: readonly SqlType[];
}

function rowsOf(ctx: StatementContext, query: Subquery): SubqueryResult['rows'] {
  return (ctx.subqueries[query.index] as SubqueryResult).rows;
}

function oneColumn(query: Subquery): SqlType {
  const [type] = query.types;
  if (type === undefined || query.types.length !== 1) {
    throw new SqlError(1241, 'Operand should contain 1 column(s)');
  }
  return type;
}

/** `(SELECT …)` as a value: NULL without a row, error 1242 with more than one. */
export function scalarSubquery(query: Subquery): Compiled {
  return constant(oneColumn(query), (ctx) => {
    const rows = rowsOf(ctx, query);
    if (rows.length > 1) throw new SqlError(1242, 'Subquery returns more than 1 row');
    return rows[0]?.[0] ?? null;
  });
}

export function exists(query: Subquery): Compiled {
  return constant(BIGINT, (ctx) => (rowsOf(ctx, query).length > 0 ? 1 : 0));
}

export function inSubquery(operands: readonly Compiled[], query: Subquery): Compiled {
  if (operands.length !== query.types.length) {
    throw new SqlError(1241, `Operand should contain ${operands.length} column(s)`);
  }
  const comparers = operands.map((operand, i) =>
    comparer(operand.type, query.types[i] as SqlType, '='),
  );
  return computed(BIGINT, operands, (ctx, chunk, row) => {
    const values = operands.map((operand) => operand.evaluate(ctx, chunk, row));
    let unknown = false;
    for (const candidate of rowsOf(ctx, query)) {
      let same: boolean | null = true;
      for (let i = 0; i < values.length && same !== false; i++) {
        const sign = comparers[i]?.(values[i] as Value, candidate[i] as Value, ctx);
        if (sign !== 0) same = sign === null ? null : false;
      }
      if (same === true) return 1;
      if (same === null) unknown = true;
    }
    return unknown ? null : 0;
  });
}

export function quantified(
  left: Compiled,
  query: Subquery,
  operator: ComparisonOperator,
  quantifier: 'ANY' | 'ALL',
): Compiled {
  const compare = comparer(left.type, oneColumn(query), operator);
  const decisive = quantifier === 'ANY';
  return computed(BIGINT, [left], (ctx, chunk, row) => {
    const value = left.evaluate(ctx, chunk, row);
    let unknown = false;
    for (const [candidate] of rowsOf(ctx, query)) {
      const sign = compare(value, candidate ?? null, ctx);
      if (sign === null) unknown = true;
      else if (satisfies(operator, sign) === decisive) return decisive ? 1 : 0;
    }
    return unknown ? null : decisive ? 0 : 1;
  });
}

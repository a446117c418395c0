/** Arithmetic. Integers are exact in 64 bits and never wrap: error 1690 instead, as in MySQL. */

import { type Decimal, MAX_SIGNED, MAX_UNSIGNED, toInt } from '../../../shared/datum.ts';
import { SqlError } from '../../../shared/errors.ts';
import {
  BIGINT,
  DOUBLE,
  decimalType,
  type SqlType,
  UNSIGNED_BIGINT,
} from '../../schema/catalog-type.ts';
import type { Compiled, StatementContext } from '../context.ts';
import { type NotNull, toDecimal, toInteger, toReal } from './coerce.ts';
import {
  addDecimals,
  decimal,
  divideDecimals,
  formatDecimal,
  moduloDecimals,
  multiplyDecimals,
  powerOfTen,
  subtractDecimals,
} from './decimal.ts';
import { computed, type OfTwo, ofOne } from './expression-constant.ts';
import { formatReal, type Value } from './value.ts';

type Operator = '+' | '-' | '*' | '/' | 'MOD';
type IntegerOperator = Exclude<Operator, '/'>;
type Integer = number | bigint;

/** Nine words of nine digits. */
const MOST_DIGITS = 81;

/** As `ofTwo`, but the right operand is not computed if the left is NULL. */
function onBoth(left: Compiled, right: Compiled, type: SqlType, operation: OfTwo): Compiled {
  const a = left.evaluate;
  const b = right.evaluate;
  return computed(type, [left, right], (ctx, chunk, row) => {
    const x = a(ctx, chunk, row);
    if (x === null) return null;
    const y = b(ctx, chunk, row);
    return y === null ? null : operation(x, y, ctx);
  });
}

/** Kind of an operand: text, doubles and NULL are doubles, times the number they spell. */
function numericKind(type: SqlType): 'int' | 'decimal' | 'real' {
  if (type.digits === true) return 'int';
  if (type.kind === 'real' || type.kind === 'string' || type.kind === 'null') return 'real';
  return type.kind === 'decimal' || (type.kind !== 'int' && type.scale > 0) ? 'decimal' : 'int';
}

export function arithmetic(operator: Operator | 'DIV', left: Compiled, right: Compiled): Compiled {
  const a = numericKind(left.type);
  const b = numericKind(right.type);
  if (operator === 'DIV') return integerDivision(left, right);
  if (a === 'real' || b === 'real') return realArithmetic(operator, left, right);
  const hasFraction = operator === '/' || a === 'decimal' || b === 'decimal';
  if (hasFraction) return decimalArithmetic(operator, left, right);
  return integerArithmetic(operator, left, right);
}

function onDoubles(operator: Operator, a: number, b: number): number {
  if (operator === '+') return a + b;
  if (operator === '-') return a - b;
  if (operator === '*') return a * b;
  return operator === '/' ? a / b : a % b;
}

/**
 * The exact result if 64 bits hold it; an operand beyond 2^63 - 1 makes the operation unsigned.
 *
 * @param text the operation as error 1690 tells it
 */
function inRange(exact: bigint, operands: NotNull[], unsigned: boolean, text: () => string) {
  const wide = unsigned || operands.some((each) => typeof each === 'bigint' && each > MAX_SIGNED);
  if (exact === (wide ? BigInt.asUintN(64, exact) : BigInt.asIntN(64, exact))) return toInt(exact);
  const name = wide ? 'BIGINT UNSIGNED' : 'BIGINT';
  throw new SqlError(1690, `${name} value is out of range in '(${text()})'`);
}

function spelled(value: NotNull): string {
  return typeof value === 'object' ? formatDecimal(value) : String(value);
}

function integerArithmetic(operator: IntegerOperator, left: Compiled, right: Compiled): Compiled {
  // Bits are as large as 64 of them, and yet may be less than what is taken from them.
  const counts = ({ type }: Compiled) => type.unsigned && !(type.digits && operator === '-');
  const unsigned = counts(left) || (counts(right) && operator !== 'MOD');
  const plain = left.type.kind === 'int' && right.type.kind === 'int';
  const exactly = (a: Integer, b: Integer, ctx: StatementContext): Value => {
    const [x, y] = [BigInt(a), BigInt(b)];
    if (operator === 'MOD') return y === 0n ? divisionByZero(ctx) : toInt(x % y);
    const exact = operator === '+' ? x + y : operator === '-' ? x - y : x * y;
    const text = () => `${named(left, a, ctx)} ${operator} ${named(right, b, ctx)}`;
    return inRange(exact, [a, b], unsigned, text);
  };
  return onBoth(left, right, unsigned ? UNSIGNED_BIGINT : BIGINT, (x, y, ctx) => {
    const a = plain ? (x as Integer) : toInteger(x, left.type, ctx);
    let b = plain ? (y as Integer) : toInteger(y, right.type, ctx);
    const isCutOff = ctx.bugs.has('sql.operandCutOff') && (operator === '+' || operator === '-');
    if (isCutOff) b = Number(b) & 63;
    if (typeof a !== 'number' || typeof b !== 'number') return exactly(a, b, ctx);
    const result = onDoubles(operator, a, b) + 0;
    return Number.isSafeInteger(result) && (result >= 0 || !unsigned) ? result : exactly(a, b, ctx);
  });
}

/** An overflow tells columns by their names; a change of rows leaves out whose they are. */
function named({ name = '' }: Compiled, value: Integer, { changes }: StatementContext): string {
  if (name === '') return String(value);
  return changes ? name.slice(name.lastIndexOf('.') + 1) : name;
}

/** NULL with a warning; an error where a row is about to be changed. */
function divisionByZero(ctx: StatementContext): null {
  if (ctx.byZero === 'error') throw new SqlError(1365, 'Division by 0');
  if (ctx.byZero === 'warning') ctx.warn(1365, 'Division by 0');
  return null;
}

function decimalArithmetic(operator: Operator, left: Compiled, right: Compiled): Compiled {
  const type = decimalResult(operator, left.type, right.type);
  return onBoth(left, right, type, (x, y, ctx) => {
    const a = toDecimal(x, left.type, ctx);
    const b = toDecimal(y, right.type, ctx);
    if (operator === '+') return addDecimals(a, b);
    if (operator === '-') return subtractDecimals(a, b);
    if (operator === '*') return kept(multiplyDecimals(a, b), x, y);
    return (operator === '/' ? divideDecimals(a, b) : moduloDecimals(a, b)) ?? divisionByZero(ctx);
  });
}

/** A product, unless it has more digits before the point than a DECIMAL keeps anywhere. */
function kept(product: Decimal, x: NotNull, y: NotNull): Decimal {
  const limit = powerOfTen(MOST_DIGITS + product.scale);
  if (product.unscaled < limit && product.unscaled > -limit) return product;
  throw new SqlError(1690, `DECIMAL value is out of range in '(${spelled(x)} * ${spelled(y)})'`);
}

/** Digits before and behind the point. */
function digitsOf(type: SqlType): readonly [whole: number, scale: number] {
  if (type.kind === 'decimal') return [type.length - type.scale, type.scale];
  return [20, type.kind === 'int' ? 0 : type.scale];
}

function decimalResult(operator: Operator, left: SqlType, right: SqlType): SqlType {
  const [whole, scale] = digitsOf(left);
  const [otherWhole, otherScale] = digitsOf(right);
  const both = scale + otherScale;
  if (operator === '*') return decimalType(whole + otherWhole + both, both);
  if (operator === '/') return decimalType(whole + both + 4, scale + 4);
  const wider = Math.max(scale, otherScale);
  return decimalType(Math.max(whole, otherWhole) + 1 + wider, wider);
}

function realArithmetic(operator: Operator, left: Compiled, right: Compiled): Compiled {
  return onBoth(left, right, DOUBLE, (x, y, ctx) => {
    const a = toReal(x, left.type, ctx);
    const b = toReal(y, right.type, ctx);
    if (b === 0 && (operator === '/' || operator === 'MOD')) return divisionByZero(ctx);
    const result = onDoubles(operator, a, b);
    if (Number.isFinite(result)) return result + 0;
    const text = `(${formatReal(a)} ${operator} ${formatReal(b)})`.replaceAll(/e(?=\d)/g, 'e+');
    throw new SqlError(1690, `DOUBLE value is out of range in '${text}'`);
  });
}

function integerDivision(left: Compiled, right: Compiled): Compiled {
  const unsigned = left.type.unsigned || right.type.unsigned;
  return onBoth(left, right, unsigned ? UNSIGNED_BIGINT : BIGINT, (x, y, ctx) => {
    const a = toDecimal(x, left.type, ctx);
    const b = toDecimal(y, right.type, ctx);
    if (b.unscaled === 0n) return divisionByZero(ctx);
    const quotient = (a.unscaled * powerOfTen(b.scale)) / (b.unscaled * powerOfTen(a.scale));
    return inRange(quotient, [x, y], unsigned, () => `${spelled(x)} DIV ${spelled(y)}`);
  });
}

function decimalOf(type: SqlType): SqlType {
  const [whole, scale] = digitsOf(type);
  return type.kind === 'decimal' ? type : decimalType(whole + scale, scale);
}

export function negate(operand: Compiled): Compiled {
  const { type, literal } = operand;
  const large = literal !== undefined && (literal > MAX_SIGNED + 1n || literal < -MAX_SIGNED);
  const kind = large ? 'decimal' : type.digits === true ? 'real' : numericKind(type);
  const result = kind === 'real' ? DOUBLE : kind === 'decimal' ? decimalOf(type) : BIGINT;
  const negated = ofOne(result, operand, (value, ctx) => {
    if (kind === 'real') return 0 - toReal(value, type, ctx);
    if (kind === 'decimal') {
      const { unscaled, scale } = toDecimal(value, type, ctx);
      return decimal(-unscaled, scale);
    }
    const whole = toInteger(value, type, ctx);
    if (typeof whole === 'number') return 0 - whole;
    if (-whole >= -MAX_SIGNED - 1n && -whole <= MAX_SIGNED) return toInt(-whole);
    throw new SqlError(1690, `BIGINT value is out of range in '-${whole}'`);
  });
  return literal === undefined || large ? negated : { ...negated, literal: -literal };
}

/** An operator on 64 bits. */
export function bitwise(operation: (a: bigint, b: bigint) => bigint) {
  return (left: Compiled, right: Compiled): Compiled =>
    onBoth(left, right, UNSIGNED_BIGINT, (x, y, ctx) =>
      toInt(BigInt.asUintN(64, operation(bits(x, left, ctx), bits(y, right, ctx)))),
    );
}

export function complement(operand: Compiled): Compiled {
  return ofOne(UNSIGNED_BIGINT, operand, (x, ctx) => toInt(bits(x, operand, ctx) ^ MAX_UNSIGNED));
}

function bits(value: NotNull, { type }: Compiled, ctx: StatementContext): bigint {
  return BigInt.asUintN(64, BigInt(toInteger(value, type, ctx)));
}

/** Arithmetic. Integers are exact in 64 bits and never wrap: error 1690 instead, as in MySQL. */

import { ER } from '../../../../base/error-codes.ts';
import { type Decimal, MAX_SIGNED, MAX_UNSIGNED, toInt } from '../../../shared/datum.ts';
import { SqlError } from '../../../shared/errors.ts';
import {
  addDecimals,
  decimal,
  divideDecimals,
  formatDecimal,
  moduloDecimals,
  multiplyDecimals,
  powerOfTen,
  subtractDecimals,
} from '../../decimal.ts';
import {
  BIGINT,
  DOUBLE,
  decimalType,
  type SqlType,
  UNSIGNED_BIGINT,
} from '../../schema/catalog-type.ts';
import type { Compiled, StatementContext } from '../context.ts';
import { type NotNull, toDecimal, toInteger, toReal } from './coerce.ts';
import { computed, type OfTwo, ofOne } from './expression-constant.ts';
import { formatReal, type Value } from './value.ts';

type Operator = '+' | '-' | '*' | '/' | 'MOD';
type IntegerOperator = Exclude<Operator, '/'>;
type Integer = number | bigint;

/** Nine words of nine digits. */
const MAX_DIGITS = 81;

/** Like `ofTwo`, but the right operand is not evaluated if the left is NULL. */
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

/** An operand's arithmetic type. Strings and NULL are doubles; times use their numeric form. */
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
 * Returns the result if it fits in 64 bits. An operand above 2^63 - 1 makes it unsigned.
 *
 * @param text the operation as error 1690 quotes it
 */
function inRange(exact: bigint, operands: NotNull[], unsigned: boolean, text: () => string) {
  const wide = unsigned || operands.some((each) => typeof each === 'bigint' && each > MAX_SIGNED);
  if (exact === (wide ? BigInt.asUintN(64, exact) : BigInt.asIntN(64, exact))) return toInt(exact);
  const name = wide ? 'BIGINT UNSIGNED' : 'BIGINT';
  throw new SqlError(ER.DATA_OUT_OF_RANGE, `${name} value is out of range in '(${text()})'`);
}

function formatOperand(value: NotNull): string {
  return typeof value === 'object' ? formatDecimal(value) : String(value);
}

function integerArithmetic(operator: IntegerOperator, left: Compiled, right: Compiled): Compiled {
  // A hex literal is unsigned, but subtracting with one may give a negative result.
  const isUnsigned = ({ type }: Compiled) => type.unsigned && !(type.digits && operator === '-');
  const unsigned = isUnsigned(left) || (isUnsigned(right) && operator !== 'MOD');
  const plain = left.type.kind === 'int' && right.type.kind === 'int';
  const exactly = (a: Integer, b: Integer, ctx: StatementContext): Value => {
    const [x, y] = [BigInt(a), BigInt(b)];
    if (operator === 'MOD') return y === 0n ? divisionByZero(ctx) : toInt(x % y);
    const exact = operator === '+' ? x + y : operator === '-' ? x - y : x * y;
    const text = () =>
      `${operandInError(left, a, ctx)} ${operator} ${operandInError(right, b, ctx)}`;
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

/** An operand in an overflow error: a column by name, unqualified in DML, else its value. */
function operandInError(
  { name = '' }: Compiled,
  value: Integer,
  { isDml }: StatementContext,
): string {
  if (name === '') return String(value);
  return isDml ? name.slice(name.lastIndexOf('.') + 1) : name;
}

/** Returns NULL with a warning, or throws in strict-mode DML. */
function divisionByZero(ctx: StatementContext): null {
  if (ctx.onDivisionByZero === 'error') throw new SqlError(ER.DIVISION_BY_ZERO, 'Division by 0');
  if (ctx.onDivisionByZero === 'warning') ctx.warn(ER.DIVISION_BY_ZERO, 'Division by 0');
  return null;
}

function decimalArithmetic(operator: Operator, left: Compiled, right: Compiled): Compiled {
  const type = decimalResult(operator, left.type, right.type);
  return onBoth(left, right, type, (x, y, ctx) => {
    const a = toDecimal(x, left.type, ctx);
    const b = toDecimal(y, right.type, ctx);
    if (operator === '+') return addDecimals(a, b);
    if (operator === '-') return subtractDecimals(a, b);
    if (operator === '*') return checkedProduct(multiplyDecimals(a, b), x, y);
    return (operator === '/' ? divideDecimals(a, b) : moduloDecimals(a, b)) ?? divisionByZero(ctx);
  });
}

/** Returns a product, or throws if it has more integer digits than any DECIMAL can hold. */
function checkedProduct(product: Decimal, x: NotNull, y: NotNull): Decimal {
  const limit = powerOfTen(MAX_DIGITS + product.scale);
  if (product.unscaled < limit && product.unscaled > -limit) return product;
  throw new SqlError(
    ER.DATA_OUT_OF_RANGE,
    `DECIMAL value is out of range in '(${formatOperand(x)} * ${formatOperand(y)})'`,
  );
}

/** Integer and fractional digits of a type. */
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
    throw new SqlError(ER.DATA_OUT_OF_RANGE, `DOUBLE value is out of range in '${text}'`);
  });
}

function integerDivision(left: Compiled, right: Compiled): Compiled {
  const unsigned = left.type.unsigned || right.type.unsigned;
  return onBoth(left, right, unsigned ? UNSIGNED_BIGINT : BIGINT, (x, y, ctx) => {
    const a = toDecimal(x, left.type, ctx);
    const b = toDecimal(y, right.type, ctx);
    if (b.unscaled === 0n) return divisionByZero(ctx);
    const quotient = (a.unscaled * powerOfTen(b.scale)) / (b.unscaled * powerOfTen(a.scale));
    return inRange(quotient, [x, y], unsigned, () => `${formatOperand(x)} DIV ${formatOperand(y)}`);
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
    throw new SqlError(ER.DATA_OUT_OF_RANGE, `BIGINT value is out of range in '-${whole}'`);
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

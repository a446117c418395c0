import { ER } from '../../../../../base/error-codes.ts';
import { toInt } from '../../../../shared/datum.ts';
import { notSimulated, SqlError } from '../../../../shared/errors.ts';
import { decimal, powerOfTen, rescale, truncateDecimal } from '../../../decimal.ts';
import {
  BIGINT,
  DOUBLE,
  decimalType,
  MAX_DECIMAL_SCALE,
  MAX_INT_DIGITS,
  type SqlType,
} from '../../../schema/catalog-type.ts';
import { type Compiled, NO_ROW, type StatementContext } from '../../context.ts';
import { type Build, type FunctionTable, of, unary } from '../call.ts';
import { type NotNull, realToInteger, toDecimal, toInteger, toReal } from '../coerce.ts';
import { arithmetic } from '../expression-arithmetic.ts';
import { constant, ofOne, varying } from '../expression-constant.ts';
import { formatReal, type Value } from '../value.ts';
import { exponential, logarithm, logarithm2, logarithm10, power } from './exponential.ts';

function ofPositive(operation: (a: number) => number): Build {
  return of(['real'], DOUBLE, (a) => (a > 0 ? operation(a) : null));
}

export const NUMBER_FUNCTIONS: FunctionTable = {
  ABS: unary(absolute),
  BIT_COUNT: [1, 1, of(['whole'], BIGINT, bitCount)],
  CEIL: unary((arg) => wholePart(arg, 'ceil')),
  CEILING: unary((arg) => wholePart(arg, 'ceil')),
  DEGREES: [1, 1, of(['real'], DOUBLE, (a) => (a * 180) / Math.PI)],
  EXP: [1, 1, of(['real'], DOUBLE, (a) => finite(exponential(a), `exp(${formatReal(a)})`))],
  FLOOR: unary((arg) => wholePart(arg, 'floor')),
  LN: [1, 1, ofPositive(logarithm)],
  LOG: [1, 2, of(['real', 'real'], DOUBLE, logarithmTo)],
  LOG2: [1, 1, ofPositive(logarithm2)],
  LOG10: [1, 1, ofPositive(logarithm10)],
  MOD: [2, 2, ([a, b]) => arithmetic('MOD', a as Compiled, b as Compiled)],
  PI: [0, 0, () => constant({ ...DOUBLE, scale: 6, fixed: true }, () => Math.PI)],
  POW: [2, 2, of(['real', 'real'], DOUBLE, powerOf)],
  POWER: [2, 2, of(['real', 'real'], DOUBLE, powerOf)],
  RADIANS: [1, 1, of(['real'], DOUBLE, (a) => a * (Math.PI / 180))],
  RAND: [0, 1, random],
  ROUND: [1, 2, (args) => roundTo(args, 'round')],
  SIGN: [1, 1, of(['real'], BIGINT, (a) => Math.sign(a) + 0)],
  // The square root is exact to the last bit on every engine.
  SQRT: [1, 1, of(['real'], DOUBLE, (a) => (a < 0 ? null : Math.sqrt(a)))],
  TRUNCATE: [2, 2, (args) => roundTo(args, 'truncate')],
};

function bitCount(value: number | bigint): number {
  return BigInt.asUintN(64, BigInt(value)).toString(2).replaceAll('0', '').length;
}

function finite(value: number, text: string): number {
  if (Number.isFinite(value)) return value;
  throw new SqlError(ER.DATA_OUT_OF_RANGE, `DOUBLE value is out of range in '${text}'`);
}

function powerOf(a: number, b: number): number {
  return finite(power(a, b), `pow(${formatReal(a)}, ${formatReal(b)})`);
}

/** LOG(x), and LOG(base, x). */
function logarithmTo(first: number, second?: number): Value {
  if (second === undefined) return first > 0 ? logarithm(first) : null;
  return first > 0 && first !== 1 && second > 0 ? logarithm(second) / logarithm(first) : null;
}

const RANDOM_LIMIT = 0x3fffffff;

/** The sequence of RAND(seed). Source: TiDB `util/mathutil/rand.go`. */
function seededNumbers(seed: bigint): () => number {
  let first = Number(BigInt.asUintN(32, seed * 0x10001n + 55_555_555n)) % RANDOM_LIMIT;
  let second = Number(BigInt.asUintN(32, seed * 0x10000001n)) % RANDOM_LIMIT;
  return () => {
    first = ((first * 3 + second) >>> 0) % RANDOM_LIMIT;
    second = ((first + second + 33) >>> 0) % RANDOM_LIMIT;
    return first / RANDOM_LIMIT;
  };
}

/** RAND(): uses the session's random stream, which derives from the run's seed. */
function random([seed]: readonly Compiled[]): Compiled {
  let owner: StatementContext | undefined;
  let numbers: (() => number) | undefined;
  return varying(DOUBLE, (ctx, chunk, row) => {
    if (seed === undefined) return ctx.session.random.nextU32() / 2 ** 32;
    if (owner !== ctx || numbers === undefined || !seed.constant) {
      owner = ctx;
      const given = seed.evaluate(ctx, chunk, row);
      numbers = seededNumbers(given === null ? 0n : BigInt(toInteger(given, seed.type, ctx)));
    }
    return numbers();
  });
}

function absolute(arg: Compiled): Compiled {
  const { type } = arg;
  if (type.kind === 'decimal') {
    return ofOne(type, arg, (value, ctx) => {
      const { unscaled, scale } = toDecimal(value, type, ctx);
      return decimal(unscaled < 0n ? -unscaled : unscaled, scale);
    });
  }
  if (type.kind !== 'int') {
    return ofOne(DOUBLE, arg, (value, ctx) => Math.abs(toReal(value, type, ctx)));
  }
  return ofOne(type, arg, (value) => {
    if (typeof value === 'number') return Math.abs(value);
    const whole = value as bigint;
    if (whole === -(1n << 63n)) {
      throw new SqlError(ER.DATA_OUT_OF_RANGE, `BIGINT value is out of range in 'abs(${whole})'`);
    }
    return toInt(whole < 0n ? -whole : whole);
  });
}

function wholePart(arg: Compiled, direction: 'floor' | 'ceil'): Compiled {
  const { type } = arg;
  if (type.kind === 'int') return arg;
  if (type.kind === 'decimal') {
    const digits = type.length - type.scale;
    const large = digits > MAX_INT_DIGITS;
    return ofOne(large ? decimalType(digits + 1, 0) : BIGINT, arg, (value, ctx) => {
      const exact = toDecimal(value, type, ctx);
      const rest = exact.unscaled % powerOfTen(exact.scale);
      let whole = truncateDecimal(exact, 0).unscaled;
      if (direction === 'floor' && rest < 0n) whole--;
      if (direction === 'ceil' && rest > 0n) whole++;
      return large ? decimal(whole, 0) : toInt(whole);
    });
  }
  const operation = direction === 'floor' ? Math.floor : Math.ceil;
  return ofOne(DOUBLE, arg, (value, ctx) => operation(toReal(value, type, ctx)) + 0);
}

/** The largest decimal exponent of a double, which bounds the digits to round. */
const MAX_PLACES = 308;

type Rounding = 'round' | 'truncate';

/** ROUND(value[, digits]) and TRUNCATE(value, digits). */
function roundTo(args: readonly Compiled[], mode: Rounding): Compiled {
  const [arg, places] = args as [Compiled, Compiled | undefined];
  const { type } = arg;
  if (places !== undefined && !places.constant) {
    throw notSimulated('ROUND by a column');
  }
  type Cut = (value: NotNull, digits: number, ctx: StatementContext) => Value;
  const cutBy = (result: SqlType, cut: Cut): Compiled =>
    ofOne(result, arg, (value, ctx) => {
      if (places === undefined) return cut(value, 0, ctx);
      const digits = places.evaluate(ctx, NO_ROW, 0);
      if (digits === null) return null;
      const wanted = Number(toInteger(digits, places.type, ctx));
      return cut(value, Math.max(-MAX_PLACES, Math.min(MAX_PLACES, wanted)), ctx);
    });
  if (type.kind === 'real' || type.kind === 'string') {
    return cutBy(DOUBLE, (value, digits, ctx) => roundReal(toReal(value, type, ctx), digits, mode));
  }
  if (type.kind !== 'decimal' && type.scale === 0) {
    return cutBy(type.kind === 'int' ? type : BIGINT, (value, digits, ctx) =>
      roundInteger(toInteger(value, type, ctx), digits, mode),
    );
  }
  const cut = mode === 'round' ? rescale : truncateDecimal;
  const scale = places === undefined ? 0 : (literalDigits(places) ?? type.scale);
  const result = decimalType(type.length - type.scale + 1 + scale, scale);
  return cutBy(result, (value, digits, ctx) => {
    const exact = toDecimal(value, type, ctx);
    if (digits >= 0) return cut(exact, Math.min(digits, exact.scale));
    const { unscaled } = cut(decimal(exact.unscaled, exact.scale - digits), 0);
    return decimal(unscaled * powerOfTen(-digits), 0);
  });
}

/**
 * The result scale, if the digit count is a literal. Source: `calculateDecimal4RoundAndTruncate`.
 */
function literalDigits({ literal }: Compiled): number | undefined {
  if (literal === undefined) return undefined;
  return Math.max(0, Math.min(MAX_DECIMAL_SCALE, Number.parseInt(String(literal), 10) || 0));
}

function roundInteger(value: number | bigint, digits: number, mode: Rounding): number | bigint {
  if (digits >= 0) return value;
  if (mode === 'round') return realToInteger(roundReal(Number(value), digits, mode));
  const unit = powerOfTen(-digits);
  return toInt((BigInt(value) / unit) * unit);
}

/** Doubles round half to even, as the C library does. */
function roundReal(value: number, digits: number, mode: Rounding): number {
  const unit = Number(powerOfTen(Math.abs(digits)));
  const scaled = digits >= 0 ? value * unit : value / unit;
  if (!Number.isFinite(scaled)) return value;
  const whole = mode === 'truncate' ? Math.trunc(scaled) : Number(realToInteger(scaled));
  return (digits >= 0 ? whole / unit : whole * unit) + 0;
}

/** Exact decimals on BigInt. Rounding is half away from zero, as MySQL's is. */
import type { Decimal } from '../shared/datum.ts';

/** `unscaled × 10^-scale`. */
export function decimal(unscaled: bigint, scale: number): Decimal {
  return { kind: 'decimal', unscaled, scale };
}

const POWERS: bigint[] = [];

export function powerOfTen(exponent: number): bigint {
  for (let i = POWERS.length; i <= exponent; i++) POWERS.push(10n ** BigInt(i));
  return POWERS[exponent] as bigint;
}

/** Rounds or pads a value to another scale. */
export function rescale(value: Decimal, scale: number): Decimal {
  if (value.scale === scale) return value;
  if (value.scale < scale) {
    return decimal(value.unscaled * powerOfTen(scale - value.scale), scale);
  }
  return decimal(divideRounded(value.unscaled, powerOfTen(value.scale - scale)), scale);
}

/** Truncates a value to `scale` fractional digits. */
export function truncateDecimal(value: Decimal, scale: number): Decimal {
  if (value.scale <= scale) return value;
  return decimal(value.unscaled / powerOfTen(value.scale - scale), scale);
}

/** `a / b` rounded half away from zero; `b` is positive. */
export function divideRounded(a: bigint, b: bigint): bigint {
  const quotient = a / b;
  const rest = a % b;
  const twice = (rest < 0n ? -rest : rest) * 2n;
  if (twice < b) return quotient;
  return a < 0n ? quotient - 1n : quotient + 1n;
}

export function addDecimals(a: Decimal, b: Decimal): Decimal {
  const scale = Math.max(a.scale, b.scale);
  return decimal(rescale(a, scale).unscaled + rescale(b, scale).unscaled, scale);
}

export function subtractDecimals(a: Decimal, b: Decimal): Decimal {
  return addDecimals(a, decimal(-b.unscaled, b.scale));
}

/** a × b, with a scale of at most 30. */
export function multiplyDecimals(a: Decimal, b: Decimal): Decimal {
  const product = decimal(a.unscaled * b.unscaled, a.scale + b.scale);
  return product.scale > 30 ? rescale(product, 30) : product;
}

/** Digits per word of a MySQL decimal. A quotient is computed to a whole number of words. */
const WORD_DIGITS = 9;

function wordDigits(digits: number): number {
  return Math.ceil(digits / WORD_DIGITS) * WORD_DIGITS;
}

/**
 * a / b, truncated to at least four more fractional digits than `a` has; null for b = 0. Digits
 * beyond the result type's scale are dropped only on output or storage, so that `1 / 3 * 3` is
 * 1.0000. Source: TiDB `doDivMod`, `div_precision_increment`.
 */
export function divideDecimals(a: Decimal, b: Decimal): Decimal | null {
  if (b.unscaled === 0n) return null;
  const whole = wordDigits(a.scale) + wordDigits(b.scale);
  const missing = Math.max(0, 4 - (whole - a.scale - b.scale));
  const scale = wordDigits(whole + missing);
  const numerator = a.unscaled * powerOfTen(scale + b.scale);
  return decimal(numerator / (b.unscaled * powerOfTen(a.scale)), scale);
}

/** The remainder of a / b, with the sign of a; null for b = 0. */
export function moduloDecimals(a: Decimal, b: Decimal): Decimal | null {
  if (b.unscaled === 0n) return null;
  const scale = Math.max(a.scale, b.scale);
  return decimal(rescale(a, scale).unscaled % rescale(b, scale).unscaled, scale);
}

/** Negative, zero or positive as a is below, equal to or above b. */
export function compareDecimals(a: Decimal, b: Decimal): number {
  const scale = Math.max(a.scale, b.scale);
  const left = rescale(a, scale).unscaled;
  const right = rescale(b, scale).unscaled;
  return left < right ? -1 : left > right ? 1 : 0;
}

/** `-1.50`. */
export function formatDecimal(value: Decimal): string {
  const { unscaled, scale } = value;
  if (scale === 0) return String(unscaled);
  const negative = unscaled < 0n;
  const digits = String(negative ? -unscaled : unscaled).padStart(scale + 1, '0');
  const point = digits.length - scale;
  return `${negative ? '-' : ''}${digits.slice(0, point)}.${digits.slice(point)}`;
}

/** Any larger exponent overflows or underflows every DECIMAL. */
const MAX_EXPONENT = 400;
/** The common case: sums of integers are stored as such strings. */
const INTEGER = /^-?\d+$/;

/** Reads `[-]digits[.digits][e±digits]`; the caller has checked the form. */
export function parseDecimal(text: string): Decimal {
  if (INTEGER.test(text)) return decimal(BigInt(text), 0);
  const [mantissa = '', exponentText] = text.trim().toLowerCase().split('e');
  const [whole = '', fraction = ''] = mantissa.split('.');
  const exponent = Math.max(-MAX_EXPONENT, Math.min(MAX_EXPONENT, Number(exponentText ?? 0)));
  const unscaled = BigInt(`${/\d/.test(whole) ? whole : `${whole}0`}${fraction}`);
  const scale = fraction.length - exponent;
  if (scale < 0) return decimal(unscaled * powerOfTen(-scale), 0);
  const value = decimal(unscaled, scale);
  return scale > 30 ? rescale(value, 30) : value;
}

/** The nearest integer. */
export function decimalToBigInt(value: Decimal): bigint {
  return rescale(value, 0).unscaled;
}

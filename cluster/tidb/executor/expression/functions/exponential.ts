/**
 * Logarithms and powers built from basic arithmetic only, because `Math`'s differ between engines
 * in the last digit. Source: FreeBSD `e_log.c` and `e_exp.c`, as ported in Go's `math`.
 */
const LN2_HIGH = 0.6931471803691238;
const LN2_LOW = 1.9082149292705877e-10;
const LOG10_2 = 0.3010299956639812;

/** Splits into `fraction × 2^exponent`, with the fraction in [0.5, 1). */
function split(x: number): readonly [fraction: number, exponent: number] {
  const tiny = Math.abs(x) < 2 ** -1022;
  const view = new DataView(new ArrayBuffer(8));
  view.setFloat64(0, tiny ? x * 2 ** 52 : x);
  const high = view.getUint32(0);
  view.setUint32(0, (high & 0x800fffff) | (1022 << 20));
  return [view.getFloat64(0), ((high >>> 20) & 0x7ff) - 1022 - (tiny ? 52 : 0)];
}

function scaled(x: number, exponent: number): number {
  const half = Math.trunc(exponent / 2);
  return x * powerOfTwo(half) * powerOfTwo(exponent - half);
}

function powerOfTwo(exponent: number): number {
  if (exponent > 1023) return Number.POSITIVE_INFINITY;
  return exponent < -1074 ? 0 : 2 ** exponent;
}

/** By Horner's rule; the constant term comes first. */
function polynomial(x: number, factors: readonly number[]): number {
  return factors.reduceRight((sum, factor) => factor + x * sum);
}

const LOG_ODD = [0.6666666666666735, 0.2857142874366239, 0.1818357216161805, 0.14798198605116586];
const LOG_EVEN = [0.3999999999940942, 0.22222198432149784, 0.15313837699209373];
const EXP = [
  0.16666666666666666, -0.0027777777777015593, 0.00006613756321437934, -0.0000016533902205465252,
  4.1381367970572385e-8,
];

/** The natural logarithm of a number above 0. */
export function logarithm(x: number): number {
  let [fraction, k] = split(x);
  if (fraction < Math.SQRT1_2) {
    fraction *= 2;
    k--;
  }
  const f = fraction - 1;
  const s = f / (2 + f);
  const s2 = s * s;
  const s4 = s2 * s2;
  const odd = s2 * polynomial(s4, LOG_ODD);
  const even = s4 * polynomial(s4, LOG_EVEN);
  const square = 0.5 * f * f;
  return k * LN2_HIGH - (square - (s * (square + odd + even) + k * LN2_LOW) - f);
}

export function logarithm2(x: number): number {
  const [fraction, exponent] = split(x);
  return fraction === 0.5 ? exponent - 1 : logarithm(fraction) * Math.LOG2E + exponent;
}

export function logarithm10(x: number): number {
  return logarithm2(x) * LOG10_2;
}

export function exponential(x: number): number {
  if (x > 709.782712893384) return Number.POSITIVE_INFINITY;
  if (x < -745.1332191019411) return 0;
  const k = Math.trunc(Math.LOG2E * x + (x < 0 ? -0.5 : 0.5));
  const high = x - k * LN2_HIGH;
  const low = k * LN2_LOW;
  const r = high - low;
  const t = r * r;
  const c = r - t * polynomial(t, EXP);
  return scaled(1 - (low - (r * c) / (2 - c) - high), k);
}

/** x^y; NaN for a negative base with a fractional exponent. */
export function power(x: number, y: number): number {
  if (y === 0 || x === 1) return 1;
  if (x === 0) return y < 0 ? Number.POSITIVE_INFINITY : 0;
  let whole = Math.trunc(Math.abs(y));
  let rest = Math.abs(y) - whole;
  if (rest !== 0 && x < 0) return Number.NaN;
  if (whole >= 2 ** 52) return Math.abs(x) < 1 === y > 0 ? 0 : Number.POSITIVE_INFINITY;
  let result = 1;
  let exponent = 0;
  if (rest !== 0) {
    if (rest > 0.5) {
      rest--;
      whole++;
    }
    result = exponential(rest * logarithm(x));
  }
  let [factor, twos] = split(x);
  for (; whole !== 0; whole = Math.floor(whole / 2)) {
    if (whole % 2 === 1) {
      result *= factor;
      exponent += twos;
    }
    factor *= factor;
    twos *= 2;
    if (Math.abs(factor) < 0.5) {
      factor += factor;
      twos--;
    }
  }
  return y < 0 ? scaled(1 / result, -exponent) : scaled(result, exponent);
}

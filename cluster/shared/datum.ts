/**
 * A SQL value outside a column. BIGINT is exact over all 64 bits: an integer is a `number` while it
 * is a safe integer and a `bigint` beyond that, never both (see `toInt`). DECIMAL is a `Decimal`.
 * DATETIME and TIMESTAMP are strings in the session's API and microsecond integers in columns.
 */
export type Datum = number | bigint | string | null | Decimal | Real;

/** An exact decimal: `unscaled × 10^-scale`. */
export interface Decimal {
  readonly kind: 'decimal';
  readonly unscaled: bigint;
  readonly scale: number;
}

/** A DOUBLE. Wrapped, because a bare `number` is always an integer here. */
export interface Real {
  readonly kind: 'real';
  readonly value: number;
  /** Digits after the decimal point when formatted; undefined: as many as needed. */
  readonly digits?: number;
}

/**
 * A binary parameter: lower-case hexadecimal digits, two per byte. In a result, bytes are a string
 * with one character per byte.
 */
export interface Bytes {
  readonly hex: string;
}

/** A value that a `?` may stand for. */
export type Parameter = Datum | Bytes;

/** The largest signed and unsigned 64-bit integers. */
export const MAX_SIGNED = 0x7fff_ffff_ffff_ffffn;
export const MAX_UNSIGNED = 0xffff_ffff_ffff_ffffn;

/** The one representation of an integer: `number` where that is exact, `bigint` elsewhere. */
export function toInt(value: bigint): number | bigint {
  return value >= -9007199254740991n && value <= 9007199254740991n ? Number(value) : value;
}

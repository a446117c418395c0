/** Values of the reference model, with SQL's comparison rules. */

/** A number is a multiple of {@link UNIT}. Dates and times are strings in ISO format. */
export type ModelValue = bigint | string | null;
export type ModelRow = readonly ModelValue[];

/** Six digits after the point: enough for the average of a DECIMAL with two. */
export const UNIT = 1_000_000n;
export const CENT = UNIT / 100n;
export const TRUE = 1n * UNIT;
export const FALSE = 0n;

/**
 * Types whose values may be combined. `bigint` and `unsigned` reach the limits of 64 bits, so they
 * take no part in arithmetic. `text`, `general` and `unicode` are strings in `utf8mb4_bin`,
 * `utf8mb4_general_ci` and `utf8mb4_unicode_ci`. `other` is a result that is not modelled.
 */
// biome-ignore format: a word list is easier to scan in rows
export type Kind =
  | 'int' | 'bigint' | 'unsigned' | 'decimal' | 'double'
  | 'text' | 'general' | 'unicode' | 'bytes' | 'enum'
  | 'date' | 'datetime' | 'time' | 'other';

export const NUMERIC: readonly Kind[] = ['int', 'bigint', 'unsigned', 'decimal', 'double'];
/** Kinds in which different values can be equal. */
export const COLLATED: readonly Kind[] = ['text', 'general', 'unicode'];

export const whole = (n: number | bigint): bigint => BigInt(n) * UNIT;
export const truth = (holds: boolean | null): ModelValue => (holds === null ? null : whole(+holds));
export const isTrue = (value: ModelValue): boolean => value !== null && value !== FALSE;

/** Removes the differences that a collation ignores, for the characters that are generated. */
export function folded(kind: Kind, text: string): string {
  const ignoresCase = kind === 'general' || kind === 'unicode';
  return ignoresCase ? text.toUpperCase().replaceAll('É', 'E') : text;
}

/** A string's sort key. All generated collations ignore trailing spaces. */
export function sortKey(kind: Kind, text: string): string {
  return COLLATED.includes(kind) ? folded(kind, text).trimEnd() : text;
}

/** The order of ORDER BY, in which NULL comes first. */
export function compare(kind: Kind, a: ModelValue, b: ModelValue): number {
  if (a === null || b === null) return Number(b === null) - Number(a === null);
  const x = typeof a === 'string' ? sortKey(kind, a) : a;
  const y = typeof b === 'string' ? sortKey(kind, b) : b;
  return x < y ? -1 : Number(x > y);
}

/** Equal for rows that GROUP BY, DISTINCT and unique keys treat as equal. */
export function rowKey(kinds: readonly Kind[], row: ModelRow): string {
  const keyOf = (value: ModelValue, at: number): string =>
    typeof value === 'string' ? `'${sortKey(kinds[at] as Kind, value)}` : String(value);
  return row.map(keyOf).join('\n');
}

/** `dividend / divisor`, rounded half away from zero to a multiple of `step`. */
export function rounded(dividend: bigint, step: bigint, divisor = 1n): bigint {
  const sign = dividend < 0n ? -1n : 1n;
  const unit = step * divisor;
  return sign * ((2n * sign * dividend + unit) / (2n * unit)) * step;
}

/** A decimal number without trailing zeros. */
export function decimalText(unscaled: bigint, scale: number): string {
  const digits = String(unscaled < 0n ? -unscaled : unscaled).padStart(scale + 1, '0');
  const point = digits.length - scale;
  const fraction = digits.slice(point).replace(/0+$/, '');
  return `${unscaled < 0n ? '-' : ''}${digits.slice(0, point)}${fraction && `.${fraction}`}`;
}

export function valueText(value: ModelValue): string {
  if (value === null) return 'NULL';
  return typeof value === 'string' ? value : decimalText(value, 6);
}

/** A literal that has the SQL type of its kind. */
export function literalOf(kind: Kind, value: ModelValue): string {
  if (typeof value === 'string') return `'${value}'`;
  const text = valueText(value);
  if (value === null) return text;
  if (kind === 'double') return `${text}e0`;
  const [integer, fraction = ''] = text.split('.');
  return kind === 'decimal' ? `${integer}.${fraction.padEnd(2, '0')}` : text;
}

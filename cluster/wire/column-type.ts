import type { Datum } from '../shared/datum.ts';
import type { ColumnType } from '../shared/session.ts';

/** MySQL's type codes. Source: `enum_field_types`. */
export const FIELD = {
  decimal: 0x00,
  tiny: 0x01,
  short: 0x02,
  long: 0x03,
  float: 0x04,
  double: 0x05,
  null: 0x06,
  timestamp: 0x07,
  longLong: 0x08,
  int24: 0x09,
  date: 0x0a,
  time: 0x0b,
  datetime: 0x0c,
  year: 0x0d,
  varchar: 0x0f,
  bit: 0x10,
  json: 0xf5,
  newDecimal: 0xf6,
  enum: 0xf7,
  set: 0xf8,
  tinyBlob: 0xf9,
  mediumBlob: 0xfa,
  longBlob: 0xfb,
  blob: 0xfc,
  varString: 0xfd,
  string: 0xfe,
  geometry: 0xff,
} as const;

export const FIELD_FLAG = { notNull: 1, blob: 16, unsigned: 32, binary: 128, enum: 256 } as const;

/** Collation of text. */
export const UTF8MB4_BIN = 46;
/** Collation of everything that is not text. */
export const BINARY_COLLATION = 63;
/** Maximum bytes per character in utf8mb4; lengths are reported in bytes. */
const BYTES_PER_CHARACTER = 4;
/** Length reported for a type whose maximum does not fit. */
const LONGEST = 0xffff_ffff;
/** Decimals of a DATETIME without a fixed fractional precision. */
const MOST_DIGITS = 6;
/** Decimals of a DOUBLE without a fixed scale. */
const FLOATING = 31;

/** A type on the wire: code, flags, and the sizes that a client needs to lay out columns. */
export interface WireType {
  readonly field: number;
  readonly flags: number;
  readonly collation: number;
  /** Bytes of the longest value as text. */
  readonly length: number;
  readonly decimals: number;
  /** A string of bytes, one character each. */
  readonly bytes: boolean;
}

const FIELD_OF: ReadonlyMap<string, number> = new Map([
  ['TINYINT', FIELD.tiny],
  ['SMALLINT', FIELD.short],
  ['MEDIUMINT', FIELD.int24],
  ['INT', FIELD.long],
  ['BIGINT', FIELD.longLong],
  ['YEAR', FIELD.year],
  ['FLOAT', FIELD.float],
  ['DOUBLE', FIELD.double],
  ['DECIMAL', FIELD.newDecimal],
  ['DATE', FIELD.date],
  ['TIME', FIELD.time],
  ['DATETIME', FIELD.datetime],
  ['TIMESTAMP', FIELD.timestamp],
  ['CHAR', FIELD.string],
  ['ENUM', FIELD.string],
  ['BINARY', FIELD.string],
  ['VARCHAR', FIELD.varString],
  ['VARBINARY', FIELD.varString],
  ['BIT', FIELD.bit],
  ['JSON', FIELD.json],
  ['NULL', FIELD.null],
]);

/** How a value of `type` is encoded. */
export function wireType(type: ColumnType): WireType {
  const bytes = /BINARY|BLOB|BIT/.test(type.name);
  const field = FIELD_OF.get(type.name) ?? FIELD.blob;
  const text = type.kind === 'string' && !bytes && field !== FIELD.json;
  const unsigned = type.unsigned ? FIELD_FLAG.unsigned : 0;
  const blob = field === FIELD.blob ? FIELD_FLAG.blob : 0;
  const members = type.name === 'ENUM' ? FIELD_FLAG.enum : 0;
  return {
    field,
    flags: unsigned | blob | members | (text ? 0 : FIELD_FLAG.binary),
    collation: text ? UTF8MB4_BIN : BINARY_COLLATION,
    length: Math.min(text ? type.length * BYTES_PER_CHARACTER : lengthOf(type), LONGEST),
    decimals: type.kind === 'real' ? FLOATING : type.scale < 0 ? MOST_DIGITS : type.scale,
    bytes,
  };
}

/** A decimal's sign and point come on top of its digits. */
function lengthOf({ kind, length, scale }: ColumnType): number {
  return kind === 'decimal' ? length + 1 + (scale > 0 ? 1 : 0) : length;
}

const BIGINT: ColumnType = { kind: 'int', name: 'BIGINT', unsigned: false, length: 20, scale: 0 };
const TEXT: ColumnType = { ...BIGINT, kind: 'string', name: 'VARCHAR', length: 256 };

/**
 * The type of a column without a plan, as in SHOW statements. Integers are BIGINT, and everything
 * else is a string.
 */
export function guessedType(rows: readonly (readonly Datum[])[], column: number): ColumnType {
  const values = rows.map((row) => row[column] ?? null).filter((value) => value !== null);
  const areWhole = values.every((value) => typeof value === 'number' || typeof value === 'bigint');
  return areWhole && values.length > 0 ? BIGINT : TEXT;
}

import { notSimulated } from '../../shared/errors.ts';
import type { StorageKind } from '../../shared/key.ts';
import type { DataType } from '../sql/ast/ast.ts';

/** The families of types that behave alike in expressions. `null` is the type of a bare NULL. */
export type TypeKind =
  | 'int'
  | 'decimal'
  | 'real'
  | 'string'
  | 'datetime'
  | 'date'
  | 'time'
  | 'null';

/** The values of COERCIBILITY(), which rank where a collation comes from. */
export const Coercibility = {
  explicit: 0,
  none: 1,
  implicit: 2,
  system: 3,
  literal: 4,
  number: 5,
  null: 6,
} as const;

export type Coercibility = (typeof Coercibility)[keyof typeof Coercibility];

/** A MySQL type, of a column or of an expression. */
export interface SqlType {
  readonly kind: TypeKind;
  /** MySQL's name in upper case: BIGINT, VARCHAR, TIMESTAMP, … */
  readonly name: string;
  readonly unsigned: boolean;
  /** Characters of a string, digits of a decimal, display width of an integer. */
  readonly length: number;
  /** Fractional digits, of a number or of seconds; -1 for as many as needed. */
  readonly scale: number;
  /** Values are in UTC, as in TIMESTAMP columns, instead of the session's time zone. */
  readonly utc?: true;
  /** A decimal whose values keep their own scale, up to `scale`. */
  readonly ownDigits?: true;
  /** A double that is shown with `scale` digits: the result of an aggregate, PI(). */
  readonly fixed?: true;
  /** A binary string: every character is one byte, and trailing spaces are significant. */
  readonly bytes?: true;
  /** A JSON document in its stored form (`json-document.ts`), which only looks like a string. */
  readonly json?: true;
  /** The 1 or 0 of a predicate, which is true or false in JSON. */
  readonly truth?: true;
  /** A hex or bit literal such as 0x41, which is a number in numeric context. */
  readonly digits?: true;
  /** The collation of a string; undefined means utf8mb4_bin. */
  readonly collation?: string | undefined;
  /** The lowest coercibility decides an operation's collation; undefined means a column's. */
  readonly coercibility?: Coercibility;
  /** The members of an ENUM, in order. In numeric context each is its index, from 1. */
  readonly members?: readonly string[];
  /** Strings with a value in numeric context: DAYNAME's results, and ENUMs chosen by IF. */
  readonly numbers?: ReadonlyMap<string, number>;
}

function type(kind: TypeKind, name: string, length: number, scale = 0): SqlType {
  return { kind, name, unsigned: false, length, scale };
}

/** BIGINT, the type of integer expressions. */
export const BIGINT = type('int', 'BIGINT', 20);
export const UNSIGNED_BIGINT: SqlType = { ...BIGINT, unsigned: true };
export const TRUTH: SqlType = { ...BIGINT, truth: true };
export const DOUBLE = type('real', 'DOUBLE', 22, -1);
export const TEXT = type('string', 'VARCHAR', 16_777_216);
export const LONGTEXT = type('string', 'LONGTEXT', 4_294_967_295);
export const JSON_TYPE: SqlType = { ...LONGTEXT, name: 'JSON', json: true };
/** The type of a string literal, which has the collation of its connection. */
export const LITERAL_TEXT: SqlType = { ...TEXT, coercibility: Coercibility.literal };
/** The type of a binary string expression. */
export const BYTES: SqlType = { ...type('string', 'VARBINARY', 16_777_216), bytes: true };
/** The type of x'41' and b'1000001'. */
export const DIGITS: SqlType = {
  ...BYTES,
  digits: true,
  unsigned: true,
  coercibility: Coercibility.literal,
};
export const NULL_TYPE = type('null', 'NULL', 0);
/** DATETIME with microseconds. */
export const DATETIME = type('datetime', 'DATETIME', 26, 6);
export const DATE = type('date', 'DATE', 10);
/** TIME with microseconds. */
export const TIME = type('time', 'TIME', 15, 6);

/** Maximum precision and scale of a DECIMAL. */
export const MAX_DECIMAL_DIGITS = 65;
export const MAX_DECIMAL_SCALE = 30;
/** Maximum precision of a DECIMAL stored as a scaled 64-bit integer; wider ones are strings. */
export const MAX_INT_DIGITS = 18;

/** DECIMAL(length, scale), clipped to MySQL's limits. */
export function decimalType(length: number, scale: number): SqlType {
  const digits = Math.min(Math.max(length, scale, 1), MAX_DECIMAL_DIGITS);
  return type('decimal', 'DECIMAL', digits, Math.min(scale, MAX_DECIMAL_SCALE));
}

/** The kind of column that stores values of a type. */
export function storageKind(of: SqlType): StorageKind {
  if (of.kind === 'real') return 'real';
  if (of.kind === 'decimal') {
    return of.length <= MAX_INT_DIGITS && of.ownDigits !== true ? 'int' : 'string';
  }
  return of.kind === 'string' || of.kind === 'null' ? 'string' : 'int';
}

/** Whether values above 2^63 - 1 are stored as negative numbers, as in BIGINT UNSIGNED. */
export function isWrapped(of: SqlType): boolean {
  return of.kind === 'int' && of.unsigned && (of.name === 'BIGINT' || of.name === 'BIT');
}

const INTEGER_BITS: ReadonlyMap<string, readonly [bits: number, signed: number, unsigned: number]> =
  new Map([
    ['TINYINT', [8, 4, 3]],
    ['SMALLINT', [16, 6, 5]],
    ['MEDIUMINT', [24, 9, 8]],
    ['INT', [32, 11, 10]],
    ['BIGINT', [64, 20, 20]],
  ]);

/** Smallest and largest value of an integer type. */
export function integerRange(of: SqlType): readonly [low: bigint, high: bigint] {
  if (of.name === 'YEAR') return [0n, 2155n];
  const bits = BigInt(of.name === 'BIT' ? of.length : (INTEGER_BITS.get(of.name)?.[0] ?? 64));
  return of.unsigned ? [0n, (1n << bits) - 1n] : [-(1n << (bits - 1n)), (1n << (bits - 1n)) - 1n];
}

/** Digits of the decimal that holds every value of an integer type. */
export function digitsOf({ name }: SqlType): number {
  return name === 'YEAR' ? 4 : (INTEGER_BITS.get(name)?.[2] ?? 20);
}

/** Bytes of each size of TEXT and of BLOB. */
const SIZES = Object.entries({ TINY: 255, '': 65_535, MEDIUM: 16_777_215, LONG: 4_294_967_295 });
const TEXT_LENGTHS: ReadonlyMap<string, number> = new Map(
  ['TEXT', 'BLOB'].flatMap((kind) => SIZES.map(([size, bytes]) => [size + kind, bytes])),
);

/** The type of a column definition. Throws 1235 for types that are not simulated. */
export function typeOf(data: DataType): SqlType {
  const { name } = data;
  const integer = INTEGER_BITS.get(name);
  if (integer !== undefined) {
    const width = data.length ?? (data.unsigned ? integer[2] : integer[1]);
    return { ...type('int', name, width), unsigned: data.unsigned };
  }
  const text = TEXT_LENGTHS.get(name);
  if (text !== undefined) return stringType(...smallestLobType(data, text));
  switch (name) {
    case 'DECIMAL':
      return { ...decimalType(data.length || 10, data.scale ?? 0), unsigned: data.unsigned };
    case 'FLOAT':
    case 'DOUBLE':
      return realType(data);
    case 'CHAR':
    case 'BINARY':
      return stringType(name, data.length ?? 1);
    case 'VARCHAR':
    case 'VARBINARY':
      return stringType(name, data.length ?? 65_535);
    case 'ENUM': {
      const members = data.members.map((member) => member.trimEnd());
      const length = Math.max(...members.map((member) => [...member].length));
      return { ...type('string', name, length), members };
    }
    case 'DATETIME':
      return type('datetime', name, 19 + fraction(data), data.length ?? 0);
    case 'TIMESTAMP':
      return { ...type('datetime', name, 19 + fraction(data), data.length ?? 0), utc: true };
    case 'TIME':
      return type('time', name, 10 + fraction(data), data.length ?? 0);
    case 'DATE':
      return DATE;
    case 'YEAR':
      return type('int', name, 4);
    case 'BIT':
      return { ...type('int', name, data.length ?? 1), unsigned: true };
    case 'JSON':
      return JSON_TYPE;
    case 'SIGNED':
    case 'UNSIGNED':
      return name === 'SIGNED' ? BIGINT : UNSIGNED_BIGINT;
    default:
      throw notSimulated(`the type ${name}${name === 'SET' ? ': declare VARCHAR' : ''}`);
  }
}

/** TEXT(100) is the smallest TEXT type that holds 100 characters; BLOB(100), 100 bytes. */
function smallestLobType(
  { name, length = 0 }: DataType,
  longest: number,
): [name: string, length: number] {
  if (length === 0 || !/^(?:TEXT|BLOB)$/.test(name)) return [name, longest];
  const bytes = length * (name === 'TEXT' ? 4 : 1);
  const fitting = [...TEXT_LENGTHS].filter(
    ([each, capacity]) => each.endsWith(name) && capacity >= bytes,
  );
  return fitting[0] ?? [name, longest];
}

function stringType(name: string, length: number): SqlType {
  const text = type('string', name, length);
  return /BINARY|BLOB/.test(name) ? { ...text, bytes: true } : text;
}

/** FLOAT(30) is a DOUBLE; only with a scale does the length limit the digits. */
function realType({ name, length, scale, unsigned }: DataType): SqlType {
  if (scale !== undefined) return { ...type('real', name, length ?? 0, scale), unsigned };
  const short = name === 'FLOAT' && (length ?? 0) <= 24;
  return { ...type('real', short ? name : 'DOUBLE', short ? 12 : 22, -1), unsigned };
}

function fraction(data: DataType): number {
  return data.length === undefined || data.length === 0 ? 0 : data.length + 1;
}

/** The type as SHOW and DESC print it: `bigint(20) unsigned`. */
export function typeText(of: SqlType): string {
  const name = of.name.toLowerCase();
  const unsigned = of.unsigned && of.name !== 'BIT' ? ' unsigned' : '';
  switch (of.kind) {
    case 'int':
      return `${name}(${of.length})${unsigned}`;
    case 'decimal':
      return `${name}(${of.length},${of.scale})${unsigned}`;
    case 'string':
      if (of.members !== undefined) {
        const quoted = of.members.map((member) => `'${member.replaceAll("'", "''")}'`);
        return `${name}(${quoted.join(',')})`;
      }
      return TEXT_LENGTHS.has(of.name) || of.json === true ? name : `${name}(${of.length})`;
    case 'datetime':
    case 'time':
      return of.scale === 0 ? name : `${name}(${of.scale})`;
    case 'real':
      return (of.scale < 0 ? name : `${name}(${of.length},${of.scale})`) + unsigned;
    default:
      return name + unsigned;
  }
}

import { ER } from '../../../base/error-codes.ts';
import { notSimulated, SqlError } from '../../shared/errors.ts';
import type { ColumnDefinition, DataType, Expression, IndexDefinition } from '../sql/ast/ast.ts';
import { type ColumnInfo, type IndexInfo, ROW_ID } from './catalog.ts';
import { MAX_DECIMAL_DIGITS, MAX_DECIMAL_SCALE } from './catalog-type.ts';
import { checkComment, checkName } from './check-name.ts';

/** Maximum length of each character and binary type. */
const MAX_LENGTHS: ReadonlyMap<string, number> = new Map([
  ['CHAR', 255],
  ['BINARY', 255],
  ['VARCHAR', 16_383],
  ['VARBINARY', 65_535],
]);

/** Types whose length is a fractional seconds precision. */
const WITH_SECONDS: ReadonlySet<string> = new Set(['DATETIME', 'TIMESTAMP', 'TIME']);

/** Types that can be CURRENT_TIMESTAMP. */
const HOLDS_NOW = /^(?:DATETIME|TIMESTAMP)$/;

const FLOAT_DIGITS = 53;

/** CURRENT_TIMESTAMP is valid only for DATETIME and TIMESTAMP, with the same precision. */
function isWrongNow({ name: type, length = 0 }: DataType, value: Expression | undefined): boolean {
  if (value?.kind !== 'function' || !/^(?:NOW|CURRENT_TIMESTAMP|LOCALTIME)/.test(value.name)) {
    return false;
  }
  const [digits] = value.args;
  const given = digits?.kind === 'literal' ? Number(digits.value) : 0;
  return !HOLDS_NOW.test(type) || given !== length;
}

/** Validates a column definition. Throws 1063, 1074, 1101, 1235, 1291, 1426, … */
export function checkColumn(column: ColumnDefinition): void {
  const { name, type, defaultValue, onUpdate, comment } = column;
  const { length = 0, scale = 0 } = type;
  if (name.toLowerCase() === ROW_ID)
    throw new SqlError(ER.WRONG_COLUMN_NAME, `Incorrect column name '${name}'`);
  checkName('column', name);
  checkComment('field', name, comment);
  const longest = MAX_LENGTHS.get(type.name);
  if (longest !== undefined && length > longest) {
    const text = `Column length too big for column '${name}' (max = ${longest})`;
    throw new SqlError(ER.TOO_BIG_FIELDLENGTH, `${text}; use BLOB or TEXT instead`);
  }
  if (type.name === 'FLOAT' && type.scale === undefined && length > FLOAT_DIGITS) {
    throw new SqlError(ER.WRONG_FIELD_SPEC, `Incorrect column specifier for column '${name}'`);
  }
  if (type.name === 'DOUBLE' && length > 0 && type.scale === undefined) {
    const manual = 'check the manual that corresponds to your MySQL server version';
    const text = `You have an error in your SQL syntax; ${manual} for the right syntax to use`;
    throw new SqlError(ER.SYNTAX_ERROR, text);
  }
  if (type.name === 'DECIMAL') checkDigits(name, length || 10, scale);
  if (/^(?:FLOAT|DOUBLE)$/.test(type.name) && scale > length) throw moreDigits(name);
  if (type.name === 'BIT') checkBits(name, type.length ?? 1);
  if (type.name === 'YEAR' && length !== 0 && length !== 4) {
    throw new SqlError(ER.INVALID_YEAR_COLUMN_LENGTH, 'Supports only YEAR or YEAR(4) column');
  }
  if (WITH_SECONDS.has(type.name) && length > 6) {
    throw new SqlError(
      ER.TOO_BIG_PRECISION,
      `Too-big precision ${length} specified for '${name}'. Maximum is 6.`,
    );
  }
  if (isWrongNow(type, defaultValue)) {
    throw new SqlError(ER.INVALID_DEFAULT, `Invalid default value for '${name}'`);
  }
  if (onUpdate !== undefined && (!HOLDS_NOW.test(type.name) || isWrongNow(type, onUpdate))) {
    throw new SqlError(ER.INVALID_ON_UPDATE, `Invalid ON UPDATE clause for '${name}' column`);
  }
  if (type.zerofill) throw notSimulated('ZEROFILL');
}

function checkBits(name: string, bits: number): void {
  if (bits === 0) throw new SqlError(ER.INVALID_FIELD_SIZE, `Invalid size for column '${name}'.`);
  if (bits <= 64) return;
  throw new SqlError(
    ER.TOO_BIG_DISPLAYWIDTH,
    `Display width out of range for column '${name}' (max = 64)`,
  );
}

/** Validates DECIMAL(digits, scale) of a column or a CAST; `name` is used in the error. */
export function checkDigits(name: string, digits: number, scale: number): void {
  if (digits > MAX_DECIMAL_DIGITS) {
    const text = `Too-big precision ${digits} specified for '${name}'`;
    throw new SqlError(ER.TOO_BIG_PRECISION, `${text}. Maximum is ${MAX_DECIMAL_DIGITS}.`);
  }
  if (scale > MAX_DECIMAL_SCALE) {
    const text = `Too big scale ${scale} specified for column '${name}'`;
    throw new SqlError(ER.TOO_BIG_SCALE, `${text}. Maximum is ${MAX_DECIMAL_SCALE}.`);
  }
  if (scale > digits) throw moreDigits(name);
}

function moreDigits(name: string): SqlError {
  const text = 'For float(M,D), double(M,D) or decimal(M,D), M must be >= D';
  return new SqlError(ER.M_BIGGER_THAN_D, `${text} (column '${name}').`);
}

/** Maximum key length, bytes. */
const MAX_KEY_BYTES = 3072;

/** Key size of each fixed-length type, bytes. */
const BYTES_OF: Readonly<Record<string, number>> = {
  TINYINT: 1,
  SMALLINT: 2,
  MEDIUMINT: 3,
  INT: 4,
  BIGINT: 8,
  YEAR: 1,
  FLOAT: 4,
  DOUBLE: 8,
  DATE: 3,
  TIME: 3,
  DATETIME: 8,
  TIMESTAMP: 4,
};

/**
 * A key part's prefix length; undefined for the whole column. Throws 1071, 1089, 1167, 1170 or 1391
 * if it is invalid.
 */
function prefixOf(column: ColumnInfo, length: number | undefined): number | undefined {
  const { name, type } = column;
  if (type.json === true) {
    throw new SqlError(
      ER.JSON_USED_AS_KEY,
      `JSON column '${name}' cannot be used in key specification.`,
    );
  }
  const isLong = /TEXT|BLOB/.test(type.name);
  const isText = isLong || (type.kind === 'string' && type.members === undefined);
  if (isText && type.length === 0) {
    throw new SqlError(ER.WRONG_KEY_COLUMN, `The used storage engine can't index column '${name}'`);
  }
  if (length === undefined) {
    if (!isLong) return undefined;
    const detail = 'used in key specification without a key length';
    throw new SqlError(ER.BLOB_KEY_WITHOUT_LENGTH, `BLOB/TEXT column '${name}' ${detail}`);
  }
  if (isText && length === 0) {
    throw new SqlError(ER.KEY_PART_0, `Key part '${name}' length cannot be 0`);
  }
  if (!isText || (!isLong && length > type.length)) {
    throw new SqlError(
      ER.WRONG_SUB_KEY,
      "Incorrect prefix key; the used key part isn't a string, the used length is longer than " +
        "the key part, or the storage engine doesn't support unique prefix keys",
    );
  }
  if (length * widthOf(column) > MAX_KEY_BYTES) throw tooLong(length * widthOf(column));
  return length === type.length && !isLong ? undefined : length;
}

/** The prefix lengths of all parts of a key. */
export function prefixesOf(key: readonly ColumnInfo[], { parts }: IndexDefinition): Prefixes {
  const prefixes = key.map((column, i) => prefixOf(column, parts[i]?.length));
  checkKeyLength(key, prefixes);
  return prefixes;
}

type Prefixes = IndexInfo['prefixes'];

/** Throws 1071, 1170 or 3152 if a key is no longer valid after a change of its columns. */
export function checkKey(key: readonly ColumnInfo[], prefixes: Prefixes): void {
  for (const [i, column] of key.entries()) {
    if (prefixes[i] === undefined || column.type.json === true) prefixOf(column, undefined);
  }
  checkKeyLength(key, prefixes);
}

/** Throws 1071 if the total length of a key's parts is too large. */
function checkKeyLength(key: readonly ColumnInfo[], prefixes: Prefixes): void {
  let sum = 0;
  for (const [i, column] of key.entries()) {
    sum += bytesOf(column, prefixes[i]);
    if (sum > MAX_KEY_BYTES) throw tooLong(sum);
  }
}

function bytesOf(column: ColumnInfo, prefix: number | undefined): number {
  const { type } = column;
  if (type.kind === 'decimal') {
    return Math.floor(type.length / 9) * 4 + Math.floor(((type.length % 9) + 1) / 2);
  }
  if (type.name === 'BIT') return Math.ceil(type.length / 8);
  if (type.members !== undefined) return type.length;
  return BYTES_OF[type.name] ?? (prefix ?? type.length) * widthOf(column);
}

function widthOf({ type }: ColumnInfo): number {
  if (type.bytes === true) return 1;
  return type.collation?.startsWith('utf8_') === true ? 3 : 4;
}

function tooLong(bytes: number): SqlError {
  const text = `Specified key was too long (${bytes} bytes); max key length is ${MAX_KEY_BYTES} bytes`;
  return new SqlError(ER.TOO_LONG_KEY, text);
}

import { SqlError } from '../../shared/errors.ts';
import type { IndexDefinition, IndexPart } from '../sql/ast/ast.ts';
import type { ColumnInfo, IndexInfo } from './catalog.ts';

/** Most bytes of a key. */
const LONGEST_KEY = 3072;

/** Bytes that a value takes in a key at most, where its type has no length. */
const BYTES_OF: Readonly<Record<string, number>> = {
  ...{ TINYINT: 1, SMALLINT: 2, MEDIUMINT: 3, INT: 4, BIGINT: 8, YEAR: 1, FLOAT: 4, DOUBLE: 8 },
  ...{ DATE: 3, TIME: 3, DATETIME: 8, TIMESTAMP: 4 },
};

/**
 * How many characters of a column are named, if not all. Throws 1071, 1089, 1167, 1170, 1391 where
 * a key cannot hold them.
 */
function prefixOf(column: ColumnInfo, { length }: IndexPart): number | undefined {
  const { name, type } = column;
  const isLong = /TEXT|BLOB/.test(type.name);
  const isText = isLong || (type.kind === 'string' && type.members === undefined);
  if (isText && type.length === 0) {
    throw new SqlError(1167, `The used storage engine can't index column '${name}'`);
  }
  if (length === undefined) {
    if (!isLong) return undefined;
    const place = 'used in key specification without a key length';
    throw new SqlError(1170, `BLOB/TEXT column '${name}' ${place}`);
  }
  if (isText && length === 0) {
    throw new SqlError(1391, `Key part '${name}' length cannot be 0`);
  }
  if (!isText || (!isLong && length > type.length)) {
    throw new SqlError(
      1089,
      "Incorrect prefix key; the used key part isn't a string, the used length is longer than " +
        "the key part, or the storage engine doesn't support unique prefix keys",
    );
  }
  if (length * widthOf(column) > LONGEST_KEY) throw tooLong(length * widthOf(column));
  return length === type.length && !isLong ? undefined : length;
}

/** The same of all columns of a key. */
export function prefixesOf(key: readonly ColumnInfo[], { parts }: IndexDefinition): Prefixes {
  const prefixes = key.map((column, i) => prefixOf(column, parts[i] as IndexPart));
  checkKeyLength(key, prefixes);
  return prefixes;
}

type Prefixes = IndexInfo['prefixes'];

/** Throws 1071 where the parts of a key are too long together. */
export function checkKeyLength(key: readonly ColumnInfo[], prefixes: Prefixes): void {
  let sum = 0;
  for (const [i, column] of key.entries()) {
    sum += bytesOf(column, prefixes[i]);
    if (sum > LONGEST_KEY) throw tooLong(sum);
  }
}

function bytesOf(column: ColumnInfo, prefix: number | undefined): number {
  const { type } = column;
  if (type.kind === 'decimal') {
    return Math.floor(type.length / 9) * 4 + Math.floor(((type.length % 9) + 1) / 2);
  }
  if (type.members !== undefined) return type.length;
  return BYTES_OF[type.name] ?? (prefix ?? type.length) * widthOf(column);
}

function widthOf({ type }: ColumnInfo): number {
  if (type.bytes === true) return 1;
  return type.collation?.startsWith('utf8_') === true ? 3 : 4;
}

function tooLong(bytes: number): SqlError {
  const text = `Specified key was too long (${bytes} bytes); max key length is ${LONGEST_KEY} bytes`;
  return new SqlError(1071, text);
}

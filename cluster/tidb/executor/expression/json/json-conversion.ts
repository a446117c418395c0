/** Conversions between JSON and the other SQL types. Source: TiDB `expression/builtin_cast.go`. */
import { toInt } from '../../../../shared/datum.ts';
import { BIGINT, DOUBLE, type SqlType, TEXT } from '../../../schema/catalog-type.ts';
import { base64 } from '../functions/base64.ts';
import { type Value, valueText } from '../value.ts';
import {
  isScalar,
  type Json,
  type JsonScalar,
  jsonDouble,
  jsonText,
  parseJson,
  readJson,
} from './json-document.ts';

/** MySQL's type codes, which are part of a binary string's text in JSON. */
const BINARY_CODES: Readonly<Record<string, number>> = {
  BIT: 16,
  VARBINARY: 15,
  TINYBLOB: 249,
  MEDIUMBLOB: 250,
  LONGBLOB: 251,
  BLOB: 252,
  BINARY: 254,
};
/** The code of a binary string that is not a column. */
const VAR_STRING = 253;

/** A value as part of a document: a string becomes a JSON string, and NULL becomes null. */
export function toJson(value: Value, type: SqlType): Json {
  if (value === null) return { type: 'NULL', text: 'null' };
  if (type.json === true) return readJson(value as string);
  if (type.bytes === true) return binaryJson(value as string, type);
  switch (type.kind) {
    case 'int': {
      if (type.truth === true) return { type: 'BOOLEAN', text: String(value !== 0) };
      const isUnsigned = type.unsigned || type.name === 'YEAR';
      return { type: isUnsigned ? 'UNSIGNED INTEGER' : 'INTEGER', text: String(value) };
    }
    case 'real':
      return jsonDouble(Number(value));
    case 'decimal':
      return jsonDouble(Number(valueText(value, type)));
    case 'date':
      return { type: 'DATE', text: valueText(value, type) };
    case 'datetime':
    case 'time': {
      const text = valueText(value, { ...type, scale: 6 });
      return { type: type.kind === 'time' ? 'TIME' : 'DATETIME', text };
    }
    default:
      return { type: 'STRING', text: value as string };
  }
}

/** Like `toJson`, for aggregates and columns, which see TRUE as 1 and a BIT as its bytes. */
export function datumToJson(value: Value, type: SqlType): Json {
  if (value !== null && type.name === 'BIT') return binaryJson(valueText(value, type), type);
  return toJson(value, type.truth === true ? BIGINT : type);
}

/** A value as a whole document: a string is parsed. Throws 3140. */
export function toDocument(value: Value, type: SqlType): Json {
  const isText = typeof value === 'string' && type.json !== true && type.bytes !== true;
  return isText ? parseJson(value) : toJson(value, type);
}

function binaryJson(bytes: string, { name, coercibility, length }: SqlType): JsonScalar {
  const isComputed = coercibility !== undefined || (name === 'VARBINARY' && length > 0xffff);
  const code = isComputed ? VAR_STRING : BINARY_CODES[name];
  const text = `base64:type${code}:${base64(bytes).replaceAll('\n', '')}`;
  return { type: name === 'BIT' ? 'BIT' : 'BLOB', text };
}

/**
 * The SQL value from which a document is converted to a number or a time. For an array, an object
 * or null that is its text, which then fails to convert like any other such string.
 */
export function fromJson(stored: string): [value: number | bigint | string, type: SqlType] {
  const json = readJson(stored);
  if (!isScalar(json)) return [jsonText(stored), TEXT];
  const { type, text } = json;
  if (type === 'BOOLEAN') return [text === 'true' ? 1 : 0, BIGINT];
  if (type === 'DOUBLE') return [Number(text), DOUBLE];
  return type.endsWith('INTEGER') ? [toInt(BigInt(text)), BIGINT] : [text, TEXT];
}

/** Order and containment of JSON documents. Source: TiDB `types/json_binary_functions.go`. */
import { encodeBytes } from '../bytes.ts';
import { parseTime } from '../dates/parse-datetime.ts';
import { fromBase64 } from '../functions/base64.ts';
import {
  isJsonNumber,
  isScalar,
  type Json,
  type JsonObject,
  type JsonScalar,
  jsonType,
  membersOf,
} from './json-document.ts';

/** Documents of different types sort by these ranks. */
const RANKS: Readonly<Record<ReturnType<typeof jsonType>, number>> = {
  NULL: 0,
  INTEGER: 1,
  'UNSIGNED INTEGER': 1,
  DOUBLE: 1,
  STRING: 2,
  OBJECT: 3,
  ARRAY: 4,
  BOOLEAN: 5,
  DATE: 6,
  TIME: 7,
  DATETIME: 8,
  BIT: 9,
  BLOB: 10,
};

/** An integer and a double that are closer than this are equal. */
const EPSILON = 1e-8;

/** Negative, zero or positive. */
export function compareJson(a: Json, b: Json): number {
  const byType = RANKS[jsonType(a)] - RANKS[jsonType(b)];
  if (byType !== 0) return byType;
  if (isScalar(a)) return compareScalars(a, b as JsonScalar);
  if (Array.isArray(a)) return compareArrays(a, b as Json[]);
  const other = b as JsonObject;
  return a.size - other.size || compareArrays(namesAndValues(a), namesAndValues(other));
}

function compareArrays(a: readonly Json[], b: readonly Json[]): number {
  for (let i = 0; i < a.length && i < b.length; i++) {
    const sign = compareJson(a[i] as Json, b[i] as Json);
    if (sign !== 0) return sign;
  }
  return a.length - b.length;
}

function namesAndValues(object: JsonObject): Json[] {
  return membersOf(object).flatMap(([text, value]): Json[] => [{ type: 'STRING', text }, value]);
}

function compareScalars(a: JsonScalar, b: JsonScalar): number {
  if ((a.type === 'DOUBLE') !== (b.type === 'DOUBLE')) {
    const distance = Number(a.text) - Number(b.text);
    return Math.abs(distance) < EPSILON ? 0 : Math.sign(distance);
  }
  const [x, y] = [sortValue(a), sortValue(b)];
  return x < y ? -1 : x > y ? 1 : 0;
}

function sortValue(scalar: JsonScalar): number | bigint | string {
  const { type, text } = scalar;
  if (isJsonNumber(scalar)) return type === 'DOUBLE' ? Number(text) : BigInt(text);
  if (type === 'TIME') return parseTime(text).us ?? 0;
  if (type === 'BLOB' || type === 'BIT') return fromBase64(text.replace(/.*:/, '')) ?? '';
  return encodeBytes(text);
}

/** JSON_CONTAINS. */
export function containsJson(whole: Json, part: Json): boolean {
  if (isScalar(whole)) return compareJson(whole, part) === 0;
  if (Array.isArray(whole)) {
    if (Array.isArray(part)) return part.every((each) => containsJson(whole, each));
    return whole.some((each) => containsJson(each, part));
  }
  if (!(part instanceof Map)) return false;
  return [...part].every(([name, value]) => {
    const own = whole.get(name);
    return own !== undefined && containsJson(own, value);
  });
}

/**
 * JSON documents, and the string in which columns and expressions hold them.
 *
 * That *stored form* is the text that TiDB prints: members sorted by name, and a space after each
 * comma and colon. A scalar whose type does not follow from its text, such as a DATE or the DOUBLE
 * 1, is preceded by a mark. Marks start with a control character, which JSON text cannot contain.
 * Source: TiDB `types/json_binary.go`.
 */

import { ER } from '../../../../../base/error-codes.ts';
import { MAX_SIGNED, MAX_UNSIGNED } from '../../../../shared/datum.ts';
import { SqlError } from '../../../../shared/errors.ts';
import { encodeBytes } from '../bytes.ts';

/** The types that need a mark, by the mark's letter. */
const MARKED = {
  F: 'DOUBLE',
  U: 'UNSIGNED INTEGER',
  D: 'DATE',
  S: 'DATETIME',
  T: 'TIME',
  L: 'BLOB',
  B: 'BIT',
} as const;
type Letter = keyof typeof MARKED;

export interface JsonScalar {
  /** As JSON_TYPE names it. */
  readonly type: 'NULL' | 'BOOLEAN' | 'INTEGER' | 'STRING' | (typeof MARKED)[Letter];
  /** Its text, without quotes or escapes. */
  readonly text: string;
}

export type JsonObject = Map<string, Json>;
/** Every node is an object of its own, so that a path's result identifies its place. */
export type Json = JsonScalar | Json[] | JsonObject;

const MARK = '\u0001';
const MARKS = new RegExp(`${MARK}.`, 'g');
const NUMBER_MARKS = new RegExp(`${MARK}[FU]`, 'g');
const LETTERS: ReadonlyMap<string, string> = new Map(
  Object.entries(MARKED).map(([letter, type]) => [type, letter]),
);
const MAX_DEPTH = 100;

export function isScalar(json: Json): json is JsonScalar {
  return !Array.isArray(json) && !(json instanceof Map);
}

export function isJsonNumber({ type }: JsonScalar): boolean {
  return type === 'INTEGER' || type === 'UNSIGNED INTEGER' || type === 'DOUBLE';
}

/** The result of JSON_TYPE. */
export function jsonType(json: Json): JsonScalar['type'] | 'ARRAY' | 'OBJECT' {
  if (isScalar(json)) return json.type;
  return Array.isArray(json) ? 'ARRAY' : 'OBJECT';
}

export function jsonDouble(value: number): JsonScalar {
  return { type: 'DOUBLE', text: Object.is(value, -0) ? '-0' : String(value) };
}

/** An object's members in the order of their names' UTF-8 bytes. */
export function membersOf(object: JsonObject): [name: string, value: Json][] {
  const members = [...object].map((member) => ({ member, bytes: encodeBytes(member[0]) }));
  return members.sort((a, b) => (a.bytes < b.bytes ? -1 : 1)).map(({ member }) => member);
}

/** The text that a client sees. */
export function jsonText(stored: string): string {
  return stored.includes(MARK) ? stored.replace(MARKS, '') : stored;
}

/** A stored form that is the same for equal documents, such as those of 1 and 1.0. */
export function jsonKey(stored: string): string {
  return stored.replace(NUMBER_MARKS, '');
}

/** The stored form of a document. Throws 3157. */
export function storedJson(json: Json, depth = 0): string {
  if (depth > MAX_DEPTH) throw tooDeep();
  if (isScalar(json)) return storedScalar(json);
  if (Array.isArray(json)) return `[${json.map((each) => storedJson(each, depth + 1)).join(', ')}]`;
  const members = membersOf(json).map(
    ([name, value]) => `${quoteString(name)}: ${storedJson(value, depth + 1)}`,
  );
  return `{${members.join(', ')}}`;
}

function storedScalar(scalar: JsonScalar): string {
  const { type, text } = scalar;
  const letter = LETTERS.get(type);
  const isBare = isJsonNumber(scalar) || type === 'NULL' || type === 'BOOLEAN';
  const isEvident = letter === undefined || (type === 'DOUBLE' && !/^-?\d+$/.test(text));
  return (isEvident ? '' : MARK + letter) + (isBare ? text : quoteString(text));
}

/** The escapes in which TiDB differs from JavaScript. An escaped backslash stays as it is. */
const ESCAPES: Readonly<Record<string, string>> = {
  '\\b': '\\u0008',
  '\\f': '\\u000c',
  '\u2028': '\\u2028',
  '\u2029': '\\u2029',
};

function quoteString(text: string): string {
  return JSON.stringify(text).replace(/\\[\\bf]|[\u2028\u2029]/g, (each) => ESCAPES[each] ?? each);
}

/** Parses a client's JSON text. Throws 3140, 3157. */
export function parseJson(text: string): Json {
  if (text === '') throw invalidJson('The document is empty');
  try {
    // It only validates: its numbers would lose digits, and 1.0 its type.
    JSON.parse(text);
  } catch {
    throw invalidJson('The document root must not be followed by other values.');
  }
  return readJson(text);
}

/** Reads a stored form, or valid JSON text. */
export function readJson(stored: string): Json {
  return new Reader(stored).value(0);
}

function invalidJson(reason: string): SqlError {
  return new SqlError(ER.INVALID_JSON_TEXT, `Invalid JSON text: ${reason}`);
}

function tooDeep(): SqlError {
  return new SqlError(ER.JSON_DOCUMENT_TOO_DEEP, 'The JSON document exceeds the maximum depth.');
}

const SEPARATORS = /[\s,:]*/y;
const BARE_SCALAR = /[^\s,\]}]+/y;
const LONE_SURROGATE = /\p{Surrogate}/gu;

/** Reads text that is known to be valid, so it can skip separators without checking them. */
class Reader {
  private at = 0;

  constructor(private readonly text: string) {}

  value(depth: number): Json {
    if (depth > MAX_DEPTH) throw tooDeep();
    if (this.accept('[')) {
      const array: Json[] = [];
      while (!this.accept(']')) array.push(this.value(depth + 1));
      return array;
    }
    if (this.accept('{')) {
      const object: JsonObject = new Map();
      while (!this.accept('}')) object.set(this.string(), this.value(depth + 1));
      return object;
    }
    if (!this.accept(MARK)) return this.scalar();
    const type = MARKED[this.text[this.at++] as Letter];
    return { type, text: this.text[this.at] === '"' ? this.string() : this.match(BARE_SCALAR) };
  }

  private scalar(): JsonScalar {
    if (this.text[this.at] === '"') return { type: 'STRING', text: this.string() };
    const text = this.match(BARE_SCALAR);
    if (text === 'null') return { type: 'NULL', text };
    return text === 'true' || text === 'false' ? { type: 'BOOLEAN', text } : numberOf(text);
  }

  private string(): string {
    const { text, at: start } = this;
    let end = start + 1;
    while (text[end] !== '"') end += text[end] === '\\' ? 2 : 1;
    this.at = end + 1;
    const content: string = JSON.parse(text.slice(start, this.at));
    return content.replace(LONE_SURROGATE, '\ufffd');
  }

  private accept(character: string): boolean {
    this.match(SEPARATORS);
    if (this.text[this.at] !== character) return false;
    this.at++;
    return true;
  }

  private match(pattern: RegExp): string {
    pattern.lastIndex = this.at;
    const [found = ''] = pattern.exec(this.text) ?? [];
    this.at += found.length;
    return found;
  }
}

/** An integer that fits in 64 bits is exact; every other number is a double. */
function numberOf(text: string): JsonScalar {
  const whole = /^-?\d{1,20}$/.test(text) ? BigInt(text) : undefined;
  if (whole !== undefined && whole >= -MAX_SIGNED - 1n && whole <= MAX_UNSIGNED) {
    return { type: whole > MAX_SIGNED ? 'UNSIGNED INTEGER' : 'INTEGER', text: String(whole) };
  }
  if (Number.isFinite(Number(text))) return jsonDouble(Number(text));
  throw invalidJson(`strconv.ParseFloat: parsing "${text}": value out of range`);
}

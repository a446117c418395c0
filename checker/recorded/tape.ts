import { resized } from '../typed-arrays/growing.ts';
import { NIL, type RecordedScalar, type Scalars } from './scalars.ts';

/** The history is malformed; the message says where and why. */
export class HistoryError extends Error {}

/** Kinds of a node. */
export const SCALAR = 0;
export const LIST = 1;
export const MAP = 2;
/** A number too large for a code, such as a timestamp. It is interned only on demand. */
export const LONG = 3;

const FIRST_CAPACITY = 1024;

/**
 * One parsed value, such as an operation, flattened into two columns like the tape of simdjson. A
 * scalar is one node with its code. A list or map is a node that points past its last member,
 * followed by the members. One tape is reused for all operations, so parsing allocates no object
 * per operation.
 */
export class Tape {
  kinds: Uint8Array<ArrayBuffer>;
  /** For a scalar its code; for a list or map the index after its last node. */
  codes: Int32Array<ArrayBuffer>;
  length = 0;
  /** An integer beyond 2^53 is a decimal string. */
  private readonly longs: (number | string)[] = [];
  private longCount = 0;

  constructor(
    readonly scalars: Scalars,
    capacity = FIRST_CAPACITY,
  ) {
    this.kinds = new Uint8Array(capacity);
    this.codes = new Int32Array(capacity);
  }

  /** Empties the tape and reserves `capacity` nodes. */
  clear(capacity = 1): void {
    this.length = 0;
    this.longCount = 0;
    if (capacity > this.kinds.length) this.resize(capacity);
  }

  pushLong(value: number | string): void {
    this.longs[this.longCount] = value;
    this.push(LONG, this.longCount++);
  }

  push(kind: number, code: number): number {
    if (this.length === this.kinds.length) this.resize(this.length * 2);
    this.kinds[this.length] = kind;
    this.codes[this.length] = code;
    return this.length++;
  }

  /** Replaces the content with one value of another tape that has the same scalars. */
  copy(from: Tape, node: number): void {
    this.clear();
    for (let at = node, end = from.after(node); at < end; at++) {
      const kind = from.kinds[at] as number;
      const code = from.codes[at] as number;
      if (kind === LONG) this.pushLong(from.longAt(at));
      else this.push(kind, kind === SCALAR ? code : code - node);
    }
  }

  /** Appends a plain JSON value and returns its node. */
  pushPlain(value: unknown): number {
    if (typeof value !== 'object' || value === null) {
      return this.push(SCALAR, this.scalars.codeOf((value ?? null) as RecordedScalar));
    }
    const node = this.push(Array.isArray(value) ? LIST : MAP, 0);
    if (Array.isArray(value)) for (const one of value) this.pushPlain(one);
    else for (const pair of Object.entries(value)) for (const one of pair) this.pushPlain(one);
    this.codes[node] = this.length;
    return node;
  }

  /** The inverse of {@link pushPlain}; null if there is no such node. */
  plainAt(node: number): unknown {
    if (node < 0) return null;
    if (this.kinds[node] === LONG) return this.longAt(node);
    if (!this.isCollection(node)) return this.scalars.scalarOf(this.codeAt(node));
    const members: unknown[] = [];
    for (let at = node + 1; at < this.after(node); at = this.after(at))
      members.push(this.plainAt(at));
    if (this.kinds[node] === LIST) return members;
    const pairs = members.flatMap((key, i) => (i % 2 === 0 ? [[String(key), members[i + 1]]] : []));
    return Object.fromEntries(pairs);
  }

  /** The code of a scalar; a list or map is interned by its text. */
  codeAt(node: number): number {
    const code = this.codes[node] as number;
    if (this.kinds[node] === SCALAR) return code;
    if (this.kinds[node] === LONG) return this.scalars.codeOf(this.longAt(node));
    return this.scalars.codeOf(this.textAt(node, Number.POSITIVE_INFINITY));
  }

  /** The numeric value of a node; NaN if it is not a number. */
  numberAt(node: number): number {
    if (this.kinds[node] === LONG) {
      const long = this.longAt(node);
      return typeof long === 'number' ? long : Number.NaN;
    }
    return this.kinds[node] === SCALAR
      ? this.scalars.numberOf(this.codes[node] as number)
      : Number.NaN;
  }

  isCollection(node: number): boolean {
    // Nodes past the end are left over from an earlier value.
    if (node < 0 || node >= this.length) return false;
    return this.kinds[node] === LIST || this.kinds[node] === MAP;
  }

  /** Whether a node is a list of exactly `length` members. */
  isTuple(node: number, length: number): boolean {
    return this.isCollection(node) && this.kinds[node] === LIST && this.countIn(node) === length;
  }

  /** Whether a value is nil or absent. */
  isNil(node: number): boolean {
    return node < 0 || (this.kinds[node] === SCALAR && this.codes[node] === NIL);
  }

  /** The node after this one and everything in it. */
  after(node: number): number {
    const kind = this.kinds[node];
    return kind === LIST || kind === MAP ? (this.codes[node] as number) : node + 1;
  }

  /** The node of the value that a map has for a name; -1 if there is none. */
  memberOf(map: number, name: string): number {
    const code = this.scalars.codeOf(name);
    if (!this.isCollection(map)) return -1;
    for (let key = map + 1; key < this.after(map); key = this.after(key + 1)) {
      if (this.codeAt(key) === code) return key + 1;
    }
    return -1;
  }

  /** Number of direct children; a map has two for each entry. */
  countIn(node: number, end = this.after(node)): number {
    let count = 0;
    for (let at = node + 1; at < end; at = this.after(at)) count++;
    return count;
  }

  /** A node as EDN, truncated at about `limit` characters. */
  textAt(node: number, limit = 200): string {
    if (node < 0 || node >= this.length) return 'nil';
    if (!this.isCollection(node)) return this.scalars.literalOf(this.codeAt(node));
    const parts: string[] = [];
    let length = 0;
    for (let at = node + 1; at < this.after(node) && length < limit; at = this.after(at)) {
      // JSON has only strings as keys, so quotes around a key would carry no information.
      const isKey = this.kinds[node] === MAP && parts.length % 2 === 0;
      const part = isKey ? this.scalars.textOf(this.codeAt(at)) : this.textAt(at, limit - length);
      length += part.length + 1;
      parts.push(length < limit ? part : '…');
    }
    const text = parts.join(' ');
    return this.kinds[node] === MAP ? `{${text}}` : `[${text}]`;
  }

  /** The error for a node that does not have the expected shape. */
  unexpected(node: number, expected: string): HistoryError {
    return new HistoryError(`${expected}, got ${this.textAt(node)}`);
  }

  private longAt(node: number): number | string {
    return this.longs[this.codes[node] as number] as number | string;
  }

  private resize(capacity: number): void {
    this.kinds = resized(this.kinds, capacity);
    this.codes = resized(this.codes, capacity);
  }
}

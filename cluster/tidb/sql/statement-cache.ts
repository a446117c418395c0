/**
 * Caches parsed statements, so that SQL that differs only in its literals is not parsed again.
 *
 * Load generators send literal SQL that never repeats: `… WHERE account_id = "acc17"`, then
 * `"acc18"`. The first statement is parsed, and the cache keeps its tree and its *shape*: the
 * pieces of text between the free literals, those that affect nothing but a value. Later SQL has
 * that shape if it starts with the first piece, continues with a literal of the same type, then the
 * second piece, and so on to the end. Pieces are compared as plain memory, so a hit costs little
 * more than scanning the literals.
 *
 * Literals that affect more than a value (in a select list, where they name columns; LIMIT; ORDER
 * BY 1; type lengths; decimals and integers above BIGINT; SET; hints) are pinned by the parser and
 * stay part of a piece. So do whitespace and comments: programs repeat them exactly, and SQL that
 * does not simply has another shape.
 *
 * A hit is correct because a token depends only on the text from its first character on, the pieces
 * start and end at token boundaries of SQL that the parser accepted, and the literals between them
 * are read by the same scanner that the tokenizer uses.
 */

import { MAX_SIGNED } from '../../shared/datum.ts';
import type { Database } from '../../shared/profiles.ts';
import type { LiteralValue, Statement } from './ast/ast.ts';
import { isDigit, isQuote, LiteralScanner, type ScannedType } from './parser/literal-scanner.ts';
import { parse } from './parser/parser.ts';

/** Default number of shapes in a cache. */
const DEFAULT_CAPACITY = 512;
/** Maximum length of the prefix that selects a bucket. */
const PREFIX_LENGTH = 48;

/** The result of `lookup`. */
export interface CachedText {
  /** One statement, or several if the SQL separates them with `;`. */
  readonly statements: readonly Statement[];
  /** Literal values by ordinal, for this text. */
  readonly literals: readonly LiteralValue[];
  readonly parameterCount: number;
}

interface Entry {
  readonly statements: readonly Statement[];
  readonly parameterCount: number;
  /** The text around the literals; one more piece than `types` has entries. */
  readonly pieces: readonly string[];
  readonly types: readonly ScannedType[];
  readonly bucket: number;
  /** Clock value of the last use; the smallest is evicted. */
  usedAt: number;
}

/** An LRU cache of parsed SQL, keyed by shape. */
export class StatementCache {
  readonly #scanner = new LiteralScanner();
  /** Entries by the hash of their prefix, most recently hit first. */
  readonly #buckets = new Map<number, Entry[]>();
  #clock = 0;
  /** Shapes held now. */
  size = 0;
  /** Lookups served without parsing; `misses` counts those that ran the parser. */
  hits = 0;
  misses = 0;

  /** @param capacity number of shapes kept; at least 1 */
  constructor(
    private readonly capacity = DEFAULT_CAPACITY,
    private readonly dialect: Database = 'tidb',
  ) {}

  /** The trees of `text` and its literals. Throws ParseError; errors are not cached. */
  lookup(text: string): CachedText {
    const key = bucketOf(text);
    const bucket = this.#buckets.get(key) ?? [];
    for (let i = 0; i < bucket.length; i++) {
      const entry = bucket[i] as Entry;
      const literals = this.#match(entry, text);
      if (literals === undefined) continue;
      if (i > 0) moveToFront(bucket, i);
      entry.usedAt = ++this.#clock;
      this.hits++;
      return { statements: entry.statements, literals, parameterCount: entry.parameterCount };
    }
    this.misses++;
    return this.#parse(text, key);
  }

  /** The literals of `text` if it has the shape of `entry`. */
  #match(entry: Entry, text: string): LiteralValue[] | undefined {
    const { pieces, types } = entry;
    const first = pieces[0] as string;
    if (types.length === 0) return text === first ? [] : undefined;
    if (!matchesAt(text, 0, first)) return undefined;
    const literals: LiteralValue[] = [];
    const scanner = this.#scanner;
    let at = first.length;
    for (let i = 0; i < types.length; i++) {
      if (scanner.scan(text, at) !== types[i]) return undefined;
      const { value } = scanner;
      if (typeof value === 'bigint' && value > MAX_SIGNED) return undefined;
      literals.push(value);
      at = scanner.end;
      const piece = pieces[i + 1] as string;
      if (!matchesAt(text, at, piece)) return undefined;
      at += piece.length;
    }
    return at === text.length ? literals : undefined;
  }

  #parse(text: string, key: number): CachedText {
    const { statements, freeLiterals, parameterCount } = parse(text, this.dialect);
    const pieces: string[] = [];
    const types: ScannedType[] = [];
    let at = 0;
    for (const token of freeLiterals) {
      pieces.push(text.slice(at, token.startOffset));
      types.push(this.#scanner.scan(text, token.startOffset));
      at = token.stopOffset;
    }
    pieces.push(text.slice(at));
    if (this.size >= this.capacity) this.#evict();
    const entry = { statements, parameterCount, pieces, types, bucket: key, usedAt: ++this.#clock };
    this.#buckets.set(key, [entry, ...(this.#buckets.get(key) ?? [])]);
    this.size++;
    return { statements, literals: freeLiterals.map((token) => token.payload), parameterCount };
  }

  /** Linear in the capacity, which is cheap next to the parse that caused it. */
  #evict(): void {
    const entries = [...this.#buckets.values()].flat();
    const oldest = entries.reduce((one, other) => (other.usedAt < one.usedAt ? other : one));
    const bucket = this.#buckets.get(oldest.bucket) ?? [];
    bucket.splice(bucket.indexOf(oldest), 1);
    if (bucket.length === 0) this.#buckets.delete(oldest.bucket);
    this.size--;
  }
}

/** `startsWith` goes character by character, which takes three times as long. */
function matchesAt(text: string, at: number, piece: string): boolean {
  return text.slice(at, at + piece.length) === piece;
}

function moveToFront(bucket: Entry[], index: number): void {
  const entry = bucket[index] as Entry;
  for (let i = index; i > 0; i--) bucket[i] = bucket[i - 1] as Entry;
  bucket[0] = entry;
}

/**
 * Hashes the prefix before the first character that could start a literal, so that statements of
 * one shape share a bucket. A wrong guess costs a parse, never a wrong result.
 */
function bucketOf(text: string): number {
  const end = Math.min(text.length, PREFIX_LENGTH);
  let hash = 0;
  for (let at = 0; at < end; at++) {
    const code = text.charCodeAt(at);
    if (isDigit(code) || isQuote(code)) break;
    hash = (Math.imul(hash, 31) + code) | 0;
  }
  return hash;
}

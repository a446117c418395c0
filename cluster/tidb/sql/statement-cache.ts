/**
 * Statements by text, without parsing texts again that differ only in their literals.
 *
 * Load generators send literal SQL, every text new: `… WHERE account_id = "acc17"`, then `"acc18"`.
 * The first text of a shape is parsed; the cache keeps the tree and the *shape*: the pieces of text
 * between those literals whose value is the tree's only use of them. A later text has the shape if
 * it starts with the first piece, goes on with a literal of the same type, then with the second
 * piece, and so on to its end. Comparing pieces is a memory comparison, so a hit costs little more
 * than reading the literals themselves.
 *
 * Literals that decide more than a value (a select list names columns, LIMIT, ORDER BY 1, lengths
 * of types, decimals and integers beyond BIGINT, SET, hints) are never cut out by the parser and so
 * stay part of a piece. Blanks and comments are part of the pieces too: programs repeat them
 * exactly, and a text that does not is merely a shape of its own.
 *
 * Why a hit is right: tokens depend only on the text from their first character on, the pieces
 * begin and end at token borders of a text the parser accepted, and the literals in between are
 * read by the very scanner the tokenizer uses.
 */
import { MAX_SIGNED } from '../../shared/datum.ts';
import type { LiteralValue, Statement } from './ast/ast.ts';
import { isDigit, isQuote, LiteralScanner, type ScannedType } from './parser/literal-scanner.ts';
import { parse } from './parser/parser.ts';

/** How many shapes a cache keeps unless told otherwise. */
const DEFAULT_CAPACITY = 512;
/** How much of the text before its first literal picks the bucket. */
const PREFIX_LENGTH = 48;

/** Answer of `lookup`. */
export interface CachedText {
  /** The statements of the text; one unless it holds `;` between statements. */
  readonly statements: readonly Statement[];
  /** Literal values by ordinal, for this text. */
  readonly literals: readonly LiteralValue[];
  readonly parameterCount: number;
}

interface Entry {
  readonly statements: readonly Statement[];
  readonly parameterCount: number;
  /** One more than there are types. */
  readonly pieces: readonly string[];
  readonly types: readonly ScannedType[];
  readonly bucket: number;
  /** Clock value of the last use; the smallest is evicted. */
  usedAt: number;
}

/** A bounded cache of parsed texts; the least recently used shape makes room. */
export class StatementCache {
  readonly #scanner = new LiteralScanner();
  /** Entries by hash of their first characters, the one last hit in front. */
  readonly #buckets = new Map<number, Entry[]>();
  #clock = 0;
  /** Shapes held now. */
  size = 0;
  /** Lookups answered without parsing, and those that ran the parser. */
  hits = 0;
  misses = 0;

  /** @param capacity number of shapes kept; at least 1 */
  constructor(private readonly capacity = DEFAULT_CAPACITY) {}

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
    if (!standsAt(text, 0, first)) return undefined;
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
      if (!standsAt(text, at, piece)) return undefined;
      at += piece.length;
    }
    return at === text.length ? literals : undefined;
  }

  #parse(text: string, key: number): CachedText {
    const { statements, freeLiterals, parameterCount } = parse(text);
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

  /** Linear in the capacity, which is little beside the parse that made it necessary. */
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
function standsAt(text: string, at: number, piece: string): boolean {
  return text.slice(at, at + piece.length) === piece;
}

function moveToFront(bucket: Entry[], index: number): void {
  const entry = bucket[index] as Entry;
  for (let i = index; i > 0; i--) bucket[i] = bucket[i - 1] as Entry;
  bucket[0] = entry;
}

/**
 * A hash of how the text begins, up to the first character that could belong to a literal, so that
 * texts of one shape meet in one bucket. A wrong guess costs a parse, never a wrong answer.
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

/**
 * Reads one literal at a given offset. The tokenizer and the statement cache both use it, so they
 * cannot disagree about a literal's end or value. Integers and strings, which load generators send,
 * are scanned by character code; other literals use regular expressions.
 */
import { MAX_UNSIGNED, toInt } from '../../../shared/datum.ts';
import type { LiteralType, LiteralValue } from '../ast/ast.ts';

/** `broken`: a string without its closing quote, or a real beyond the range of DOUBLE. */
export type ScannedType = Exclude<LiteralType, 'null' | 'bool'> | 'broken' | undefined;

const MINUS = 45;
const ZERO = 48;
const BACKSLASH = 92;

export function isDigit(code: number): boolean {
  return code >= ZERO && code <= ZERO + 9;
}

/** `'` or `"`. */
export function isQuote(code: number): boolean {
  return code === 39 || code === 34;
}

/** Matches a sticky pattern at an offset. */
export function matchAt(pattern: RegExp, text: string, at: number): RegExpExecArray | null {
  pattern.lastIndex = at;
  return pattern.exec(text);
}

/** MySQL's identifiers are letters, digits, `_`, `$` and everything above ASCII. */
export const WORD = /[\w$\x80-\uffff]+/y;

const NUMBER = /(?=\.?\d)(\d*)(?:\.(\d*))?(e[+-]?\d+)?/iy;
const PREFIXED_DIGITS = /0(?:x([\da-fA-F]+)|b([01]+))(?![\w$\x80-\uffff])/y;
const QUOTED_DIGITS = /x'((?:[\da-f]{2})*)'|b'([01]*)'/iy;
const OPEN_DIGITS = /[xb]'/iy;
const INTRODUCER = /n(?=')|_(?:utf8mb[34]|utf8|binary|latin1|ascii)/iy;

/** `--` starts a comment only before whitespace, a control character or the end. */
const COMMENT = /(?:#|--(?![!-~\x80-\uffff]))[^\n]*|\/\*(?![!+]|T!).*?\*\//sy;

/** Backslash escapes. `\%` and `\_` keep their backslash, because LIKE needs it. */
const ESCAPED: Readonly<Record<string, string>> = {
  n: '\n',
  t: '\t',
  r: '\r',
  b: '\b',
  0: '\0',
  Z: '\x1a',
  '%': '\\%',
  _: '\\_',
};

/**
 * Skips whitespace, `-- ` and `#` comments, and plain C comments; returns the next offset. Stops at
 * `/*!`, `/*T!` and `/*+`, whose content is significant.
 */
export function skipBlank(text: string, position: number): number {
  for (let at = position; ; ) {
    const code = text.charCodeAt(at);
    const mayOpen = code === 35 || code === MINUS || code === 47; // #, -, /
    if (code === 32 || (code >= 9 && code <= 13)) at++;
    else if (mayOpen && matchAt(COMMENT, text, at)) at = COMMENT.lastIndex;
    else return at;
  }
}

/**
 * Returns its results in fields rather than in a new object, because the statement cache calls it
 * for every literal of every statement.
 */
export class LiteralScanner {
  /** Offset after the last literal found. */
  end = 0;
  /** Value of the literal last found. */
  value: LiteralValue = null;

  /** Reads the literal at `start`, and sets `end` and `value`; undefined if there is none. */
  scan(text: string, start: number): ScannedType {
    let code = text.charCodeAt(start);
    if (isQuote(code)) return this.#strings(text, start);
    let at = start;
    let value = 0;
    for (; isDigit(code); code = text.charCodeAt(++at)) value = value * 10 + (code - ZERO);
    const mayGoOn = code >= 65 || code === 46 || code === 36; // letters, ., $
    if (at > start && !mayGoOn && value < 1e19) {
      const exact = Number.isSafeInteger(value) ? value : BigInt(text.slice(start, at));
      return this.#found('int', exact, at);
    }
    if (code === MINUS && at === start) return undefined;
    return this.#bytes(text, start) ?? this.#number(text, start) ?? this.#introduced(text, start);
  }

  #found(type: ScannedType, value: LiteralValue, end: number): ScannedType {
    this.value = value;
    this.end = end;
    return type;
  }

  /** `1.50` is 150 at scale 2. An integer beyond 64 bits is a decimal, too. */
  #number(text: string, start: number): ScannedType {
    const [spelled, whole, fraction, exponent] = matchAt(NUMBER, text, start) ?? [];
    if (spelled === undefined) return undefined;
    const end = start + spelled.length;
    if (exponent !== undefined) {
      const value = Number(spelled);
      return this.#found(Number.isFinite(value) ? 'real' : 'broken', { kind: 'real', value }, end);
    }
    const unscaled = BigInt(`${whole}${fraction ?? ''}`);
    if (fraction === undefined) {
      if (matchAt(WORD, text, end)) return undefined;
      if (unscaled <= MAX_UNSIGNED) return this.#found('int', toInt(unscaled), end);
    }
    return this.#found('decimal', { kind: 'decimal', unscaled, scale: fraction?.length ?? 0 }, end);
  }

  /** `0x1f`, `0b01`, `x'1f'`, `b'01'`. */
  #bytes(text: string, start: number): ScannedType {
    const found = matchAt(PREFIXED_DIGITS, text, start) ?? matchAt(QUOTED_DIGITS, text, start);
    if (found === null) return matchAt(OPEN_DIGITS, text, start) ? 'broken' : undefined;
    const [spelled, nibbles, bits = ''] = found;
    const bytes = Math.ceil(nibbles === undefined ? bits.length / 8 : nibbles.length / 2);
    const digits = nibbles?.toLowerCase() ?? (bits && BigInt(`0b${bits}`).toString(16));
    const hex = digits.padStart(2 * bytes, '0');
    return this.#found(nibbles === undefined ? 'bit' : 'hex', { hex }, start + spelled.length);
  }

  /** `N'text'`, `_utf8mb4 'text'`. */
  #introduced(text: string, start: number): ScannedType {
    if (!matchAt(INTRODUCER, text, start)) return undefined;
    const quote = skipBlank(text, INTRODUCER.lastIndex);
    return isQuote(text.charCodeAt(quote)) ? this.#strings(text, quote) : undefined;
  }

  /** A string. Adjacent strings separated only by whitespace are concatenated. */
  #strings(text: string, start: number): ScannedType {
    let quote = text.charCodeAt(start);
    let value = '';
    let from = start + 1;
    for (let at = from; at < text.length; at++) {
      const code = text.charCodeAt(at);
      if (code !== quote && code !== BACKSLASH) continue;
      value += text.slice(from, at++);
      if (code === BACKSLASH) value += ESCAPED[text.charAt(at)] ?? text.charAt(at);
      else if (text.charCodeAt(at) === quote) value += text.charAt(at);
      else {
        const next = skipBlank(text, at);
        quote = text.charCodeAt(next);
        if (!isQuote(quote)) return this.#found('string', value, at);
        at = next;
      }
      from = at + 1;
    }
    return 'broken';
  }
}

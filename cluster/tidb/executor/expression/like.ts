import { folds, weightsOf } from '../../../shared/collations/sort-key.ts';
import { BIGINT } from '../../schema/catalog-type.ts';
import type { Compiled } from '../context.ts';
import { toText } from './coerce.ts';
import { searchCollation } from './collation.ts';
import { ofTwo } from './expression-constant.ts';

/** `operand LIKE pattern ESCAPE …`. Trailing spaces are significant. */
export function like(operand: Compiled, pattern: Compiled, escapeWith: string): Compiled {
  const collation = searchCollation(operand, pattern, 'like');
  let lastText: string | undefined;
  let last: LikePattern = /^/;
  return ofTwo(BIGINT, operand, pattern, (value, wanted) => {
    const source = toText(wanted, pattern.type);
    if (source !== lastText) {
      const parts = patternParts(source, escapeWith);
      last = folds(collation) ? weightPattern(parts, collation) : likeToRegExp(parts);
      lastText = source;
    }
    return last.test(toText(value, operand.type)) ? 1 : 0;
  });
}

/** A compiled LIKE pattern. */
interface LikePattern {
  test(text: string): boolean;
}

const ANY = Symbol('any text');
const ONE = Symbol('any character');

/** The characters of a pattern, with ANY for `%` and ONE for `_`. */
function patternParts(pattern: string, escapeWith: string): (string | symbol)[] {
  const characters = [...pattern];
  const parts: (string | symbol)[] = [];
  for (let i = 0; i < characters.length; i++) {
    const own = characters[i] as string;
    if (own === escapeWith && i + 1 < characters.length) parts.push(characters[++i] as string);
    else parts.push(own === '%' ? ANY : own === '_' ? ONE : own);
  }
  return parts;
}

/**
 * Matching for case- or accent-insensitive collations: characters match if their weights are equal.
 * After each `%`, the leftmost match of the next segment is taken.
 */
function weightPattern(parts: readonly (string | symbol)[], collation: string): LikePattern {
  const weighed = parts.flatMap<string | symbol>((part) =>
    typeof part === 'string' ? characterWeights(part, collation) : part,
  );
  return { test: (text) => fits(characterWeights(text, collation), weighed) };
}

/**
 * The weight of each character. In LIKE, utf8mb4_unicode_ci also distinguishes characters outside
 * the Basic Multilingual Plane.
 */
function characterWeights(text: string, collation: string): readonly string[] {
  const weights = weightsOf(text, collation);
  if (!collation.endsWith('_unicode_ci')) return weights;
  return [...text].map((each, i) => (each.length > 1 ? each : (weights[i] as string)));
}

function fits(weights: readonly string[], parts: readonly (string | symbol)[]): boolean {
  let [at, part] = [0, 0];
  /** Index of the last `%`, and the end of the input that it has consumed. */
  let [any, taken] = [-1, 0];
  while (at < weights.length) {
    const wanted = parts[part];
    if (wanted === ANY) {
      any = part++;
      taken = at;
    } else if (wanted === ONE || (wanted !== undefined && wanted === weights[at])) {
      at++;
      part++;
    } else {
      if (any < 0) return false;
      part = any + 1;
      at = ++taken;
    }
  }
  return parts.slice(part).every((rest) => rest === ANY);
}

/**
 * Translates `%` and `_` to a regular expression. Each segment between two `%` is matched once,
 * leftmost, because backtracking over many segments would take hours.
 */
function likeToRegExp(pattern: readonly (string | symbol)[]): RegExp {
  const parts = [''];
  for (const part of pattern) {
    if (part === ANY) parts.push('');
    else parts[parts.length - 1] += typeof part === 'string' ? quoteRegExp(part) : '[^]';
  }
  const [first, ...rest] = parts;
  const last = rest.pop();
  const between = rest
    .filter((part) => part !== '')
    .map((part, i, { length }) =>
      length === 1 ? `[^]*?${part}` : `(?=([^]*?${part}))(?:\\${i + 1})`,
    );
  return new RegExp(`^${first}${between.join('')}${last === undefined ? '' : `[^]*${last}`}$`, 'u');
}

function quoteRegExp(character: string): string {
  return /[\\^$.*+?()[\]{}|/]/.test(character) ? `\\${character}` : character;
}

/**
 * Shorter variants of a statement. They are cut from its text without a grammar, so many are
 * invalid, which the server says at once. No cut removes a tie-breaker, so a variant of a statement
 * with one right result has one right result.
 */

import { beginsWith } from '../../../base/sql-text/kind.ts';
import { lexemesOf } from '../../../base/sql-text/lexer.ts';

/** The words that end a select list or a condition. */
const CLAUSE = /^(?:FROM|WHERE|GROUP|HAVING|WINDOW|ORDER|LIMIT|UNION|EXCEPT|INTERSECT|FOR|ON)$/i;

type Range = readonly [from: number, until: number];

/** The shortest first. */
export function smallerStatements(sql: string): string[] {
  const lexemes = lexemesOf(sql);
  const text = ([from, until]: Range): string => lexemes.slice(from, until).join('');
  const replaced = ([from, until]: Range, by = ''): string =>
    text([0, from]) + by + text([until, lexemes.length]);
  const variants = lexemes.flatMap((lexeme, at): string[] => {
    if (lexeme.startsWith('/*+')) return [replaced([at, at + 2])];
    if (/^(?:WHERE|HAVING)$/i.test(lexeme)) return [replaced([at, endOf(lexemes, at + 1, CLAUSE)])];
    if (lexeme === 'FLOOR') return withoutRounding(lexemes, at).map((cut) => replaced(...cut));
    const isGrouping = /^BY$/i.test(lexeme) && /^GROUP$/i.test(lexemes[at - 2] ?? '');
    if (isGrouping || lexeme.toLowerCase() === 'select')
      return cutsOfList(lexemes, at).map((range) => replaced(range, ' '));
    if (/^IN$/i.test(lexeme) && /^[\d(]/.test(lexemes[at + 3] ?? ''))
      return secondHalfOfList(lexemes, at + 2).map((range) => replaced(range));
    if (lexeme !== '(' || !beginsWith(lexemes[at + 1] ?? '', 'select', 'with')) return [];
    return [text([at + 1, endOf(lexemes, at + 1)])];
  });
  return [...new Set(variants.map(tidied))].sort((a, b) => a.length - b.length);
}

/** The search rounds a variance by adding a constant. ISNULL has one right value without it. */
function withoutRounding(lexemes: readonly string[], floor: number): [Range, string][] {
  const end = endOf(lexemes, floor + 2);
  const [, value] = /^(.*\)) \+ 0\.\d+$/s.exec(lexemes.slice(floor + 2, end).join('')) ?? [];
  return value === undefined ? [] : [[[floor, end], `ISNULL(${value}`]];
}

/** The list after the first such symbol or keyword, and a function that replaces it. */
export function listIn(
  sql: string,
  opening: string,
): { readonly items: readonly string[]; with(list: string): string } {
  const lexemes = lexemesOf(sql);
  const start = lexemes.findIndex((lexeme) => lexeme.toLowerCase() === opening);
  const ranges = itemsAfter(lexemes, start);
  return {
    items: ranges.map((range) =>
      lexemes
        .slice(...range)
        .join('')
        .trim(),
    ),
    with: (list) =>
      [...lexemes.slice(0, start + 1), list, ...lexemes.slice(ranges.at(-1)?.[1])].join(''),
  };
}

/** The items of the list that begins after `at`, such as the definitions of a table's columns. */
function itemsAfter(lexemes: readonly string[], at: number): Range[] {
  const end = endOf(lexemes, at + 1, CLAUSE);
  const items: Range[] = [];
  for (let from = at + 1; from < end; from = (items.at(-1)?.[1] ?? end) + 1) {
    items.push([from, Math.min(end, endOf(lexemes, from, /^,$/))]);
  }
  return items;
}

/** Each item of a select list or of GROUP BY, with one comma. The first keeps its hint. */
function cutsOfList(lexemes: readonly string[], select: number): Range[] {
  const start = /^(?:\/\*\+|DISTINCT$)/i.test(lexemes[select + 2] ?? '') ? select + 2 : select;
  const items = itemsAfter(lexemes, start);
  if (items.length < 2) return [];
  return items.map(([from, until], at) => (at === 0 ? [from, until + 1] : [from - 1, until]));
}

/** With the comma before it; none if the list is short. */
function secondHalfOfList(lexemes: readonly string[], opening: number): Range[] {
  const items = itemsAfter(lexemes, opening);
  const [first, last] = [items[items.length >> 1], items.at(-1)];
  return first && last && items.length > 3 ? [[first[0] - 1, last[1]]] : [];
}

/**
 * The first lexeme from `from` on that closes the enclosing parenthesis, or is a `stop` within it.
 */
function endOf(lexemes: readonly string[], from: number, stop?: RegExp): number {
  for (let at = from, depth = 0; at < lexemes.length; at++) {
    const lexeme = lexemes[at] as string;
    if (depth === 0 && (lexeme === ')' || stop?.test(lexeme))) return at;
    depth += Number(lexeme === '(') - Number(lexeme === ')');
  }
  return lexemes.length;
}

function tidied(sql: string): string {
  const lexemes = lexemesOf(sql.trim());
  const spaceAt = (at: number): string => (/^[,)]$/.test(lexemes[at + 1] ?? '') ? '' : ' ');
  return lexemes.map((lexeme, at) => (/^ +$/.test(lexeme) ? spaceAt(at) : lexeme)).join('');
}

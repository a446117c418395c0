/** The tables that a statement names. All functions take its tokens without hints. */
import { objectAt } from './kind.ts';
import {
  codeTokensOf,
  contentOf,
  functionAt,
  hasKeywords,
  isName,
  isSymbol,
  keywordAt,
  listAt,
  type Token,
} from './tokens.ts';

/** A statement that creates, alters, drops or renames something. */
export interface Definition {
  readonly verb: string;
  /** Such as `table`, `view` or `database`. */
  readonly object: string;
  /** As they were written, without quotes and without their database. */
  readonly names: readonly string[];
  /** Whether it has IF EXISTS, IF NOT EXISTS or OR REPLACE. */
  readonly isConditional: boolean;
}

const SYNONYMS: Readonly<Record<string, string>> = { tables: 'table', schema: 'database' };

/** A table follows each of these keywords, after any of the modifiers. */
const BEFORE_TABLE = new Set([
  ...['from', 'join', 'straight_join', 'into', 'insert', 'replace', 'update', 'truncate'],
  ...['table', 'tables', 'view', 'references'],
]);
const MODIFIERS = new Set([
  ...['low_priority', 'high_priority', 'delayed', 'ignore', 'if', 'not', 'exists'],
  ...['into', 'table', 'view'],
]);

/** After these keywords, a comma no longer separates tables. */
const AFTER_TABLES = new Set([
  ...['where', 'group', 'having', 'window', 'order', 'limit', 'set', 'select', 'values', 'value'],
  ...['add', 'drop', 'modify', 'change', 'duplicate'],
]);

const FUNCTIONS_WITH_FROM = ['extract', 'trim', 'substring', 'substr', 'mid'];
const NO_COLUMNS = new Set([
  ...['primary', 'unique', 'key', 'index', 'constraint', 'foreign', 'check', 'fulltext'],
  ...['spatial', 'like'],
]);

export function definitionOf(tokens: readonly Token[]): Definition | undefined {
  const at = objectAt(tokens);
  if (at < 0) return undefined;
  const verb = keywordAt(tokens, 0);
  const word = keywordAt(tokens, at);
  const condition = ['if exists', 'if not exists'].find((one) => hasKeywords(tokens, at + 1, one));
  const first = at + 1 + (condition?.split(' ').length ?? 0);
  const items = verb === 'drop' ? listAt(tokens, first) : [tokens.slice(first, first + 3)];
  return {
    verb,
    object: SYNONYMS[word] ?? word,
    names: items.flatMap((item) => nameAt(item, 0) ?? []),
    isConditional: condition !== undefined || hasKeywords(tokens, 1, 'or replace'),
  };
}

/** The table that a CREATE TABLE creates. */
export function createdTable(sql: string): string | undefined {
  const { verb, object, names = [] } = definitionOf(codeTokensOf(sql)) ?? {};
  return verb === 'create' && object === 'table' ? names[0] : undefined;
}

/** The new names that RENAME TABLE or ALTER TABLE gives to tables. */
export function renamedTables(tokens: readonly Token[]): string[] {
  const verb = keywordAt(tokens, 0);
  return tokens.flatMap((_, at) => {
    if (verb === 'rename') return (keywordAt(tokens, at) === 'to' && nameAt(tokens, at + 1)) || [];
    if (verb !== 'alter' || keywordAt(tokens, at) !== 'rename') return [];
    const next = keywordAt(tokens, at + 1);
    if (['column', 'index', 'key'].includes(next)) return [];
    return nameAt(tokens, next === 'to' || next === 'as' ? at + 2 : at + 1) ?? [];
  });
}

/** The definitions of the columns in a CREATE TABLE, each with its name first. */
export function columnsOf(tokens: readonly Token[]): Token[][] {
  const opening = tokens.findIndex((token) => isSymbol(token, '('));
  const items = opening < 0 ? [] : listAt(tokens, opening + 1);
  return items.filter((item) => isName(item[0]) && !NO_COLUMNS.has(keywordAt(item, 0)));
}

/** The tables and views that a statement names, in order, in lower case and without database. */
export function tablesOf(tokens: readonly Token[]): string[] {
  return [...new Set(tablePlacesIn(tokens).map((at) => tableAt(tokens, at)))];
}

/** The same as they were written, with their quotes and their database. */
export function writtenTablesOf(tokens: readonly Token[]): string[] {
  const written = tablePlacesIn(tokens).map((at) =>
    tokens.slice(at, at + (isSymbol(tokens[at + 1], '.') ? 3 : 1)).map(({ source }) => source),
  );
  return [...new Set(written.map((parts) => parts.join('')))];
}

function tableAt(tokens: readonly Token[], at: number): string {
  return nameAt(tokens, at)?.toLowerCase() ?? '';
}

function tablePlacesIn(tokens: readonly Token[]): number[] {
  const places: number[] = [];
  const derived = new Set(['dual']);
  /** For each open parenthesis: the function that it belongs to, and whether it lists tables. */
  const levels = [{ called: '', isList: false }];
  const isIndex = keywordAt(tokens, objectAt(tokens)) === 'index';
  for (const [at, token] of tokens.entries()) {
    const level = levels.at(-1) as (typeof levels)[number];
    const word = keywordAt(tokens, at);
    if (isSymbol(token, '('))
      levels.push({ called: functionAt(tokens, at - 1) ?? '', isList: false });
    else if (isSymbol(token, ')') && levels.length > 1) levels.pop();
    else if (AFTER_TABLES.has(word)) level.isList = false;
    if (word === 'as' && isSymbol(tokens[at + 1], '(')) derived.add(tokens[at - 1]?.text ?? '');
    const leads = leadsToTable(tokens, at, level.called) || (isIndex && word === 'on');
    if (leads && word !== 'references') level.isList = true;
    if (!leads && !(level.isList && isSymbol(token, ','))) continue;
    let next = at + 1;
    while (MODIFIERS.has(keywordAt(tokens, next)) || isSymbol(tokens[next], '(')) next++;
    if (!isClause(keywordAt(tokens, next)) && nameAt(tokens, next) !== undefined) places.push(next);
  }
  return places.filter((at) => !derived.has(tableAt(tokens, at)));
}

function leadsToTable(tokens: readonly Token[], at: number, called: string): boolean {
  const word = keywordAt(tokens, at);
  if (word === 'like') return hasKeywords(tokens, 0, 'create table') && at < 10;
  if (!BEFORE_TABLE.has(word)) return false;
  if (word === 'from') return !FUNCTIONS_WITH_FROM.includes(called);
  if (word === 'update') return !['for', 'on', 'key'].includes(keywordAt(tokens, at - 1));
  return !['insert', 'replace', 'truncate'].includes(functionAt(tokens, at) ?? '');
}

function isClause(word: string): boolean {
  return ['select', 'with', 'values', 'outfile', 'dumpfile', 'lateral'].includes(word);
}

/** The name at an index, or the one that it qualifies. */
function nameAt(tokens: readonly Token[], at: number): string | undefined {
  const token = tokens[isSymbol(tokens[at + 1], '.') ? at + 2 : at];
  return isName(token) ? contentOf(token) : undefined;
}

/** Every word, quoted name and variable in lower case: a superset of what a statement refers to. */
export function namesOf(tokens: readonly Token[]): Set<string> {
  const names = new Set<string>();
  for (const token of tokens)
    if (token.kind === 'variable' || isName(token)) names.add(contentOf(token).toLowerCase());
  return names;
}

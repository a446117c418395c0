/**
 * Replaces the values of secret columns in the script of a finding. A statement that manages
 * accounts has no use without its password, so it is not masked but left out whole.
 */

import { preparedIn } from './kind.ts';
import { columnsOf, tablesOf } from './tables.ts';
import {
  codeTokensOf,
  contentOf,
  isName,
  isString,
  isSymbol,
  keywordAt,
  listAt,
  quotedString,
  type Token,
} from './tokens.ts';

/** The name of a column that holds a secret, in lower case. */
export const SECRET_NAME =
  /(?:pass(?:word|wd|phrase)|(?:^|[^a-z])(?:pass|pwd?)|secret|(?:access|api|auth|private|secret)_?(?:key|token))(?:_?(?:hash|digest|\d))?$/;

/** A shorter number beside a secret is an option, such as the length of a hash. */
const LEAST_DIGITS = 4;

const OPERATORS = ['=', '!', '<', '>', 'in', 'like'];
const AFTER_VALUE = ['and', 'or', 'from', 'where', 'group', 'having', 'order', 'limit', 'union'];

/** The text of a statement that sets a password, as dynamic SQL builds it. */
const SETS_PASSWORD =
  /\bidentified\s+(?:by|with|via)\b[^'"]{0,80}(?:['"]|\s$)|\bset\s+password\s*(?:=|for\b)|_password\s*=\s*\\?['"]|\bpassword\s*\(\s*\\?['"]/i;

const CLIENT = /^(?:mysql(?:dump|admin|sh)?|mariadb|mycli)$/;

/**
 * Whether a statement has the clause IDENTIFIED, or the command line of a client after a missing
 * semicolon. An unbalanced quote puts the clause into a string, and the password right after that.
 */
export function hasCredentials(tokens: readonly Token[]): boolean {
  return tokens.some((token, at) => {
    const next = tokens[at + 1];
    if (next === undefined) return false;
    const word = keywordAt(tokens, at);
    if (word === 'identified') return ['by', 'with', 'via'].includes(keywordAt(tokens, at + 1));
    if (CLIENT.test(word)) return isSymbol(next, '-') && tokens[at + 2]?.start === next.end;
    const isGlued = isString(token) && next.start === token.end && !/^[,)]$/.test(next.text);
    return isGlued && SETS_PASSWORD.test(token.source);
  });
}

/** For each table, its columns in their order, and whether each is secret. */
export type SecretSchema = ReadonlyMap<string, ReadonlyMap<string, boolean>>;

/**
 * The secrets of one script. Equal secrets get equal replacements of the same length, so the
 * script's comparisons, unique keys and column lengths still hold.
 */
export class SecretMasks {
  private readonly masks = new Map<string, string>();

  /** Its mask is a number in the order of appearance, which says nothing about the secret. */
  add(secret: string): void {
    if (this.masks.has(secret)) return;
    const prefix = /^0x(?=[\da-f]+$)/i.exec(secret)?.[0] ?? '';
    const length = [...secret].length - prefix.length;
    const number = String(this.masks.size + 1).padStart(length, '0');
    this.masks.set(secret, prefix + number.slice(number.length - length));
  }

  /** Adds the literals that a statement writes to a secret column, or compares with one. */
  learn(tokens: readonly Token[], schema: SecretSchema): void {
    const tables = tablesOf(tokens).map((name) => schema.get(name));
    // A server does not list the temporary tables of another session.
    const isSecret = (name: string): boolean =>
      SECRET_NAME.test(name) && !tables.some((columns) => columns?.get(name) === false);
    const compared = tokens.flatMap((token, at) =>
      isName(token) && !isString(token) && isSecret(token.text) ? valueAfter(tokens, at) : [],
    );
    const inserted = insertedInto(tokens, [...(tables[0]?.keys() ?? [])], isSecret);
    for (const token of [...compared, ...inserted]) if (isValue(token)) this.add(contentOf(token));
  }

  mask(sql: string): string {
    if (this.masks.size === 0) return sql;
    const tokens = codeTokensOf(sql);
    const prepared = preparedIn(tokens);
    if (prepared !== undefined)
      return sql.slice(0, tokens[3]?.start) + quotedString(this.mask(prepared));
    let result = '';
    let copied = 0;
    for (const token of tokens.filter(isValue)) {
      const mask = this.masks.get(contentOf(token));
      if (mask === undefined) continue;
      result += sql.slice(copied, token.start) + (isString(token) ? `'${mask}'` : mask);
      copied = token.end;
    }
    return result + sql.slice(copied);
  }
}

function isValue(token: Token): boolean {
  return isString(token) || (token.kind === 'literal' && token.source.length >= LEAST_DIGITS);
}

/** @param all the columns of the table, for an INSERT that lists none */
function insertedInto(
  tokens: readonly Token[],
  all: readonly string[],
  isSecret: (column: string) => boolean,
): Token[] {
  if (!['insert', 'replace'].includes(keywordAt(tokens, 0))) return [];
  const isSource = (at: number): boolean =>
    ['values', 'value', 'select'].includes(keywordAt(tokens, at)) &&
    !isSymbol(tokens[at + 1], ',') &&
    !isSymbol(tokens[at + 1], ')');
  const source = tokens.findIndex((_, at) => isSource(at));
  if (source < 0) return [];
  const listed = columnsOf(tokens.slice(0, source)).map(([name]) => name?.text ?? '');
  const areSecret = (listed.length > 0 ? listed : all).map(isSecret);
  const items = listAt(tokens, source + 1);
  const rows =
    keywordAt(tokens, source) === 'select'
      ? [items]
      : items.map((row) => listAt(row, row.findIndex((token) => isSymbol(token, '(')) + 1));
  return rows.flatMap((values) => values.filter((_, position) => areSecret[position]).flat());
}

/** The expression that a name is assigned or compared with. */
function valueAfter(tokens: readonly Token[], name: number): Token[] {
  if (!OPERATORS.includes(tokens[name + 1]?.source.toLowerCase() ?? '')) return [];
  let end = name + 2;
  for (let depth = 0; end < tokens.length; end++) {
    const word = keywordAt(tokens, end);
    if (isSymbol(tokens[end], '(') || word === 'case') depth++;
    if ((isSymbol(tokens[end], ')') || word === 'end') && --depth < 0) break;
    if (depth === 0 && (isSymbol(tokens[end], ',') || AFTER_VALUE.includes(word))) break;
  }
  return tokens.slice(name + 2, end);
}

/**
 * Finds the passwords and keys among the literals of a statement, and replaces them. A statement
 * that manages accounts has no use without its password, so it is not masked but left out whole.
 */

import { preparedIn } from './kind.ts';
import { plainSql } from './statements.ts';
import { columnsOf, definitionOf, namesOf, tablesOf } from './tables.ts';
import {
  codeTokensOf,
  contentOf,
  functionAt,
  isName,
  isString,
  isSymbol,
  keywordAt,
  listAt,
  quotedString,
  type Token,
} from './tokens.ts';

/** The name of a column, a variable or an option that holds a secret. */
const SECRET_NAME =
  /(?:pass(?:word|wd|phrase)|(?:^|[^a-z])(?:pass|pwd?)|secret|(?:access|api|auth|private|secret)_?(?:key|token))(?:_?(?:hash|digest|\d))?$/;

/** A shorter number beside a secret is an option, such as the length of a hash. */
const LEAST_DIGITS = 4;

const OPERATORS = ['=', ':=', '!', '<', '>', 'in'];

const TEXT_TYPE = /^(?:n?(?:var)?char(?:acter)?|(?:var)?binary|\w*(?:text|blob))$/;

/** The functions that take a secret, and the position of that argument. */
const SECRET_ARGUMENT: ReadonlyMap<string, number> = new Map([
  ...['password', 'old_password', 'encrypt', 'validate_password_strength'].map(
    (name) => [name, 0] as const,
  ),
  ...['aes_encrypt', 'aes_decrypt', 'des_encrypt', 'des_decrypt', 'encode', 'decode'].map(
    (name) => [name, 1] as const,
  ),
]);

/** Secrets inside a string. In each pattern, the group is the text before the secret. */
const EMBEDDED = [
  /((?:\bidentified\s+(?:by|with|via)\b[\w\s]{0,80}|password\s{0,9}[=(]\s{0,9})(?:\\?['"]){1,2})[^'"\\]+/gi,
  /(:\/\/[^\s/:@]{0,200}:)[^\s/]{1,200}(?=@)/g,
  /(\b[\w-]{0,40}(?:password|passwd|pwd|secret|access[-_]key|account[-_]key|token)=)[^\s&;'"\\]+/gi,
  /(\b(?:mysql|mariadb)[\w-]{0,20} [^\n]{0,200}?-p(?:\\?['"])*)[^\s'"\\]+/g,
  /("\w{0,40}(?:password|passwd|secret)\\?"\s{0,9}:\s{0,9}\\?")[^"\\]+/gi,
];
const MAY_EMBED = /:\/\/|=| -p|" ?:|identified|password/i;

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

/**
 * Replaces the secrets in the statements of one script. Equal secrets get equal replacements of the
 * same length, so the script's comparisons, unique keys and column lengths still hold.
 */
export class SecretMasks {
  private readonly masks = new Map<string, string>();
  /** The user variables whose values have reached a password. */
  private readonly variables = new Set<string>();
  /** For each table that the script has created: its columns, and whether each holds text. */
  private readonly tables = new Map<string, ReadonlyMap<string, boolean>>();

  /**
   * Learns which variables hold secrets. A variable is set before it is used, so call this for all
   * statements, from the last to the first, before any is masked.
   *
   * @param hasSecret whether the statement as a whole is known to handle a secret
   */
  trace(sql: string, hasSecret: boolean): void {
    if (!sql.includes('@')) return;
    const tokens = codeTokensOf(sql);
    const secret = hasSecret ? tokens : this.secretTokens(tokens);
    for (const name of namesOf(secret)) if (/^@[^@]/.test(name)) this.variables.add(name);
  }

  mask(sql: string): string {
    const tokens = codeTokensOf(sql);
    this.learnColumns(tokens);
    const prepared = preparedIn(tokens);
    if (prepared !== undefined) {
      const masked = this.mask(plainSql(prepared));
      return masked === prepared ? sql : sql.slice(0, tokens[3]?.start) + quotedString(masked);
    }
    const secret = new Set(this.secretTokens(tokens));
    let result = '';
    let copied = 0;
    for (const token of tokens) {
      const isNumber = token.kind === 'literal' && token.source.length >= LEAST_DIGITS;
      if (!isString(token) && !(isNumber && secret.has(token))) continue;
      result += sql.slice(copied, token.start) + this.maskLiteral(token, secret.has(token));
      copied = token.end;
    }
    return result + sql.slice(copied);
  }

  private maskLiteral(token: Token, isSecret: boolean): string {
    const { source } = token;
    if (!isString(token))
      return source.replace(/(?<=^0x)\w+|^\d+$/i, (digits) => this.maskOf(digits));
    if (isSecret) return `'${this.maskOf(contentOf(token))}'`;
    if (!MAY_EMBED.test(source)) return source;
    return EMBEDDED.reduce(
      (text, pattern) =>
        text.replaceAll(
          pattern,
          (all, before: string) => before + this.maskOf(all.slice(before.length)),
        ),
      source,
    );
  }

  /** A number in the order of appearance, which says nothing about the secret. Digits suit hex too. */
  private maskOf(secret: string): string {
    const { length } = [...secret];
    const number = String(this.masks.size + 1).padStart(length, '0');
    const mask = this.masks.get(secret) ?? number.slice(number.length - length);
    this.masks.set(secret, mask);
    return mask;
  }

  private secretTokens(tokens: readonly Token[]): Token[] {
    const verb = keywordAt(tokens, 0);
    const isBuilt = (token: Token): boolean =>
      isString(token) && SETS_PASSWORD.test(contentOf(token));
    const assigns = verb === 'set' || verb === 'select';
    if (assigns && tokens.some(isBuilt)) return [...tokens];
    const parts = verb === 'insert' || verb === 'replace' ? this.insertedSecrets(tokens) : [];
    for (const [at, token] of tokens.entries()) {
      const position = SECRET_ARGUMENT.get(functionAt(tokens, at) ?? '');
      if (position !== undefined) parts.push(listAt(tokens, at + 2)[position] ?? []);
      else if (this.isSecretName(token)) {
        const isTarget = keywordAt(tokens, at - 1) === 'into' && token.kind === 'variable';
        parts.push(isTarget ? tokens.slice(0, at) : valueAfter(tokens, at));
      }
    }
    return parts.flat();
  }

  private isSecretName(token: Token): boolean {
    if (token.kind === 'variable' && this.variables.has(token.text)) return true;
    if (token.kind !== 'variable' && (!isName(token) || isString(token))) return false;
    return SECRET_NAME.test(token.text) && !this.holdsNoText(token.text);
  }

  /** A column such as `has_password ENUM('y', 'n')` would not take a mask. */
  private holdsNoText(column: string): boolean {
    const known = [...this.tables.values()].flatMap((columns) => columns.get(column) ?? []);
    return known.length > 0 && !known.includes(true);
  }

  private learnColumns(tokens: readonly Token[]): void {
    const { verb, object, names = [] } = definitionOf(tokens) ?? {};
    if (verb !== 'create' || object !== 'table') return;
    const columns = columnsOf(tokens).map(
      ([name, type]) => [name?.text ?? '', TEXT_TYPE.test(type?.text ?? '')] as const,
    );
    this.tables.set(names[0]?.toLowerCase() ?? '', new Map(columns));
  }

  /** The values of an INSERT for the columns whose names say that they hold secrets. */
  private insertedSecrets(tokens: readonly Token[]): Token[][] {
    const isSource = (at: number): boolean =>
      ['values', 'value', 'select'].includes(keywordAt(tokens, at)) &&
      !isSymbol(tokens[at + 1], ',') &&
      !isSymbol(tokens[at + 1], ')');
    const source = tokens.findIndex((_, at) => isSource(at));
    const head = tokens.slice(0, Math.max(0, source));
    const listed = columnsOf(head).map(([name]) => name?.text ?? '');
    const ofTable = this.tables.get(tablesOf(head)[0] ?? '');
    const columns = listed.length > 0 ? listed : [...(ofTable?.keys() ?? [])];
    const isSecret = columns.map((name) => SECRET_NAME.test(name) && ofTable?.get(name) !== false);
    if (!isSecret.includes(true)) return [];
    const items = listAt(tokens, source + 1);
    const rows =
      keywordAt(tokens, source) === 'select'
        ? [items]
        : items.map((row) => listAt(row, row.findIndex((token) => isSymbol(token, '(')) + 1));
    return rows.flatMap((values) => values.filter((_, position) => isSecret[position]));
  }
}

/** What a name is assigned or compared with: a literal, a variable, a list, or a call's arguments. */
function valueAfter(tokens: readonly Token[], name: number): Token[] {
  let at = name + 1;
  while (OPERATORS.includes(tokens[at]?.text ?? '') && tokens[at]?.kind !== 'quoted') at++;
  if (at === name + 1) return [];
  const opening = [at, at + 1].find((index) => isSymbol(tokens[index], '('));
  if (opening !== undefined) return listAt(tokens, opening + 1).flat();
  // A word before a string is its character set.
  return tokens.slice(at, tokens[at]?.kind === 'word' ? at + 2 : at + 1);
}

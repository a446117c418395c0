/** The tokens of a text: what remains of it without whitespace and plain comments. */
import { type LexemeKind, Lexer, replaceLexemes } from './lexer.ts';

export interface Token {
  /** A `literal` is a string in single quotes, or a number. */
  readonly kind: Exclude<LexemeKind, 'space' | 'comment' | 'string'> | 'literal';
  /** In lower case; a quoted name is without its quotes. */
  readonly text: string;
  /** As it was written. */
  readonly source: string;
  readonly start: number;
  readonly end: number;
  /** Whether it is an unquoted word that is not part of a qualified name such as `t.lock`. */
  readonly mayBeKeyword: boolean;
}

/** The sign of an exponent and a decimal point are separate tokens. */
const NUMBER = /^(?:\d+(?:e\d*)?|0x[\da-f]+|0b[01]+)$/;

const ESCAPED: Readonly<Record<string, string>> = {
  '0': '\0',
  b: '\b',
  n: '\n',
  r: '\r',
  t: '\t',
  Z: '\u001a',
  '%': '\\%',
  _: '\\_',
};

/**
 * The tokens that the server sees, so those of an executable comment take its place.
 *
 * @param limit ends the reading after so many tokens
 */
export function tokensOf(text: string, limit = Number.POSITIVE_INFINITY): Token[] {
  const tokens: Token[] = [];
  let close = -1;
  for (const lexer = new Lexer(text); tokens.length < limit && lexer.next(); ) {
    if (lexer.start === close) lexer.end = close + 2;
    else if (lexer.kind === 'executable') {
      close = lexer.end - 2;
      lexer.end = lexer.contentStart;
    } else pushToken(tokens, lexer);
  }
  return tokens;
}

/** Without the hints, which may stand between any two tokens and hide a sequence of keywords. */
export function codeTokensOf(text: string): Token[] {
  return withoutHints(tokensOf(text));
}

/** The text in upper case, with a space for each string, quoted name and comment. */
export function keywordsOf(text: string): string {
  return replaceLexemes(text, (lexeme, kind) =>
    kind === 'word' || kind === 'symbol' || kind === 'space' ? lexeme.toUpperCase() : ' ',
  );
}

/** Adds the lexer's present lexeme, unless that is whitespace or a plain comment. */
export function pushToken(tokens: Token[], lexer: Lexer): void {
  const { kind, start, end } = lexer;
  if (kind === 'space' || kind === 'comment') return;
  const source = lexer.lexeme;
  const lower = source.toLowerCase();
  const isLiteral = kind === 'string' || (kind === 'word' && NUMBER.test(lower));
  tokens.push({
    kind: isLiteral ? 'literal' : kind,
    text: kind === 'quoted' ? lower.slice(1, -1) : lower,
    source,
    start,
    end,
    mayBeKeyword: kind === 'word' && !isLiteral && !followsQualifier(tokens, start),
  });
}

function followsQualifier(earlier: readonly Token[], start: number): boolean {
  if (!isSymbol(earlier.at(-1), '.')) return false;
  const name = earlier.at(-2);
  return isName(name) && name.end + 1 === start;
}

/** Whether a token can be the name of a database, a table or a function. */
export function isName(token: Token | undefined): token is Token {
  return token?.kind === 'word' || token?.kind === 'quoted';
}

/** Whether a token is a string, in single or double quotes. */
export function isString(token: Token | undefined): boolean {
  return token?.kind !== 'unclosed' && (token?.source[0] === "'" || token?.source[0] === '"');
}

export function isSymbol(token: Token | undefined, symbol: string): boolean {
  return token?.kind === 'symbol' && token.text === symbol;
}

/** The content of a string or of a quoted name; any other token as it was written. */
export function contentOf(token: Token): string {
  const { source } = token;
  if (token.kind === 'quoted' && !isString(token)) return source.slice(1, -1).replaceAll('``', '`');
  if (!isString(token)) return source;
  return source
    .slice(1, -1)
    .replaceAll(source[0] === '"' ? /\\(.)|""/gs : /\\(.)|''/gs, (quotes, escaped?: string) =>
      escaped === undefined ? quotes.charAt(0) : (ESCAPED[escaped] ?? escaped),
    );
}

export function quotedName(name: string): string {
  return `\`${name.replaceAll('`', '``')}\``;
}

export function quotedString(content: string): string {
  return `'${content.replaceAll(/['\\]/g, '$&$&')}'`;
}

/** The keyword at an index; empty if the token there is none. */
export function keywordAt(tokens: readonly Token[], at: number): string {
  const token = tokens[at];
  return token?.mayBeKeyword ? token.text : '';
}

/** Whether these keywords, such as `for update`, start at an index. */
export function hasKeywords(tokens: readonly Token[], at: number, keywords: string): boolean {
  const first = keywordAt(tokens, at);
  if (first === '' || !keywords.startsWith(first)) return false;
  return keywords.split(' ').every((keyword, i) => keywordAt(tokens, at + i) === keyword);
}

/** Whether one of these sequences of keywords occurs anywhere. */
export function mentions(tokens: readonly Token[], ...sequences: readonly string[]): boolean {
  return tokens.some((_, at) => sequences.some((keywords) => hasKeywords(tokens, at, keywords)));
}

/** The name of the function that is called at an index, if one is. */
export function functionAt(tokens: readonly Token[], at: number): string | undefined {
  const token = tokens[at];
  return isName(token) && isSymbol(tokens[at + 1], '(') ? token.text : undefined;
}

export function withoutHints(tokens: readonly Token[]): Token[] {
  return tokens.filter(({ kind }) => kind !== 'hint');
}

/** The nesting depth of each token in parentheses. */
export function depthsOf(tokens: readonly Token[]): number[] {
  let depth = 0;
  return tokens.map((token) => {
    if (isSymbol(token, ')')) return --depth;
    return isSymbol(token, '(') ? depth++ : depth;
  });
}

/** The items of the list that begins at an index, up to the parenthesis that closes it. */
export function listAt(tokens: readonly Token[], from: number): Token[][] {
  const items: Token[][] = [[]];
  for (let at = from, depth = 0; at < tokens.length; at++) {
    const token = tokens[at] as Token;
    if (isSymbol(token, '(')) depth++;
    if (isSymbol(token, ')') && --depth < 0) break;
    if (depth === 0 && isSymbol(token, ',')) items.push([]);
    else items.at(-1)?.push(token);
  }
  return items;
}

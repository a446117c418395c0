/**
 * The lexer of the guards. It follows TiDB's `parser/lexer.go`, knows no grammar, and refuses every
 * text that a server could split differently. The simulator's tokenizer is not used, because it
 * accepts such texts, and a change to the simulated SQL must not weaken a guard.
 */

export interface Token {
  /** `quoted`: in backticks, or in double quotes, which ANSI_QUOTES makes a name. */
  readonly kind: 'word' | 'quoted' | 'literal' | 'variable' | 'symbol' | 'hint' | 'table option';
  /** In lower case; a quoted name is without its quotes. */
  readonly text: string;
  readonly start: number;
  readonly end: number;
  /** Whether it is an unquoted word that is not part of a qualified name such as `t.lock`. */
  readonly mayBeKeyword: boolean;
}

/** SQL that the guards do not accept. */
export class RefusedSql extends Error {
  constructor(
    /** Where in the text. */
    readonly offset: number,
    message: string,
  ) {
    super(message);
  }

  /** The message after the place: `report.sql:3: …`. */
  locatedIn(file: string, text: string): string {
    return `${file}:${1 + lineFeedsIn(text.slice(0, this.offset))}: ${this.message}`;
  }
}

const WORD_CHARACTER = String.raw`\w$\u0080-\u009f\u00a1-\uffff`;

/** Matches at every offset, so no character is skipped. The one group is an unclosed quote. */
const LEXEME = new RegExp(
  [
    String.raw`[ \t-\r]+|(?:#|--(?=[ \t-\r]|$))[^\n]*`,
    String.raw`/\*.*?(?:\*/|$)`,
    String.raw`'[^'\\]*(?:(?:\\.|'')[^'\\]*)*'`,
    String.raw`"[^"\\]*(?:(?:\\.|"")[^"\\]*)*"`,
    '`[^`]*(?:``[^`]*)*`',
    '([\'"`]).*',
    `@@?[${WORD_CHARACTER}.]*`,
    `[${WORD_CHARACTER}]+`,
    ':=|.',
  ].join('|'),
  'gs',
);

const BLANK = /^(?:[ \t-\r#]|--)/;
const WORD = new RegExp(`^[${WORD_CHARACTER}]`);
/** The sign of an exponent and a decimal point are separate tokens. */
const NUMBER = /^(?:\d+(?:e\d*)?|0x[\da-f]+|0b[01]+)$/;
const SYMBOL = /^(?:[-+*/%=<>!&|^~(),.;{}]|:=)$/;
const EXECUTABLE_COMMENT = /^\/\*[tm]?!/;

/** The executable comments that SHOW CREATE TABLE prints for the keys of a table. */
const TABLE_OPTION = new RegExp(
  String.raw`^/\*t!(?:\[\w+\])? (?:(?:non)?clustered |global |auto_random\([\d, ]+\) |` +
    String.raw`(?:shard_row_id_bits|pre_split_regions|auto_id_cache|auto_random_base)=\d+ )+\*/$`,
);

/** A text in pieces, with its whitespace and comments. It refuses nothing. */
export function lexemesOf(text: string): string[] {
  return text.match(LEXEME) ?? [];
}

export function lineFeedsIn(text: string): number {
  return text.split('\n').length - 1;
}

/** The tokens of a text, without whitespace and plain comments. Throws a `Refusal`. */
export function tokensOf(text: string): Token[] {
  const zero = text.indexOf('\0');
  if (zero >= 0) throw new RefusedSql(zero, 'it contains a zero byte: is this a text file?');
  const tokens: Token[] = [];
  for (const { 0: lexeme, 1: quote, index: start } of text.matchAll(LEXEME)) {
    if (quote !== undefined) throw new RefusedSql(start, `the quote ${quote} is not closed`);
    const lower = lexeme.toLowerCase();
    // After `1.`, the server reads `e1into` as an exponent and a keyword.
    const isAfterNumber = tokens.at(-2)?.kind === 'literal' && text[start - 1] === '.';
    const kind = kindOf(isAfterNumber && /^e\d/.test(lower) ? `1${lower}` : lower, start);
    if (kind === undefined) continue;
    tokens.push({
      kind,
      text: kind === 'quoted' ? lower.slice(1, -1) : lower,
      start,
      end: start + lexeme.length,
      mayBeKeyword: kind === 'word' && !followsQualifier(tokens, start),
    });
  }
  return tokens;
}

function kindOf(lexeme: string, start: number): Token['kind'] | undefined {
  if (BLANK.test(lexeme)) return undefined;
  if (lexeme.startsWith('/*')) return kindOfComment(lexeme, start);
  if (lexeme.startsWith('@')) return 'variable';
  if (SYMBOL.test(lexeme)) return 'symbol';
  if (NUMBER.test(lexeme)) return 'literal';
  // The server reads `1.0into` as a number and a keyword.
  if (/^\d/.test(lexeme)) {
    const remedy = 'put a space after a number, and backticks around a name';
    throw new RefusedSql(start, `${lexeme} may be read as a number and a keyword: ${remedy}`);
  }
  if (WORD.test(lexeme)) return 'word';
  if (lexeme.length === 1) throw new RefusedSql(start, whyUnexpected(lexeme));
  if (lexeme.startsWith('`') && lexeme.includes('\\')) {
    throw new RefusedSql(start, 'a name with a backslash is not accepted: rename it');
  }
  return lexeme.startsWith("'") ? 'literal' : 'quoted';
}

function kindOfComment(comment: string, start: number): Token['kind'] | undefined {
  if (!comment.slice(2).endsWith('*/')) throw new RefusedSql(start, 'this comment is not closed');
  if (TABLE_OPTION.test(comment)) return 'table option';
  if (EXECUTABLE_COMMENT.test(comment)) throw executableComment(start);
  return comment.startsWith('/*+') ? 'hint' : undefined;
}

export function executableComment(start: number): RefusedSql {
  const remedy = 'remove it, or write its content without the comment';
  return new RefusedSql(start, `a server may execute the content of this comment: ${remedy}`);
}

function whyUnexpected(character: string): string {
  if (character === '?') return 'the parameter ? has no value: write the value in its place';
  return `unexpected character ${JSON.stringify(character)} outside a string: remove it`;
}

function followsQualifier(earlier: readonly Token[], start: number): boolean {
  const [name, dot] = [earlier.at(-2), earlier.at(-1)];
  return isName(name) && isSymbol(dot, '.') && name.end + 1 === start;
}

/** Whether a token can be the name of a database, a table or a function. */
export function isName(token: Token | undefined): token is Token {
  return token?.kind === 'word' || token?.kind === 'quoted';
}

export function isSymbol(token: Token | undefined, symbol: string): boolean {
  return token?.kind === 'symbol' && token.text === symbol;
}

/** Whether these keywords, such as `for update`, start at an index. */
export function hasKeywords(tokens: readonly Token[], at: number, keywords: string): boolean {
  return keywords.split(' ').every((keyword, i) => {
    const token = tokens[at + i];
    return token?.mayBeKeyword === true && token.text === keyword;
  });
}

/** The name of the function that is called at an index, if one is. */
export function functionAt(tokens: readonly Token[], at: number): string | undefined {
  const token = tokens[at];
  return isName(token) && isSymbol(tokens[at + 1], '(') ? token.text : undefined;
}

/** Hints may stand between any two tokens, where they would hide a sequence of keywords. */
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

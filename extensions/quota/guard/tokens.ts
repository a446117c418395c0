/** The tokens that the guards judge. A text that a server could split differently is refused. */
import { Lexer, lineFeedsIn } from '../../../base/sql-text/lexer.ts';
import { pushToken, type Token } from '../../../base/sql-text/tokens.ts';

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

const SYMBOL = /^(?:[-+*/%=<>!&|^~(),.;{}]|:=)$/;

/** Some server executes each of these, although TiDB skips those of MariaDB. */
const EXECUTABLE_COMMENT = /^\/\*[tm]?!/i;

/** The executable comments that SHOW CREATE TABLE prints for the keys of a table. */
const TABLE_OPTION = new RegExp(
  String.raw`^/\*t!(?:\[\w+\])? (?:(?:non)?clustered |global |auto_random\([\d, ]+\) |` +
    String.raw`(?:shard_row_id_bits|pre_split_regions|auto_id_cache|auto_random_base)=\d+ )+\*/$`,
  'i',
);

/** The only `executable` tokens that it returns are table options. Throws a `RefusedSql`. */
export function acceptedTokensOf(text: string): Token[] {
  const zero = text.indexOf('\0');
  if (zero >= 0) throw new RefusedSql(zero, 'it contains a zero byte: is this a text file?');
  const tokens: Token[] = [];
  for (const lexer = new Lexer(text); lexer.next(); ) {
    const { kind, lexeme, start } = lexer;
    if (EXECUTABLE_COMMENT.test(lexeme) && !TABLE_OPTION.test(lexeme) && lexeme.includes('*/'))
      throw executableComment(start);
    // After `1.`, the server reads `e1into` as an exponent and a keyword.
    const isAfterNumber = tokens.at(-2)?.kind === 'literal' && text[start - 1] === '.';
    if (kind === 'space' || kind === 'comment') continue;
    pushToken(tokens, lexer);
    const reason = whyRefused(tokens.at(-1) as Token, isAfterNumber);
    if (reason !== undefined) throw new RefusedSql(start, reason);
  }
  return tokens;
}

function whyRefused({ kind, text, source }: Token, isAfterNumber: boolean): string | undefined {
  if (kind === 'unclosed')
    return source[0] === '/'
      ? 'this comment is not closed'
      : `the quote ${source[0]} is not closed`;
  // The server reads `1.0into` as a number and a keyword.
  const word = isAfterNumber && /^e\d+\D/.test(text) ? `1${text}` : text;
  if (kind === 'word' && /^\d/.test(word)) {
    const remedy = 'put a space after a number, and backticks around a name';
    return `${word} may be read as a number and a keyword: ${remedy}`;
  }
  if (kind === 'symbol' && !SYMBOL.test(text)) return whyUnexpected(text);
  const hasBackslash = source[0] === '`' && source.includes('\\');
  return hasBackslash ? 'a name with a backslash is not accepted: rename it' : undefined;
}

export function executableComment(start: number): RefusedSql {
  const remedy = 'remove it, or write its content without the comment';
  return new RefusedSql(start, `a server may execute the content of this comment: ${remedy}`);
}

function whyUnexpected(character: string): string {
  if (character === '?') return 'the parameter ? has no value: write the value in its place';
  return `unexpected character ${JSON.stringify(character)} outside a string: remove it`;
}

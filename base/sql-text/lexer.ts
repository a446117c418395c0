/**
 * The one lexer of SQL text outside the simulator. It follows TiDB's `parser/lexer.go`, and skips no
 * character. It is written without patterns, because those overflow on the long strings of a dump.
 */

/**
 * `executable` is a comment whose content the server reads as SQL, such as `/*!40014 … *\/`.
 * `quoted` is in backticks, or in double quotes, which ANSI_QUOTES makes a name. `unclosed` is a
 * quote or a comment that runs to the end of the text.
 */
export type LexemeKind =
  | 'space'
  | 'comment'
  | 'hint'
  | 'executable'
  | 'string'
  | 'quoted'
  | 'variable'
  | 'word'
  | 'symbol'
  | 'unclosed';

/** MySQL's, of any version, and TiDB's. The version 999999 is a command to MariaDB's client. */
const EXECUTABLE = /^\/\*(?:!(?!999999)(?:\d{5,6})?|T!(?:\[[\w,]*\])?)/i;
const LONGEST_OPENING = 100;

/** Steps through a text without creating an object for each lexeme. */
export class Lexer {
  kind: LexemeKind = 'space';
  start: number;
  end: number;
  /** After an `unclosed` lexeme: the marks that open it and whatever is still open inside it. */
  opening = '';

  /** @param hasEscapes false under the sql_mode NO_BACKSLASH_ESCAPES */
  constructor(
    readonly text: string,
    from = 0,
    private readonly hasEscapes = true,
  ) {
    this.start = from;
    this.end = from;
  }

  get lexeme(): string {
    return this.text.slice(this.start, this.end);
  }

  /** Where the SQL in the present executable comment begins. */
  get contentStart(): number {
    return contentStartAt(this.text, this.start);
  }

  /** Moves to the next lexeme; false at the end of the text. */
  next(): boolean {
    this.start = this.end;
    if (this.start >= this.text.length) return false;
    this.kind = this.read(true);
    return true;
  }

  private read(mayBeExecutable: boolean): LexemeKind {
    const { text } = this;
    const first = text[this.end++] as string;
    const second = text[this.end];
    if (isWordCharacter(first)) return this.readWhile(isWordCharacter, 'word');
    if (isSpace(first)) return this.readWhile(isSpace, 'space');
    if (first === "'" || first === '"' || first === '`') return this.readQuoted(first);
    if (first === '/' && second === '*') return this.readComment(mayBeExecutable);
    if (first === '#' || (first === '-' && second === '-' && isSpace(text[this.end + 1] ?? ' ')))
      return this.readWhile(isInLine, 'comment');
    if (first === '@') {
      if (second === '@') this.end++;
      return this.readWhile(isVariableCharacter, 'variable');
    }
    if (first === ':' && second === '=') this.end++;
    return 'symbol';
  }

  private readWhile(belongs: (character: string) => boolean, kind: LexemeKind): LexemeKind {
    const { text } = this;
    while (this.end < text.length && belongs(text[this.end] as string)) this.end++;
    return kind;
  }

  private readQuoted(quote: string): LexemeKind {
    const { text } = this;
    const hasEscapes = this.hasEscapes && quote !== '`';
    while (this.end < text.length) {
      const character = text[this.end++];
      if (character === '\\' && hasEscapes) this.end++;
      else if (character === quote) {
        if (text[this.end] !== quote) return quote === "'" ? 'string' : 'quoted';
        this.end++;
      }
    }
    return this.unclosed(quote);
  }

  private readComment(mayBeExecutable: boolean): LexemeKind {
    const { text } = this;
    const start = this.end - 1;
    const content = mayBeExecutable ? contentStartAt(text, start) : start;
    if (content === start) {
      const close = text.indexOf('*/', start + 2);
      if (close < 0) return this.unclosed('/* ');
      this.end = close + 2;
      return text[start + 2] === '+' ? 'hint' : 'comment';
    }
    // A string in an executable comment may contain the characters that close the comment.
    for (this.end = content; !text.startsWith('*/', this.end); this.read(false))
      if (this.end >= text.length) return this.unclosed(`/*! ${this.opening}`);
    this.end += 2;
    return 'executable';
  }

  private unclosed(opening: string): LexemeKind {
    this.opening = opening;
    this.end = this.text.length;
    return 'unclosed';
  }
}

/** A text in pieces, with its whitespace and comments. */
export function lexemesOf(text: string): string[] {
  const lexemes: string[] = [];
  for (const lexer = new Lexer(text); lexer.next(); ) lexemes.push(lexer.lexeme);
  return lexemes;
}

/** The text with each lexeme replaced by the result of `replacementOf`. */
export function replaceLexemes(
  text: string,
  replacementOf: (lexeme: string, kind: LexemeKind) => string,
): string {
  let result = '';
  for (const lexer = new Lexer(text); lexer.next(); )
    result += replacementOf(lexer.lexeme, lexer.kind);
  return result;
}

export function lineFeedsIn(text: string): number {
  let count = 0;
  for (let at = text.indexOf('\n'); at >= 0; at = text.indexOf('\n', at + 1)) count++;
  return count;
}

function contentStartAt(text: string, start: number): number {
  return start + (EXECUTABLE.exec(text.slice(start, start + LONGEST_OPENING))?.[0].length ?? 0);
}

function isSpace(character: string): boolean {
  return character === ' ' || (character >= '\t' && character <= '\r');
}

function isInLine(character: string): boolean {
  return character !== '\n';
}

/** A name may have any character beyond ASCII, except the no-break space. */
function isWordCharacter(character: string): boolean {
  if (character >= 'a') return character <= 'z' || (character > '\u007f' && character !== '\u00a0');
  if (character >= 'A') return character <= 'Z' || character === '_';
  return (character >= '0' && character <= '9') || character === '$';
}

function isVariableCharacter(character: string): boolean {
  return character === '.' || isWordCharacter(character);
}

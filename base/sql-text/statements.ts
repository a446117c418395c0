/** Splits a file into statements, as the `mysql` client does. */
import { assignmentsIn } from './assignments.ts';
import { kindOf } from './kind.ts';
import { Lexer, lineFeedsIn } from './lexer.ts';
import { keywordAt } from './tokens.ts';

export interface Statement {
  /**
   * Without its delimiter and plain comments, and with MySQL's versioned comments written out. It
   * has the same meaning whatever the sql_mode says about backslashes.
   */
  readonly sql: string;
  /** Where it starts, from 1. */
  readonly line: number;
  /** Its place in the text, without its delimiter. */
  readonly start: number;
  readonly end: number;
  /** What has ended it; empty at the end of the text, and for a command. */
  readonly delimiter: string;
  /** Whether it is a line that the client executes itself, such as DELIMITER or SOURCE. */
  readonly isCommand?: true;
}

const DELIMITER = /^\s*delimiter\s+(['"`]?)(\S+)\1(?:\s|$)/i;
const CLIENT_COMMAND =
  /\\|(?:delimiter|source|system|connect|charset|pager|nopager|prompt|tee|notee|status|warnings|nowarning)(?![\w$])/iy;
const LINE = /[^\n]*/y;
const WITHOUT_ESCAPES = /no_backslash_escapes/gi;

/** The blocks of a stored program that begin with another word than BEGIN or CASE. */
const OTHER_BLOCKS = ['if', 'loop', 'while', 'repeat'];

export function statementsOf(text: string): Statement[] {
  const reader = new StatementReader(text);
  const statements: Statement[] = [];
  while (reader.skipBlanks()) {
    const statement = reader.isAt(CLIENT_COMMAND) ? reader.readLine() : reader.readStatement();
    if (statement.isCommand) reader.delimiter = delimiterSetBy(statement.sql) ?? reader.delimiter;
    if (statement.sql !== '') statements.push(statement);
  }
  return statements;
}

/** The statements of a text that a client sends at once. */
export function sentStatementsOf(text: string): string[] {
  return text.includes(';') ? statementsOf(text).map(({ sql }) => sql) : [text];
}

/** The argument of a line with the command DELIMITER. */
export function delimiterSetBy(line: string): string | undefined {
  return DELIMITER.exec(line)?.[2];
}

/** Reads a text piece by piece, for a caller that knows the commands between its statements. */
export class StatementReader {
  delimiter = ';';
  private at = 0;
  private line = 1;
  private hasEscapes = true;

  /**
   * @param isByLine whether a delimiter at the end of a line ends a statement even inside quotes or
   * after `--`, as in TiDB's mysql-tester. One unbalanced quote then spoils only its own statement.
   */
  constructor(
    private readonly text: string,
    private readonly isByLine = false,
  ) {}

  /**
   * Skips whitespace and plain comments; false at the end of the text.
   *
   * @param kept a sticky pattern for the comments that are commands
   */
  skipBlanks(kept?: RegExp): boolean {
    for (const lexer = new Lexer(this.text, this.at); lexer.next(); this.moveTo(lexer.end)) {
      if (lexer.kind !== 'space' && (lexer.kind !== 'comment' || (kept && this.isAt(kept))))
        return true;
    }
    return false;
  }

  /** @param pattern must be sticky */
  isAt(pattern: RegExp): boolean {
    pattern.lastIndex = this.at;
    return pattern.test(this.text);
  }

  /** Reads the rest of the line, or what a sticky pattern matches. */
  readLine(pattern = LINE): Statement {
    const { at: start, line } = this;
    const end = this.isAt(pattern) ? pattern.lastIndex : start;
    this.moveTo(end);
    const sql = this.text.slice(start, end).trim();
    return { sql, line, start, end, delimiter: '', isCommand: true };
  }

  /** The server splits what the client sends, so only a stored program contains semicolons. */
  readStatement(): Statement {
    const { at: start, line, text } = this;
    let end = this.endOfStatement(false);
    if (kindOf(text.slice(start, end)) === 'program') end = this.endOfStatement(true);
    const delimiter = text.startsWith(this.delimiter, end) ? this.delimiter : text.charAt(end);
    this.moveTo(end + delimiter.length);
    const sql = this.followMode(plainSql(text.slice(start, end), this.hasEscapes).trim());
    return { sql, line, start, end, delimiter };
  }

  private endOfStatement(isProgram: boolean): number {
    const { text, delimiter } = this;
    const blocks = new Blocks();
    for (const lexer = new Lexer(text, this.at, this.hasEscapes); lexer.next(); ) {
      const { kind, start } = lexer;
      if (kind === 'word' && isProgram) blocks.follow(lexer.lexeme.toLowerCase());
      if (kind === 'word' || kind === 'variable') {
        const within = delimiter === ';' ? -1 : lexer.lexeme.indexOf(delimiter);
        if (within >= 0) return start + within;
      } else if (kind === 'symbol') {
        if (delimiter !== ';' && text.startsWith(delimiter, start)) return start;
        if (text[start] !== ';') continue;
        blocks.follow(';');
        if (!isProgram || (delimiter === ';' && !blocks.isOpen)) return start;
      } else if (this.isByLine && kind !== 'space') {
        if (kind === 'comment' && !isTrailingComment(text, start)) continue;
        const lines = kind === 'comment' ? `${lexer.lexeme}\n` : lexer.lexeme;
        const within = delimiterAtLineEnd(lines, delimiter);
        if (within >= 0) return start + within;
      }
    }
    return text.length;
  }

  /** The server never gets NO_BACKSLASH_ESCAPES, because `plainSql` escapes the backslashes. */
  private followMode(sql: string): string {
    const mode = assignmentsIn(sql).findLast(
      ({ name, scope }) => name === 'sql_mode' && scope === 'session',
    );
    if (mode === undefined) return sql;
    const isRemoved = keywordAt(mode.value, 0) === 'replace';
    this.hasEscapes = isRemoved || sql.search(WITHOUT_ESCAPES) < 0;
    // This mode has no effect in TiDB, and keeps the list valid.
    return sql.replaceAll(WITHOUT_ESCAPES, 'NO_DIR_IN_CREATE');
  }

  private moveTo(at: number): void {
    this.line += lineFeedsIn(this.text.slice(this.at, at));
    this.at = at;
  }
}

/** The nesting of a stored program, which files for drivers write without DELIMITER. */
class Blocks {
  private depth = 0;
  private previous = '';

  get isOpen(): boolean {
    return this.depth > 0;
  }

  follow(word: string): void {
    const followsEnd = this.previous === 'end';
    if (followsEnd && !OTHER_BLOCKS.includes(word)) this.depth--;
    if (word === 'begin' || (word === 'case' && !followsEnd)) this.depth++;
    this.previous = word;
  }
}

/** The tester skips a line that has only a comment, but not a comment after SQL. */
function isTrailingComment(text: string, start: number): boolean {
  const before = text.slice(text.lastIndexOf('\n', start) + 1, start);
  return text[start] !== '/' && before.trim() !== '';
}

function delimiterAtLineEnd(text: string, delimiter: string): number {
  for (let start = 0, end = text.indexOf('\n'); end >= 0; end = text.indexOf('\n', start)) {
    const line = text.slice(start, end).trimEnd();
    if (line.endsWith(delimiter)) return start + line.length - delimiter.length;
    start = end + 1;
  }
  return -1;
}

/**
 * A statement without plain comments, and with MySQL's versioned comments written out. TiDB's own
 * stay, because a version that lacks their feature skips them.
 */
export function plainSql(text: string, hasEscapes = true): string {
  let result = '';
  let copied = 0;
  for (const lexer = new Lexer(text, 0, hasEscapes); lexer.next(); ) {
    const { kind, start, end } = lexer;
    let replacement: string;
    if (kind === 'comment') replacement = ' ';
    else if (kind === 'executable') {
      const content = plainSql(text.slice(lexer.contentStart, end - 2), hasEscapes);
      const opening = text.slice(start, lexer.contentStart);
      replacement = opening.startsWith('/*!') ? ` ${content} ` : `${opening}${content}*/`;
    } else if (!hasEscapes && (kind === 'string' || (kind === 'quoted' && text[start] === '"')))
      replacement = lexer.lexeme.replaceAll('\\', '\\\\');
    else continue;
    result += text.slice(copied, start) + replacement;
    copied = end;
  }
  return result + text.slice(copied);
}

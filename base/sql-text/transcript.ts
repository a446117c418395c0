/**
 * Extracts the SQL from what people paste: Markdown, and the transcript of a `mysql` session. Every
 * line keeps its number. Outside Markdown's prose only text that is recognised is removed, so that
 * no statement is lost silently.
 */

import { FENCE } from '../code-fence.ts';
import { kindOf } from './kind.ts';
import { Lexer, lexemesOf, replaceLexemes } from './lexer.ts';
import { delimiterSetBy } from './statements.ts';
import { createdTable } from './tables.ts';

/** Is told each line that is removed, and what it is. */
export interface RemovedLines {
  add(line: number, what: string): void;
}

const SQL_LANGUAGE = /^(?:|.*sql|tidb|console|shell|text|plain(?:text)?)$/i;
const STARTS_WITH_COMMENT = /^\s*(?:--|\/\*)/;

/** `mysql>`, `MySQL [test]>`, `root@127.0.0.1:4000 [(none)]>`, `TiDB root@db:test>`. */
const PROMPT =
  /^\s*(?:(?:mysql|mariadb|tidb)\b[^>;'"]{0,80}|[\w(]+@[^>;'"]{1,80}|\w* ?\[[^\]]{0,66}\] ?)>\s?/i;
/** No line of a statement begins like this, so it also ends text that had no prompt. */
const USUAL_PROMPT = /^(?:mysql|(?:mysql|mariadb) \[[^\]]{0,66}\])> /i;
/** A command that starts a client, with a shell's prompt or other words before it. */
const CLIENT_COMMAND = /(?:^|[\s/])(?:mysql|mariadb|mycli|dumpling)[\w.-]*\s+(?:\w+\s+)?--?[a-z]/;
const SHELL_PROMPT = /^\s*(?:\S+@\S+(?: \S+\])?[$#]|[$%]|shell>) /;
const CONTINUATION = /^\s*(?:-|['"`]|\/\*)>(?:\s|$)/;
const BORDER = /^\s*\+-[-+]*\+\s*$/;
const RESULT =
  /^\s*(?:Query OK\b|\d+ rows? in set\b|Empty set\b|ERROR (?:\d+ \(|:|$)|No query specified)/;
const VERTICAL_ROW = /^\s*\*{3,} ?\[? ?\d+\. row ?\]? ?\*{3,}\s*$/;
const OTHER_OUTPUT = new RegExp(
  String.raw`^\s*(?:\||[-=_]{3,}\s*$|Records: |Rows matched: |Time: |Database changed|Bye\s*$|` +
    String.raw`(?:exit|quit|\\q);?\s*$|Reading table information|You can turn off this feature|` +
    'Enter password:|mysql: |Welcome to the |Your \\w+ connection id|Server version:|Copyright \\(c\\)|' +
    "Oracle is a registered|affiliates\\. Other|owners\\.|Type 'help;'|" +
    String.raw`You are now connected|(?:Warning|Note) \(Code |Table\tCreate Table\s*$)`,
  'i',
);
/** The start of a definition in the output of SHOW CREATE TABLE: boxed, vertical or batch. */
const DEFINITION = /^(?:\s*\| .*? \| |\s*Create Table ?[:|] |[^\t]+\t(?=.*\\n))(CREATE TABLE .*)/;
/** The client needs no semicolon after it. */
const BARE_USE = /^\s*use\s+[^\s;]+\s*$/i;

/** Liquibase and Drizzle end a statement at these comments, even without a semicolon. */
const ENDING_COMMENT = /^--(?:changeset\s|rollback\s|> statement-breakpoint)/i;

// biome-ignore lint/suspicious/noControlCharactersInRegex: a terminal's colour codes begin with ESC
const COLOUR = /\u001b\[[\d;?]*[a-z]/gi;
const WIDE_SPACE = /[\u00a0\u2000-\u200a\u202f\u205f\u3000]/g;
const ZERO_WIDTH = /\u200b|\u2060|\ufeff/g;
const MAY_HAVE_SEPARATOR = /\\g|[\u00a0\u2000-\u206f\u3000\ufeff；]/i;

const OUTPUT = 'output of the mysql client';
export const SHELL_COMMAND = 'a shell command';

/** The text with everything but its SQL replaced by empty lines. */
export function sqlOfTranscript(text: string, ignored: RemovedLines): string {
  const lines = insideFences(withoutColours(text).split(/\r\n?|\n/), ignored);
  const transcript = new Transcript(ignored);
  return withPlainSeparators(lines.map((line, i) => transcript.sqlOf(line, i + 1)).join('\n'));
}

/** A terminal's log has colour codes outside of strings; inside them alone they are data. */
function withoutColours(text: string): string {
  const hasColours = text.includes('\u001b') && lexemesOf(text).includes('\u001b');
  return hasColours ? text.replaceAll(COLOUR, '') : text;
}

/** Replaces `\G`, and the spaces and semicolons of web pages and input methods, outside quotes. */
function withPlainSeparators(text: string): string {
  if (!MAY_HAVE_SEPARATOR.test(text)) return text;
  let result = '';
  for (const lexer = new Lexer(text); lexer.next(); ) {
    const { kind, lexeme, end } = lexer;
    if (lexeme === '\\' && /^g\b/i.test(text.slice(end, end + 2))) {
      result += ';';
      lexer.end++;
    } else if (kind === 'word' || kind === 'symbol' || kind === 'variable')
      result += lexeme.replaceAll(WIDE_SPACE, ' ').replaceAll(ZERO_WIDTH, '').replaceAll('；', ';');
    else result += lexeme;
  }
  return result;
}

function insideFences(lines: readonly string[], ignored: RemovedLines): string[] {
  if (!lines.some((line) => FENCE.test(line))) return [...lines];
  const position = new Position();
  const text = lines.join('\n');
  const isSql = STARTS_WITH_COMMENT.test(text) || kindOf(text) !== 'other';
  const first = lines.findIndex((line) => {
    if (FENCE.test(line) && !(isSql && position.isQuoted)) return true;
    position.advance(line);
    return false;
  });
  if (first < 0) return [...lines];
  // A single fence is the rest of a block that was copied in part.
  if (lines.findLastIndex((line) => FENCE.test(line)) === first) return lines.with(first, '');
  let block: 'none' | 'sql' | 'other' = 'none';
  return lines.map((line, i) => {
    const language = FENCE.exec(line)?.[1];
    if (language === undefined) {
      if (block === 'sql') return line;
      if (line.trim() !== '') ignored.add(i + 1, 'text outside the SQL code blocks');
      return '';
    }
    const isClosing = block !== 'none';
    block = isClosing ? 'none' : SQL_LANGUAGE.test(language) ? 'sql' : 'other';
    // The last statement of a block often has no semicolon.
    return isClosing ? ';' : '';
  });
}

/** Follows a session line by line. */
class Transcript {
  private readonly position = new Position();
  /** The kind of the open statement, or of the current output. */
  private state: 'plain' | 'prompted' | 'definition' | 'repeated definition' | 'rows' = 'plain';
  private readonly tables = new Set<string>();

  constructor(private readonly ignored: RemovedLines) {}

  sqlOf(given: string, number: number): string {
    const line = this.position.isQuoted ? given : withPlainSpaces(given);
    if (!this.position.isQuoted && this.isShellCommand(line)) {
      this.ignored.add(number, SHELL_COMMAND);
      return '';
    }
    const wasOpen = this.position.isOpen;
    const starts = this.state === 'plain' ? [USUAL_PROMPT] : [PROMPT, BORDER, RESULT, VERTICAL_ROW];
    // Some clients need no semicolon, and SHOW CREATE TABLE prints none.
    const ends = !this.position.isQuoted && starts.some((start) => start.test(line));
    if (ends) this.position.advance(';');
    const isFirst = !this.position.isOpen;
    const typed = isFirst ? this.started(line, number) : this.continued(line);
    const sql = this.position.withoutLooseComment(typed);
    this.position.advance(sql);
    if (this.state === 'repeated definition') return '';
    const created = isFirst ? createdTable(sql) : undefined;
    if (created !== undefined) this.tables.add(created.toLowerCase());
    return ends && wasOpen ? `;${sql}` : sql;
  }

  /** Such a line often has a password, so it is recognised even after a missing semicolon. */
  private isShellCommand(line: string): boolean {
    if (SHELL_PROMPT.test(line)) return !this.position.isOpen || CLIENT_COMMAND.test(line);
    const command = CLIENT_COMMAND.exec(line);
    if (command === null) return false;
    const before = line.slice(0, command.index).trim();
    const mayBeSql = this.position.isOpen || /[;'"`#>|]|--|\/\*/.test(before);
    return before === '' || (!mayBeSql && kindOf(before) === 'other');
  }

  private continued(line: string): string {
    if (this.state === 'plain') return line;
    if (this.state === 'prompted') return line.replace(CONTINUATION, '');
    return line.trimEnd().endsWith(' |') ? `${line.trimEnd().slice(0, -1)};` : line;
  }

  private started(line: string, number: number): string {
    const definition = DEFINITION.exec(line)?.[1];
    if (definition !== undefined) {
      const isKnown = this.tables.has(createdTable(definition)?.toLowerCase() ?? '');
      this.state = isKnown ? 'repeated definition' : 'definition';
      if (!line.includes('\t')) return definition;
      return `${definition.replaceAll(/\\(.)/g, (_, c: string) => (c === 'n' ? ' ' : c))};`;
    }
    const typed = line.replace(PROMPT, '');
    const isInRows = this.state === 'rows' && typed === line && !RESULT.test(line);
    if (VERTICAL_ROW.test(line) || (isInRows && line.trim() !== '')) this.state = 'rows';
    else this.state = typed === line ? 'plain' : 'prompted';
    const isOutput = [BORDER, RESULT, OTHER_OUTPUT].some((output) => output.test(typed));
    if (this.state !== 'rows' && !isOutput) return BARE_USE.test(typed) ? `${typed};` : typed;
    this.ignored.add(number, OUTPUT);
    return '';
  }
}

/** Replaces the no-break spaces of a web page, up to the first string. */
function withPlainSpaces(line: string): string {
  if (!line.includes('\u00a0')) return line;
  let hasQuote = false;
  return replaceLexemes(line, (lexeme, kind) => {
    hasQuote ||= kind === 'string' || kind === 'quoted' || kind === 'unclosed';
    return hasQuote ? lexeme : lexeme.replaceAll('\u00a0', ' ');
  });
}

/** Where a reader of SQL is, at the end of a line. */
class Position {
  private hasStatement = false;
  /** The marks that have opened the strings, names and comments that are not yet closed. */
  private opening = '';
  private delimiter = ';';

  get isQuoted(): boolean {
    return this.opening !== '';
  }

  get isOpen(): boolean {
    return this.hasStatement || this.isQuoted;
  }

  /** The server needs a space after `--`, but the client and migration tools do not between statements. */
  withoutLooseComment(line: string): string {
    if (!line.includes('--')) return line;
    const text = this.opening + line;
    let isOpen = this.hasStatement;
    for (const lexer = new Lexer(text); lexer.next(); ) {
      const { kind, start, lexeme } = lexer;
      const isLoose = kind === 'symbol' && text.startsWith('--', start);
      if (isLoose && (!isOpen || ENDING_COMMENT.test(text.slice(start))))
        return text.slice(this.opening.length, start) + (isOpen ? ';' : '');
      if (kind !== 'space' && kind !== 'comment') isOpen = lexeme !== ';';
    }
    return line;
  }

  advance(line: string): void {
    const delimiter = this.isOpen ? undefined : delimiterSetBy(line);
    this.delimiter = delimiter ?? this.delimiter;
    if (delimiter !== undefined) return;
    const text = this.opening + line;
    const lexer = new Lexer(text);
    let end = 0;
    while (lexer.next()) {
      const { kind, start } = lexer;
      const isComment =
        kind === 'comment' || (kind !== 'executable' && text.startsWith('/*', start));
      if (kind !== 'space' && !isComment) end = lexer.end;
    }
    this.opening = lexer.opening;
    if (end === 0) return;
    const endings = [';', '；', '\\G', '\\g', this.delimiter];
    this.hasStatement = this.isQuoted || !endings.some((ending) => text.endsWith(ending, end));
  }
}

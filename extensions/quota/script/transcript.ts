/**
 * Extracts the SQL from what people paste: Markdown, and the transcript of a `mysql` session. Every
 * line keeps its number. Outside Markdown's prose only text that is recognised is removed, so that
 * no statement is lost silently.
 */

import { FENCE } from '../../../base/code-fence.ts';
import type { Ignored } from './ignored.ts';

const SQL_LANGUAGE = /^(?:|.*sql|tidb|console|shell|text|plain(?:text)?)$/i;
const STARTS_AS_SQL = /^\s*(?:--|\/\*|\(|(?:select|with|create|drop|insert|set|use)\s)/i;

/** `mysql>`, `MySQL [test]>`, `root@127.0.0.1:4000 [(none)]>`, `TiDB root@db:test>`. */
const PROMPT =
  /^\s*(?:(?:mysql|mariadb|tidb)\b[^>;'"]{0,80}|[\w(]+@[^>;'"]{1,80}|\w* ?\[[^\]]{0,66}\] ?)>\s?/i;
const CONTINUATION = /^\s*(?:-|['"`]|\/\*)>(?:\s|$)/;
const BORDER = /^\s*\+-[-+]*\+\s*$/;
const RESULT =
  /^\s*(?:Query OK\b|\d+ rows? in set\b|Empty set\b|ERROR (?:\d+ \(|:|$)|No query specified)/;
const VERTICAL_ROW = /^\s*\*{3,} ?\[? ?\d+\. row ?\]? ?\*{3,}\s*$/;
const OTHER_OUTPUT = new RegExp(
  String.raw`^\s*(?:\||[-=_]{3,}\s*$|Records: |Rows matched: |Time: |Database changed|Bye\s*$|` +
    String.raw`(?:exit|quit|\\q);?\s*$|Reading table information|You can turn off this feature|` +
    String.raw`You are now connected|(?:Warning|Note) \(Code |Table\tCreate Table\s*$)`,
  'i',
);
/** The start of a definition in the output of SHOW CREATE TABLE: boxed, vertical or batch. */
const DEFINITION = /^(?:\s*\| .*? \| |\s*Create Table ?[:|] |[^\t]+\t(?=.*\\n))(CREATE TABLE .*)/;
const CREATED_NAME = /\bcreate\s+table\s+(?:if\s+not\s+exists\s+)?`?([^\s`(]+)/i;
const DELIMITER = /^\s*delimiter\s+(\S+)\s*$/i;
const STORED_PROGRAM = /\b(?:trigger|procedure|function|event)\s+[`\w]/i;
/** The client needs no semicolon after it. */
const BARE_USE = /^\s*use\s+[^\s;]+\s*$/i;

const OUTPUT = 'output of the mysql client';

/** The text with everything but its SQL replaced by empty lines. */
export function sqlOfTranscript(text: string, ignored: Ignored): string {
  const lines = withoutDelimiters(insideFences(text.split('\n'), ignored), ignored);
  const transcript = new Transcript(ignored);
  return lines.map((line, i) => transcript.sqlOf(line, i + 1)).join('\n');
}

function insideFences(lines: readonly string[], ignored: Ignored): string[] {
  const position = new Position();
  const isSql = STARTS_AS_SQL.test(lines.join('\n'));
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

/** Restores the semicolons after DELIMITER, which dumps use only around stored programs. */
function withoutDelimiters(lines: string[], ignored: Ignored): string[] {
  const position = new Position();
  for (let at = 0; at < lines.length; at++) {
    const delimiter = position.isOpen ? undefined : DELIMITER.exec(lines[at] ?? '')?.[1];
    if (delimiter === undefined) {
      position.advance(lines[at] ?? '');
      continue;
    }
    lines[at] = '';
    if (delimiter === ';') continue;
    let end = at + 1;
    while (end < lines.length && !DELIMITER.test(lines[end] ?? '')) end++;
    const isProgram = STORED_PROGRAM.test(lines.slice(at, end).join('\n'));
    if (isProgram) ignored.add(at + 1, 'a trigger or stored routine, which TiDB does not have');
    for (; at + 1 < end; at++) {
      const line = isProgram ? '' : (lines[at + 1] ?? '').trimEnd();
      lines[at + 1] = line.endsWith(delimiter) ? `${line.slice(0, -delimiter.length)};` : line;
    }
  }
  return lines;
}

/** Follows a session line by line. */
class Transcript {
  private readonly position = new Position();
  /** The kind of the open statement, or of the current output. */
  private state: 'plain' | 'prompted' | 'definition' | 'repeated definition' | 'rows' = 'plain';
  private readonly tables = new Set<string>();

  constructor(private readonly ignored: Ignored) {}

  sqlOf(given: string, number: number): string {
    const line = this.position.isQuoted ? given : withPlainSpaces(given);
    const wasOpen = this.position.isOpen;
    const interrupts = [PROMPT, BORDER, RESULT, VERTICAL_ROW].some((start) => start.test(line));
    // Some clients need no semicolon, and SHOW CREATE TABLE prints none.
    const ends = this.state !== 'plain' && !this.position.isQuoted && interrupts;
    if (ends) this.position.advance(';');
    const sql = this.position.isOpen ? this.continued(line) : this.started(line, number);
    this.position.advance(sql);
    if (this.state === 'repeated definition') return '';
    const created = CREATED_NAME.exec(sql)?.[1];
    if (created !== undefined && !/\bshow\s/i.test(sql)) this.tables.add(created.toLowerCase());
    return ends && wasOpen ? `;${sql}` : sql;
  }

  private continued(line: string): string {
    if (this.state === 'plain') return line;
    if (this.state === 'prompted') return line.replace(CONTINUATION, '');
    return line.trimEnd().endsWith(' |') ? `${line.trimEnd().slice(0, -1)};` : line;
  }

  private started(line: string, number: number): string {
    const definition = DEFINITION.exec(line)?.[1];
    if (definition !== undefined) {
      const isKnown = this.tables.has(CREATED_NAME.exec(definition)?.[1]?.toLowerCase() ?? '');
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
  return line.replace(/^[^'"`]*/, (start) => start.replaceAll('\u00a0', ' '));
}

const MARKS = /--(?=\s|$)|\/\*|\*\/|\\.|\S/g;

/** Where a reader of SQL is, at the end of a line. */
class Position {
  private hasStatement = false;
  /** The mark that closes the open string, name or comment. */
  private closer = '';

  get isQuoted(): boolean {
    return this.closer !== '';
  }

  get isOpen(): boolean {
    return this.hasStatement || this.isQuoted;
  }

  advance(line: string): void {
    for (const [mark] of line.matchAll(MARKS)) {
      if (this.isQuoted) {
        if (mark === this.closer) this.closer = '';
      } else if (mark === '--' || mark === '#') return;
      else if (mark === '/*') this.closer = '*/';
      else {
        if (`'"\``.includes(mark)) this.closer = mark;
        this.hasStatement = ![';', '\\G', '\\g'].includes(mark);
      }
    }
  }
}

/**
 * The lines that a language's runtime prints outside the log's format, as a collector stores them:
 * a crash of Go or Rust, or a data race of Go.
 */
import { RACING_ACCESS } from '../../../checker/contract/go-stack.ts';
import { LogEntry } from '../../../runner/logs/log-entry.ts';

export const RACE_START = /WARNING: DATA RACE\s*$/;
/** Delimits the report of a data race. */
export const RACE_RULE = /={18}\s*$/;
const CAUSE = /(?:panic|fatal error): \S|thread '[^']*'(?: \(\d+\))? panicked at\b/;
/** A stack overflow is announced before its `fatal error`. */
export const REPORT_START = new RegExp(
  String.raw`(?<=^|[\s|>\]:])(?:${CAUSE.source}|runtime: goroutine stack exceeds|${RACE_START.source})`,
);
export const STACK_HEADING = new RegExp(
  String.raw`goroutine \d+ (?:[[(]|gp=)|stack backtrace:|${RACING_ACCESS.source}`,
  'i',
);
/** The line below a function. Collectors drop its tab, and rsyslog writes it as `#011`. */
const SOURCE_LINE = /^(?:#011)?(?=\S+:\d+(?: |$))/;
/** The goroutine that crashed comes first, so the rest of a longer report is not needed. */
const MAX_LINES = 10_000;

export class RuntimeReport {
  /** The process survives a race, so its entries may come between the lines of the report. */
  readonly isRace: boolean;
  /** Only a race has a last line. */
  isComplete = false;
  private readonly lines: string[];
  private readonly prefix: RegExp;
  private hasStack = false;
  /** Until then the prefix may be a person's words, which only the first line has. */
  private isPrefixRepeated = false;

  /** @param head where the report starts in its first line */
  constructor(
    private readonly firstLine: string,
    head: number,
    readonly node: string,
  ) {
    this.isRace = RACE_START.test(firstLine);
    this.lines = [firstLine.slice(head)];
    this.prefix = patternOf(firstLine.slice(0, head), node);
  }

  /** With the text as the runtime printed it, from its cause on. */
  get entry(): LogEntry {
    const cause = this.lines.findIndex((line) => CAUSE.test(line));
    const text = this.lines.slice(Math.max(0, cause)).join('\n');
    return LogEntry.of(this.isRace ? 'data race' : 'crash report', text, this.node, this.firstLine);
  }

  hasPrefixOf(line: string): boolean {
    return this.prefix.test(line);
  }

  /** Returns false if the line belongs to another program, or starts the next report. */
  take(line: string): boolean {
    const hasPrefix = this.hasPrefixOf(line);
    const start = line.search(REPORT_START);
    const isForeign = !hasPrefix && (start > 0 || this.isPrefixRepeated);
    if (isForeign || (start >= 0 && (this.hasStack || this.isRace))) return false;
    this.isPrefixRepeated ||= hasPrefix;
    const own = line.replace(this.prefix, '').trim().replace(SOURCE_LINE, '\t');
    this.isComplete = this.isRace && RACE_RULE.test(own);
    if (own === '' || this.isComplete || this.lines.length >= MAX_LINES) return true;
    // Only a blank line ends the stack of a goroutine, and many collectors drop those.
    const isHeader = STACK_HEADING.test(own);
    this.lines.push(isHeader ? `\n${own}` : own);
    this.hasStack ||= isHeader;
    return true;
  }
}

/** Times and line numbers change from line to line; the numbers in a server's name do not. */
function patternOf(prefix: string, node: string): RegExp {
  const names = new Set(node.match(/\w+(?:[.-]\w+)*/g));
  const source = prefix.trim().replace(/\w+(?:[.-]\w+)*|\s+|./g, (token: string): string => {
    if (token.trim() === '') return String.raw`\s+`;
    // grep separates the context of a match with hyphens.
    if (token === ':') return '[:-]';
    const literal = token.replace(/\W/g, String.raw`\$&`);
    if (names.has(token)) return String.raw`${literal}\b`;
    return literal.replace(/\d+(?:\\\.\d+)?/g, String.raw`\d+(?:\.\d+)?`);
  });
  return new RegExp(String.raw`^\s*${source}`);
}

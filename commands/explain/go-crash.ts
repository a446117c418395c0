/** The report that the Go runtime prints when a process crashes, as a log collector stores it. */

const CAUSE = /(?:panic|fatal error): \S/;
/** The start of a report. A stack overflow is announced before its `fatal error`. */
export const CRASH_START = new RegExp(
  String.raw`(?<=^|[\s|>\]:])(?:${CAUSE.source}|runtime: goroutine stack exceeds)`,
);
const GOROUTINE = /^goroutine \d+ /;
/** The line below a function. Collectors drop its tab, and rsyslog writes it as `#011`. */
const SOURCE_LINE = /^(?:#011)?(?=\S+:\d+(?: |$))/;
/** The goroutine that crashed comes first, so the rest of a longer report is not needed. */
const MAX_LINES = 10_000;

export class GoCrash {
  private readonly lines: string[];
  private readonly prefix: RegExp;
  private hasStack = false;
  /** Until then the prefix may be a person's words, which only the first line has. */
  private isPrefixRepeated = false;

  /** @param head where the report starts in its first line */
  constructor(
    readonly firstLine: string,
    head: number,
    node: string,
  ) {
    this.lines = [firstLine.slice(head)];
    this.prefix = patternOf(firstLine.slice(0, head), node);
  }

  /** As Go printed it, from its cause on. */
  get text(): string {
    const cause = this.lines.findIndex((line) => CAUSE.test(line));
    return this.lines.slice(Math.max(0, cause)).join('\n');
  }

  hasPrefixOf(line: string): boolean {
    return this.prefix.test(line);
  }

  /** Returns false if the line belongs to another program, or starts the next report. */
  take(line: string): boolean {
    const hasPrefix = this.hasPrefixOf(line);
    const start = line.search(CRASH_START);
    const isForeign = !hasPrefix && (start > 0 || this.isPrefixRepeated);
    if (isForeign || (start >= 0 && this.hasStack)) return false;
    this.isPrefixRepeated ||= hasPrefix;
    const own = line.replace(this.prefix, '').trim().replace(SOURCE_LINE, '\t');
    if (own === '' || this.lines.length >= MAX_LINES) return true;
    // Only a blank line ends the stack of a goroutine, and many collectors drop those.
    const isHeader = GOROUTINE.test(own);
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

import { UsageError } from '../../runner/settings/usage-error.ts';
import type { LogExtent } from './incident.ts';
import { LogEntry, timeAt } from './log-entry.ts';

/** A line of a log as its server wrote it, after what terminals, editors and tables did to it. */

const BRACKET = 1;
const QUOTE = 2;
const BACKSLASH = 4;

/** Brackets and quotes that are open after a piece of a line, given those before it, as bits. */
function openAfter(piece: string, before: number): number {
  let open = before & ~BACKSLASH;
  for (let at = before & BACKSLASH ? 1 : 0; at < piece.length; at++) {
    const code = piece.charCodeAt(at);
    if (code === 0x5c) {
      at++;
      if (at === piece.length) open |= BACKSLASH;
    } else if (code === 0x22) open ^= QUOTE;
    else if ((open & QUOTE) === 0 && code === 0x5b) open |= BRACKET;
    else if ((open & QUOTE) === 0 && code === 0x5d) open &= ~BRACKET;
  }
  return open;
}

/**
 * Lines as one: a terminal breaks them all at the same column, an editor at a blank, which is then
 * gone.
 */
function joined(pieces: readonly string[], isSameWidth: boolean): string {
  if (isSameWidth) return pieces.join('');
  return pieces.reduce((all, piece) => (/\s$/.test(all) ? all + piece : `${all} ${piece}`));
}

/**
 * An entry without the quotes of everything that held it: a table doubles its quotes, JSON puts a
 * backslash before them. The first quotes tell.
 */
function unquoted(text: string): string {
  const [first] = /\\*["“”]+/.exec(text) ?? [''];
  if (first.includes('""')) {
    const own = /^(?:[^"]+|"")*/.exec(text)?.[0] ?? text;
    return unquoted(own.replaceAll('""', '"'));
  }
  if (first.startsWith('\\')) {
    const own = /^(?:[^"\\]+|\\.)*/s.exec(text)?.[0] ?? text;
    return unquoted(own.replace(/\\(["\\/])/g, '$1').replace(/\\n$/, ''));
  }
  return /[“”]/.test(first) ? text.replace(/[“”]/g, '"') : text;
}

/** Steps in time that tell which way a log runs. */
const STEPS = 1000;
/** A log that runs backwards is kept until its end. */
const MOST_KEPT = 500_000;

/** Hands on the entries of a log, the oldest first: web pages export the newest first. */
class LogOrder {
  private before = '';
  private up = 0;
  private down = 0;
  private kept: LogEntry[] | undefined = [];

  constructor(
    private readonly name: string,
    private readonly take: (entry: LogEntry) => void,
  ) {}

  /** Learns from the time in any entry, which begins at `head`. */
  saw(text: string, head: number): void {
    if (this.kept === undefined || this.up + this.down >= STEPS) return;
    const time = timeAt(text, head);
    if (time > this.before) this.up++;
    else if (time < this.before) this.down++;
    this.before = time;
    if (this.up + this.down === STEPS && this.up >= this.down) this.release();
  }

  /** Takes an entry that matters. Throws a `UsageError` if there are too many to turn round. */
  add(entry: LogEntry): void {
    if (this.kept === undefined) this.take(entry);
    else if (this.kept.push(entry) > MOST_KEPT) {
      if (this.up >= this.down) this.release();
      else throw new UsageError(`${this.name} has its newest line first: turn it round with tac`);
    }
  }

  end(): void {
    // The first one has come up from nothing.
    if (this.down > this.up - 1) this.kept?.reverse();
    this.release();
  }

  private release(): void {
    const { kept } = this;
    this.kept = undefined;
    for (const entry of kept ?? []) this.take(entry);
  }
}

/**
 * The entries of a log in text, whatever has been done to it: collectors write something in front
 * of each line, terminals break it, people paste it into a page.
 *
 * Most lines have nothing to do with memory. A line is therefore split into its fields only if one
 * of a few words occurs in it.
 */

/** Words of all entries that matter. */
const OF_INTEREST = /emory|uota|OOM|panic|Welcome|signal|expensive_query|dispatched|KILL|kill/;

/** Beginning of an entry, also where time and level stand apart from the rest. */
const HEAD = /\[\d{4}\/\d\d\/\d\d\s+\d\d:\d\d|(?<=\S\s)\[[\w.-]+\.go:\d+\]\s*\[/;
const CALLER = /\.go:\d+\]/;
/** Go's last words. */
const CRASH = /(?:^|[\s|>\]])(?=(?:panic|fatal error): \S)/;
/** Words of the kernel, and of those who start the server. */
const KERNEL =
  /\bkill(?:ed)? process \d+,? (?:UID \d+,? )?\(tidb|oom-kill:.*task=tidb|tidb[\w.-]*: (?:A process .*OOM killer|Failed .*'oom-kill')|OOMKilled/i;
/** A line may have been broken between two fields. */
const FIELD = /^\s?\[(?:"[^"]+"|[\w.:-]+)[=\]]/;
/** Lines that people and their tools add. */
const ADDED = /^[\s>]*(?:$|#|`{3}|~{3}|--|\.{3}|…|[\][{}]+,?$)/;
/** `tail` writes the name of a file over its lines. */
const FILE_NAME = /^==> (.*) <==$/;
/** Host and program in a line of the system's log: `May 06 10:00:00 db-1 run_tidb.sh[812]: `. */
const HOST = /^(?:\w{3} +\d+ [\d:]+|\d{4}-\S+T\S+) (\S+) ([\w.-]+)(?:\[\d+\])?: /;
/** Times, words of collectors, levels, numbers and signs before a line: no server's name. */
const NAMELESS =
  /\d{4}[/-]\d\d[/-]\d\d[T ][\d:.]+(?:Z|[+-][\d:]+)?|\bstd(?:out|err) [FP]\b|\b(?:DEBUG|INFO|WARN|ERROR|FATAL)\b|(?<![\w./-])\d+(?![\w./-])|[^\w./:-]+/gi;
/** Blanks and signs of a quotation before each line. */
const MARGIN = /^[\s>]*/;
/** containerd divides long lines. */
const CONTAINERD = /^\S+ std(?:out|err) [FP] /;

/** A throttled reader. A statement can have thousands of them in a second. */
const TOKEN = /destroy one token now\."\] \[consumed=(\d+)\].* token count"=(\d+)\]$/;
/** Length of a time up to its second. */
const SECOND = 20;

/** An entry or a trace with more lines has lost its end. */
const MOST_LINES = 10_000;

export interface ReadLog extends Omit<LogExtent, 'file'> {
  /** Why it is none of TiDB; empty if it is. */
  readonly problem: string;
}

/** Reads the lines of a log, once the JSON around them is gone. */
export class LogText {
  /** Of the line in the file, for messages. */
  number = 0;
  private readonly order: LogOrder;
  /** The lines of an entry so far, where it begins in the first, and what else it is. */
  private lines: string[] = [];
  private head = 0;
  private kind: 'entry' | 'panic' | 'OOM killer' = 'entry';
  private node: string | undefined;
  /** Brackets and quotes that are open at their end, once a second line has come. */
  private open: number | undefined;
  /** Throttled readers of one second after the first, of which only the last is handed on. */
  private run:
    | { text: string; node: string; left: number; most: number; count: number }
    | undefined;
  private isTidb = false;
  private component = '';
  private first: string | undefined;
  private last = '';
  private lastHead = 0;
  private unread = 0;
  private firstUnread = '';

  constructor(
    name: string,
    /** Server whose log it is, unless a collector says otherwise. */
    private file: string,
    take: (entry: LogEntry) => void,
  ) {
    this.order = new LogOrder(name, take);
  }

  /** Position at which an entry begins in a line; below 0 if none does. */
  headOf(line: string): number {
    const isUsual = line.charCodeAt(0) === 0x5b && line.charCodeAt(5) === 0x2f;
    if (isUsual) return 0;
    const head = line.search(HEAD);
    if (head < 0 || line[head + 5] === '/' || this.lines.length === 0) return head;
    // Time and caller are of one entry, which was broken between them.
    return CALLER.test(this.lines.join('')) ? head : -1;
  }

  /** Whether nothing in a line matters. */
  isIdle(line: string): boolean {
    return !OF_INTEREST.test(line);
  }

  /** Takes a line in which an entry begins at `head`, of a server if a collector names one. */
  push(line: string, head: number, node?: string): void {
    if (head >= 0) {
      this.hold('entry', line, head, node);
      return;
    }
    const crash = line.search(CRASH);
    const isKernel = KERNEL.test(line);
    if (!isKernel && this.isRest(line, crash)) return;
    this.flush();
    const [, host, program = 'tidb'] = HOST.exec(line) ?? [];
    const file = FILE_NAME.exec(line)?.[1];
    this.file = file ?? this.file;
    if (isKernel) this.hold('OOM killer', line, 0, node ?? host ?? this.file);
    else if (crash >= 0) this.hold('panic', line, crash, node);
    else if (file === undefined && program.includes('tidb') && !ADDED.test(line)) this.missed(line);
  }

  /** Takes an entry in which nothing matters. */
  pass(line: string, head: number): void {
    this.flush();
    this.see(line, head);
  }

  /** Notes a line that could not be read. */
  missed(line: string): void {
    this.unread++;
    if (this.unread === 1) this.firstUnread = `line ${this.number}: ${line.trim().slice(0, 80)}`;
  }

  end(): ReadLog {
    this.flush();
    this.endRun();
    this.order.end();
    const { first = '', unread, firstUnread } = this;
    const last = timeAt(this.last, this.lastHead);
    const [from, to] = first < last ? [first, last] : [last, first];
    return { problem: this.problem(), from, to, unread, firstUnread };
  }

  private problem(): string {
    if (this.number === 0) return 'the file is empty';
    if (this.first === undefined) return "no line begins as in TiDB's log: [date time] [LEVEL]";
    const isOther = !this.isTidb && this.component !== '';
    return isOther ? `this is a log of ${this.component}, expected one of TiDB` : '';
  }

  /** The server that a collector names before a line. */
  nodeOf(before: string): string {
    const isValue = /":\s*"$/.test(before);
    if (isValue || !/[a-z]/i.test(before)) return this.file;
    const name = before.replace(NAMELESS, ' ').replace(/:*(?:\s+|$)/g, ' ');
    return HOST.exec(before)?.[1] ?? (name.trim() || this.file);
  }

  private hold(kind: LogText['kind'], line: string, head: number, node: string | undefined): void {
    this.flush();
    this.lines.push(line);
    this.kind = kind;
    this.head = head;
    this.node = node;
  }

  /** Whether a line goes on with those before, which then take it. */
  private isRest(line: string, crash: number): boolean {
    const [first] = this.lines;
    if (first === undefined || this.lines.length > MOST_LINES) return false;
    this.open ??= openAfter(first.slice(this.head), 0);
    const piece = this.pieceOf(line);
    const isOpen = crash < 0 && (this.open !== 0 || FIELD.test(piece));
    if (this.kind !== 'panic' && !isOpen) return false;
    this.open = openAfter(piece, this.open);
    this.lines.push(line);
    return true;
  }

  /** A further line of an entry without what stands in front of each. */
  private pieceOf(line: string): string {
    const before = this.lines[0]?.slice(0, this.head) ?? '';
    const isMargin = MARGIN.exec(before)?.[0] === before && line.startsWith(before);
    return line.slice(isMargin ? before.length : 0).replace(CONTAINERD, '');
  }

  private flush(): void {
    const { lines, head, kind } = this;
    const [line, second = ''] = lines;
    if (line === undefined) return;
    let text = line;
    if (lines.length > 1) {
      const pieces = [line, ...lines.slice(1).map((each) => this.pieceOf(each))];
      const isSameWidth = lines.every((each, at) => !lines[at + 1] || each.length === line.length);
      if (kind === 'panic') text = pieces.join('\n');
      else text = joined(pieces, isSameWidth || CONTAINERD.test(second));
    }
    this.lines = [];
    this.open = undefined;
    const before = text.slice(0, head);
    if (kind !== 'entry') {
      this.first ??= '';
      this.isTidb = true;
      const entry = `[${kind}] [text=${JSON.stringify(text.slice(head))}]`;
      this.endRun();
      this.order.add(new LogEntry(entry, this.node ?? this.nodeOf(before), line));
      return;
    }
    // The first entry tells since when the server has run.
    const isFirst = this.first === undefined;
    this.see(text, head);
    if (!isFirst && this.isIdle(text)) return;
    if (this.isRepeated(text, this.node ?? this.nodeOf(before))) return;
    // A slice of a text keeps all of it in memory, here a piece of the file; a new text does not.
    const own = ` ${unquoted(text.slice(head))}`.replaceAll('\u00a0', ' ').slice(1);
    const entry = new LogEntry(own, this.node ?? this.nodeOf(before), before);
    const isError = entry.message === 'command dispatched failed';
    if (isError && entry.text('err') === undefined && !/\]\s*$/.test(text)) {
      this.missed(text.slice(head));
    }
    this.order.add(entry);
  }

  /** Whether an entry only goes on with a run, which then takes it. */
  private isRepeated(text: string, node: string): boolean {
    const [, held, tokens] = TOKEN.exec(text) ?? [];
    const left = Number(tokens);
    const { run } = this;
    const isSame = run?.node === node && text.startsWith(run.text.slice(0, SECOND));
    if (run !== undefined && isSame && left <= run.left) {
      run.text = text;
      run.left = left;
      run.most = Math.max(run.most, Number(held));
      run.count++;
      return true;
    }
    this.endRun();
    if (tokens !== undefined) this.run = { text, node, left, most: 0, count: 0 };
    return false;
  }

  private endRun(): void {
    if (this.run === undefined) return;
    const { text, node, most, count } = this.run;
    this.run = undefined;
    const all = `${text} [lines=${count}] [most=${most}]`;
    if (count > 0) this.order.add(new LogEntry(all, node, ''));
  }

  /** Learns what a log covers, and whose it is. */
  private see(text: string, head: number): void {
    this.last = text;
    this.lastHead = head;
    this.order.saw(text, head);
    this.first ||= timeAt(text, head);
    if (this.isTidb) return;
    this.isTidb = !/\[[\w.-]+\.(?:rs|cpp|cc|h):\d+\]/.test(text);
    if (!this.isTidb) this.component = /\.rs:\d/.test(text) ? 'TiKV' : 'TiFlash';
  }
}

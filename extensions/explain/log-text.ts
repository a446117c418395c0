import { LogEntry } from '../../runner/logs/log-entry.ts';
import { timeAt, withoutRotationTime } from '../../runner/logs/log-time.ts';
import { eventsIn, MAY_HAVE_EVENT } from '../servers/logs/log-events.ts';
import { RACE_RULE, REPORT_START, RuntimeReport } from '../servers/logs/runtime-report.ts';
import type { LogExtent } from './incident.ts';
import { openAfter, unquoted, unwrapped } from './line-repair.ts';
import { LogOrder } from './log-order.ts';
import { LogWriter } from './log-writer.ts';
import { isAboutMemory, looksLikePanic, mentionsMemory } from './memory-mention.ts';
import { parseKillLine } from './oom-kills.ts';
import { hasErrorOfTidb, stacksIn } from './other-programs.ts';
import { TIDB } from './programs.ts';
import { type NumberedLine, ReversedReport } from './reversed-report.ts';
import { ThrottleRuns } from './throttle-runs.ts';

/**
 * Assembles the entries of a text log. Collectors and log viewers put a prefix before each line,
 * terminals wrap lines, and people paste them into documents.
 *
 * Only the entries that may concern memory, or have an event, are parsed.
 */

const MAY_CONCERN_MEMORY =
  /emory|EMORY|uota|OOM|oom|Welcome|signal|expensive_query|dispatched|KILL|[kp]ill|[mM]em[-_ ]|not alloc|_alloc|InDisk|tmp-storage|:81\d\d\]|ecover|\[running|SIG[SAB]/;

/** The start of an entry: its time, or its caller if a viewer shows time and level separately. */
const HEAD = /\[\d{4}\/\d\d\/\d\d\s+\d\d:\d\d|\[[\w.-]+\.(?:go|rs|cpp|cc|h):\d+\]\s*\[/;
const CALLER = /\.(?:go|rs|cpp|cc|h):\d+\]/;
/** A line may have been wrapped between two fields. */
const FIELD = /^\s?\[(?:"[^"]+"|[\w.:-]+)[=\]]/;
/** Markup that people and their tools add. */
const MARKUP = /^[\s>]*(?:$|#|`{3}|~{3}|--|\.{3}|…|[\][{}]+,?$)/;
/** `tail` prints the name of a file above its lines. */
const FILE_NAME = /^==> (.*) <==$/;
/** Host and program in syslog: `May 06 10:00:00 db-1 run_tidb.sh[812]: `. */
const SYSLOG = /^(?:\w{3} +\d+ [\d:]+|\d{4}-\S+T\S+) (\S+) ([\w.-]+)(?:\[\d+\])?: /;
const DMESG = /^\[(?:\s*\d+\.\d{6}|\w{3} \w{3} +\d+ [\d:]+ \d{4})\]/;
/** The system log mentions memory all the time, so only these lines count. */
const SYSTEM_SHORTAGE = /out of memory: |allocation failure|cannot allocate|oomd|earlyoom/i;
/** A column of a log viewer, which is copied as a line of its own before the entry. */
const VIEWER_COLUMN =
  /^\s*(?:\d{4}[/-]\d\d[/-]\d\d[T ][\d:.]+ ?(?:\(UTC[+-][\d:]+\)|[+-][\d:]+|Z)?|(?:TiDB|TiKV|TiFlash|PD)\s+\S+:\d+|DEBUG|INFO|WARN|ERROR|FATAL)\s*$/i;
/** Parts of a prefix that are not the name of a server: times, streams, levels and numbers. */
const NOT_A_NAME =
  /\d{4}[/-]\d\d[/-]\d\d[T ][\d:.]+(?:Z| ?\(UTC[+-][\d:]+\)| ?[+-][\d:]+)?|\bstd(?:out|err) [FP]\b|\b(?:DEBUG|INFO|WARN|ERROR|FATAL)\b|(?<![\w./-])\d+(?![\w./-])|[^\w./:-]+/gi;
/** Indentation and quotation marks before each line. */
const MARGIN = /^[\s>]*/;
/** containerd splits long lines. */
const CONTAINERD = /^\S+ std(?:out|err) [FP] /;

/** An entry with more lines has lost its end. */
const MAX_ENTRY_LINES = 10_000;
/** Each line that is no entry is offered to every unfinished report. */
const MAX_OPEN_REPORTS = 100;
/** A shorter line cannot be an entry, or mention anything. */
const MIN_LINE_CHARS = 3;
/** Of a line that is not an entry, only this much is examined. */
const OTHER_LINE_CHARS = 4000;

export interface ReadLog extends Omit<LogExtent, 'file'> {
  /** Why it is not a log that can be explained; otherwise undefined. */
  readonly problem: string | undefined;
}

/** The level follows the time of an entry. */
export function hasLevelError(line: string, head: number): boolean {
  return line.startsWith('ERROR]', line.indexOf('[', head + 1) + 1);
}

export class LogText {
  /** The current line number, for messages. */
  number = 0;
  private readonly order: LogOrder;
  private readonly throttles = new ThrottleRuns((entry) => this.order.add(entry));
  /** The lines of the current entry, and where it starts in the first. */
  private lines: string[] = [];
  private head = 0;
  /** The unfinished report of each server: a collector interleaves their lines. */
  private readonly reports = new Map<string, RuntimeReport>();
  private readonly reversed = new ReversedReport((...held) => this.pushHeld(...held));
  private node: string | undefined;
  /** The brackets and quotes that are open after `lines`, once a second line has arrived. */
  private open: number | undefined;
  private viewerColumns = '';
  /** Whether it is a log of TiDB, or has something to report although it is not. */
  private isAccepted = false;
  private readonly writer = new LogWriter();
  private first: string | undefined;
  private last = '';
  private lastHead = 0;
  private unread = 0;
  private firstUnread = '';
  private firstMention = '';

  constructor(
    name: string,
    /** The server whose log it is, unless a collector names another. */
    private file: string,
    take: (entry: LogEntry) => void,
    /** Gets the other entries of level ERROR, in the order of the file. */
    private readonly takeError: (entry: LogEntry) => void,
  ) {
    this.order = new LogOrder(name, take);
  }

  /** The position at which an entry starts in a line; negative if none does. */
  headOf(line: string): number {
    const isPlain = line.charCodeAt(0) === 0x5b && line.charCodeAt(5) === 0x2f;
    if (isPlain) return 0;
    const head = line.search(HEAD);
    if (head < 0 || line[head + 5] === '/' || this.lines.length === 0) return head;
    // An entry may have been wrapped between its time and its caller.
    return CALLER.test(this.lines.join('')) ? head : -1;
  }

  isIrrelevant(line: string): boolean {
    return !MAY_CONCERN_MEMORY.test(line) && !MAY_HAVE_EVENT.test(line);
  }

  /** Takes a line with an entry at `head`, if any, and the server that a collector names. */
  push(line: string, head: number, node?: string): void {
    if (head >= 0) {
      this.reversed.release();
      const prefix = line[head + 5] === '/' ? '' : this.viewerColumns;
      this.start(prefix + line, prefix.length + head, node);
    } else if (line.length < MIN_LINE_CHARS && this.lines.length === 0) {
      if (/\w/.test(line)) this.countUnread(line);
    } else if (
      this.reports.size > 0 ||
      !this.reversed.holds({ text: line, node, number: this.number })
    )
      this.pushOther(line, node);
  }

  /** Takes an entry that is known to be irrelevant. */
  skip(line: string, head: number): void {
    this.reversed.release();
    this.flush();
    this.endCrash(this.file);
    this.sample(line, head);
  }

  /** The next lines are those that tipocket has copied from the log of a server. */
  relayFrom(node = this.file): void {
    this.reversed.release();
    this.flush();
    this.endReports();
    this.file = node;
    this.writer.markRelayed();
  }

  /** Takes a line in no known format. */
  pushUnknown(whole: string, node = this.file): void {
    const line = whole.slice(0, OTHER_LINE_CHARS);
    if (hasErrorOfTidb(line)) {
      // Outside an entry, the error was printed by a client.
      this.isAccepted = true;
      this.emit('client error', line, node, line);
      return;
    }
    this.countUnread(line);
    if (!mentionsMemory(line)) return;
    this.firstMention ||= `line ${this.number}: ${line.trim().slice(0, 200)}`;
    this.emit('unknown line', line, node, '');
  }

  end(): ReadLog {
    this.reversed.release();
    this.flush();
    this.endReports();
    this.throttles.flush();
    const problem = this.problem();
    if (problem === undefined) this.order.end();
    const { first = '', unread, firstUnread } = this;
    const last = timeAt(this.last, this.lastHead);
    const [from, to] = first < last ? [first, last] : [last, first];
    return { problem, writer: this.writer.name, from, to, unread, firstUnread };
  }

  /** The server that a collector names in the prefix of a line. */
  nodeOf(prefix: string): string {
    const isJsonValue = /":\s*"$/.test(prefix);
    if (isJsonValue || !/[a-z]/i.test(prefix)) return this.file;
    const name = withoutRotationTime(prefix)
      .replace(NOT_A_NAME, ' ')
      .replace(/:*(?:\s+|$)/g, ' ');
    return SYSLOG.exec(prefix)?.[1] ?? (name.replace(/ +/g, ' ').trim() || this.file);
  }

  private problem(): string | undefined {
    if (this.number === 0) return 'the file is empty';
    if (this.isAccepted) return undefined;
    const { name } = this.writer;
    if (name !== '') return `this is a log of ${name}, expected one of TiDB`;
    const mention = this.firstMention === '' ? '' : `; memory is mentioned in ${this.firstMention}`;
    return `no line is in TiDB's log format, [date time] [LEVEL] [file:line]${mention}`;
  }

  private pushHeld(lines: readonly NumberedLine[], isReport: boolean): void {
    const { number: current } = this;
    for (const { text, node, number } of lines) {
      this.number = number;
      this.pushOther(text, node);
    }
    this.number = current;
    if (isReport) this.endReports();
  }

  private pushOther(line: string, node: string | undefined): void {
    const start = line.slice(0, OTHER_LINE_CHARS);
    const report = start.search(REPORT_START);
    const isKill = parseKillLine(start) !== undefined;
    const isColumn = VIEWER_COLUMN.test(start);
    if (!isKill && !isColumn && this.continues(line, report)) return;
    const columns = this.viewerColumns;
    this.flush();
    const [, host, program = 'tidb'] = SYSLOG.exec(start) ?? [];
    const file = FILE_NAME.exec(start)?.[1];
    const server = node ?? host ?? this.file;
    if (isColumn) this.viewerColumns = `${columns.slice(-200)}${line.trim()} `;
    else if (file !== undefined) {
      this.endReports();
      this.file = file;
    } else if (isKill) {
      this.isAccepted = true;
      this.emit('OOM killer', start, server, start);
    } else if (this.continuesReport(start, node) || RACE_RULE.test(start)) return;
    else if (report >= 0)
      this.startReport(line, report, node ?? this.nodeOf(line.slice(0, report)));
    else if (!program.includes('tidb') || DMESG.test(start)) {
      if (SYSTEM_SHORTAGE.test(start) || hasErrorOfTidb(start)) this.pushUnknown(start, server);
    } else if (!MARKUP.test(start) || /Mem_max/.test(start)) this.pushUnknown(start, server);
  }

  private startReport(line: string, head: number, node: string): void {
    if (this.reports.size >= MAX_OPEN_REPORTS) this.endReports();
    this.endReport(node);
    this.reports.set(node, new RuntimeReport(line, head, node));
    this.isAccepted = true;
  }

  private continuesReport(line: string, node: string | undefined): boolean {
    const open = node === undefined ? [...this.reports.values()] : [this.reports.get(node)];
    const report = open.findLast((each) => each?.hasPrefixOf(line)) ?? open.at(-1);
    const isTaken = report?.take(line) === true;
    if (report?.isComplete) this.endReport(report.node);
    return isTaken;
  }

  /** An entry after a crash is of the next process. */
  private endCrash(node: string): void {
    if (!this.reports.get(node)?.isRace) this.endReport(node);
  }

  private endReport(node: string): void {
    const report = this.reports.get(node);
    if (report === undefined) return;
    this.reports.delete(node);
    this.throttles.flush();
    this.add(report.entry);
  }

  private endReports(): void {
    for (const node of this.reports.keys()) this.endReport(node);
  }

  private countUnread(line: string): void {
    this.unread++;
    if (this.unread === 1) this.firstUnread = `line ${this.number}: ${line.trim().slice(0, 80)}`;
  }

  private start(line: string, head: number, node: string | undefined): void {
    this.flush();
    this.lines.push(line);
    this.head = head;
    this.node = node;
  }

  /** Appends a line to the current entry if it continues it. */
  private continues(line: string, report: number): boolean {
    const [first] = this.lines;
    if (first === undefined || this.lines.length > MAX_ENTRY_LINES) return false;
    this.open ??= openAfter(first.slice(this.head), 0);
    const fragment = this.fragmentOf(line);
    const isOpen = report < 0 && (this.open !== 0 || FIELD.test(fragment));
    if (!isOpen) return false;
    this.open = openAfter(fragment, this.open);
    this.lines.push(line);
    return true;
  }

  /** A continuation line without the prefix that every line has. */
  private fragmentOf(line: string): string {
    const prefix = this.lines[0]?.slice(0, this.head) ?? '';
    const isMargin = MARGIN.exec(prefix)?.[0] === prefix && line.startsWith(prefix);
    return line.slice(isMargin ? prefix.length : 0).replace(CONTAINERD, '');
  }

  private flush(): void {
    const { lines, head } = this;
    const [line, second = ''] = lines;
    this.viewerColumns = '';
    if (line === undefined) return;
    let text = line;
    if (lines.length > 1) {
      const fragments = [line, ...lines.slice(1).map((each) => this.fragmentOf(each))];
      const isFixedWidth = lines.every((each, at) => !lines[at + 1] || each.length === line.length);
      text = unwrapped(fragments, isFixedWidth || CONTAINERD.test(second));
    }
    this.lines = [];
    this.open = undefined;
    if (this.reports.size > 0) this.endCrash(this.node ?? this.nodeOf(text.slice(0, head)));
    this.emitEntry(text, head);
  }

  private emitEntry(text: string, head: number): void {
    // The first entry shows since when the server has been running.
    const isFirst = this.first === undefined;
    const writer = this.writer.name;
    this.sample(text, head);
    // An entry that shows the program also shows whose later crash it is.
    const isIrrelevant = this.isIrrelevant(text);
    const isSkipped = isIrrelevant && !isFirst && writer === this.writer.name;
    const isOtherError = isIrrelevant && hasLevelError(text, head);
    if (isSkipped && !isOtherError) return;
    const prefix = text.slice(0, head);
    const node = this.node ?? this.nodeOf(prefix);
    if (!isSkipped && this.throttles.absorbs(text.slice(head), node)) return;
    // A slice keeps its whole parent string alive, here a chunk of the file; a copy does not.
    const own = ` ${unquoted(text.slice(head))}`.slice(1);
    const entry = new LogEntry(own, node, prefix);
    if (isOtherError) this.takeError(entry);
    if (isSkipped) return;
    const isError = entry.message === 'command dispatched failed';
    if (isError && entry.text('err') === undefined && !/\]\s*$/.test(text)) {
      this.countUnread(text.slice(head));
    }
    this.isAccepted ||=
      isAboutMemory(entry) || entry.isFatal || looksLikePanic(entry) || 'alarm' in eventsIn(entry);
    this.add(entry);
  }

  private add(entry: LogEntry): void {
    if (this.writer.name !== TIDB) {
      const { crash, panic = crash } = eventsIn(entry);
      if (panic !== undefined) this.writer.takeStack(stacksIn(entry, panic));
    }
    this.order.add(entry);
  }

  private emit(message: string, text: string, node: string, time: string): void {
    this.endCrash(node);
    this.throttles.flush();
    this.order.add(LogEntry.of(message, text, node, time));
  }

  /** Records the period that the log covers, and the component that wrote it. */
  private sample(text: string, head: number): void {
    this.last = text;
    this.lastHead = head;
    this.order.sample(text, head);
    this.first ||= timeAt(text, head);
    this.writer.take(text, head);
    this.isAccepted ||= !/\[[\w.-]+\.(?:rs|cpp|cc|h):\d+\]/.test(text);
  }
}

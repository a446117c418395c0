import { LogEntry } from '../../../runner/logs/log-entry.ts';
import { isCrashLine } from './crash-line.ts';
import { type JsonFields, jsonOf, ownLine } from './json-entry.ts';
import { MAY_HAVE_EVENT } from './log-events.ts';
import { RACE_START, REPORT_START, RuntimeReport } from './runtime-report.ts';

const ENTRY_START = /\[\d{4}\/\d\d\/\d\d /;

/** Within this many lines, MySQL and systemd announce one crash several times. */
const SAME_CRASH_LINES = 80;

/** Turns the lines of one file or stream into the entries that may have an event. */
export class EntryStream {
  private report: RuntimeReport | undefined = undefined;
  private linesSinceCrash = Infinity;

  constructor(
    private readonly node: string,
    private readonly take: (entry: LogEntry) => void,
  ) {}

  push(raw: string): void {
    const line = asText(raw);
    const head = line.search(ENTRY_START);
    if (head >= 0) this.pushEntry(line.slice(head));
    else if (!this.report?.take(line)) this.pushOther(line);
    else if (this.report.isComplete) this.flush();
  }

  /** Ends the report that is being read. */
  flush(): void {
    if (this.report !== undefined) this.take(this.report.entry);
    this.report = undefined;
  }

  private pushEntry(text: string): void {
    if (!this.report?.isRace) this.flush();
    const entry = MAY_HAVE_EVENT.test(text) ? new LogEntry(text, this.node, '') : undefined;
    this.linesSinceCrash = entry?.isFatal ? 0 : Infinity;
    if (entry !== undefined) this.take(entry);
  }

  private pushOther(line: string): void {
    this.linesSinceCrash++;
    if (!isCrashLine(line) && !RACE_START.test(line)) return;
    this.flush();
    const head = line.search(REPORT_START);
    if (head >= 0) this.report = new RuntimeReport(line, head, this.node);
    else if (this.linesSinceCrash > SAME_CRASH_LINES)
      this.take(LogEntry.of('crash report', line, this.node, line));
    if (!this.report?.isRace) this.linesSinceCrash = 0;
  }
}

/** The entry that a line of any collector holds, if any. */
export function entryIn(raw: string, node: string): LogEntry | undefined {
  const line = asText(raw);
  const head = line.search(ENTRY_START);
  return head < 0 ? undefined : new LogEntry(line.slice(head), node, '');
}

/** A server may log JSON, and Docker wraps each line of a container in it. */
function asText(line: string): string {
  const at = line.indexOf('{"');
  if (at < 0 || line.indexOf('"') < at) return line;
  const { log, ...fields }: JsonFields = { caller: '', ...jsonOf(line.slice(at)) };
  return typeof log === 'string' ? asText(log.trimEnd()) : (ownLine(fields)?.trimEnd() ?? line);
}

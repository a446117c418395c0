import { ER } from '../../../base/error-codes.ts';
import { isRuntimeError, logsQuotaPanic, RUNTIME_ERROR } from '../../../checker/contract/errors.ts';
import type { Aftermath, LoggedPanic } from '../../../checker/contract/execution.ts';
import { isPanicking } from '../../../checker/contract/go-stack.ts';
import { ROW_CONTAINER } from '../../../checker/contract/operators.ts';
import { isCrashLine } from '../crash-line.ts';
import { CONNECTION_FIELDS, ERROR_FIELDS, LogEntry } from './log-entry.ts';

/** A cheap filter: most lines are of no interest. */
const MAY_MATTER = /panic|Memory Quota!|memory exceeds quota, /i;

const ENTRY_START = /\[\d{4}\/\d\d\/\d\d /;

/** The operator of a spill, by the source file that logs it. */
const SPILLERS: readonly (readonly [file: RegExp, operator: string])[] = [
  [/\b(?:agg_spill|aggregate)\.go:/, 'HashAgg'],
  [/\btopn_spill\.go:/, 'TopN'],
  [/sort_spill\w*\.go:/, 'Sort'],
  [/\bhash_join_spill\w*\.go:/, 'HashJoin'],
  [/\brow_container\.go:/, ROW_CONTAINER],
];

/** Entries that only pass on an error, which the client receives too. */
const RELAYING = /^(?:command dispatched failed|kill initiated)$/;

/** A FATAL entry from the main goroutine is of no statement. `servers.stayed-up` checks it. */
const FAILED_START = /\\nmain\.main\\n/;

const CRASH_LINES = 80;

type Entry = Pick<LogEntry, 'message' | 'text' | 'whole'>;

/** The recovered panic that an entry reports, whatever its value; undefined for any other entry. */
export function panicIn(entry: Entry): LoggedPanic | undefined {
  const { message } = entry;
  const value = (entry.text(...ERROR_FIELDS) ?? '').split('\n')[0]?.replace(/^"|"$/g, '') ?? '';
  const stacks = ['stack', 'stack trace', 'backtrace', 'errorVerbose', 'err'].map(
    (name) => entry.whole(name) ?? '',
  );
  // Some workers log nothing, but their error carries the stack of the panic to the connection.
  const stack = stacks.find(isPanicking) ?? '';
  const isFatalValue = logsQuotaPanic(value) || isRuntimeError(`${ER.UNKNOWN_ERROR} ${value}`);
  const isNamed = /panic/i.test(message) && value !== '';
  if (stack === '' && !isNamed && !(isFatalValue && !RELAYING.test(message))) return undefined;
  const connection = entry.text(...CONNECTION_FIELDS);
  return {
    message,
    value,
    stack: stack.replace(`${value}\n`, ''),
    ...(connection && { connection }),
  };
}

/** Finds panics, spills and a crash in the lines of a TiDB log, in its text or JSON format. */
export class PanicReader {
  private panics: LoggedPanic[] = [];
  private readonly spilledBy = new Set<string>();
  private crash: string[] = [];

  push(line: string): void {
    if (
      this.crash.length > 0
        ? this.crash.length < CRASH_LINES
        : isCrashLine(line) && !FAILED_START.test(line)
    )
      this.crash.push(line);
    const entry = MAY_MATTER.test(line) || RUNTIME_ERROR.test(line) ? entryOf(line) : undefined;
    if (entry === undefined) return;
    const panic = panicIn(entry);
    if (panic !== undefined) this.panics.push(panic);
    if (!entry.message.startsWith('memory exceeds quota, ')) return;
    const operator = SPILLERS.find(([file]) => file.test(line))?.[1];
    if (operator !== undefined) this.spilledBy.add(operator);
  }

  /** The evidence since the last call. */
  take(): Aftermath {
    const { panics, crash } = this;
    const spilledBy = [...this.spilledBy];
    this.panics = [];
    this.crash = [];
    this.spilledBy.clear();
    return {
      ...(panics.length > 0 && { panics }),
      ...(spilledBy.length > 0 && { spilledBy }),
      ...(crash.length > 0 && { crash: crashOf(crash) }),
    };
  }
}

/** Go prints the goroutine that crashed first. */
export function crashOf([first = '', ...rest]: readonly string[]): LoggedPanic {
  const entry = entryOf(first);
  if (entry !== undefined)
    return { message: '', value: entry.message, stack: entry.whole('stack') ?? '' };
  const [stack = ''] = /^goroutine \d+.*(?:\n.+)*/m.exec(rest.join('\n')) ?? [];
  return { message: '', value: first, stack };
}

function entryOf(line: string): Entry | undefined {
  if (line.startsWith('{')) return jsonEntryOf(line);
  const at = line.search(ENTRY_START);
  return at < 0 ? undefined : new LogEntry(line.slice(at), '', '');
}

function jsonEntryOf(line: string): Entry | undefined {
  let fields: Readonly<Record<string, unknown>>;
  try {
    // A connection id has up to 64 bits.
    fields = JSON.parse(line.replaceAll(/(?<!\\)":(\d{16,})/g, '":"$1"'));
  } catch {
    return undefined;
  }
  const whole = (name: string): string | undefined =>
    typeof fields[name] === 'object' ? JSON.stringify(fields[name]) : fields[name]?.toString();
  // Docker wraps each line of a container.
  const wrapped = whole('log');
  if (wrapped !== undefined) return entryOf(wrapped.trimEnd());
  return {
    message: whole('message') ?? '',
    whole,
    text: (...names) => names.map(whole).find(Boolean),
  };
}

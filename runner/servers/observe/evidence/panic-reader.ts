import { ER } from '../../../../base/error-codes.ts';
import {
  isRuntimeError,
  logsQuotaPanic,
  RUNTIME_ERROR,
} from '../../../../checker/contract/errors.ts';
import type {
  Aftermath,
  LoggedAlarm,
  LoggedPanic,
} from '../../../../checker/contract/execution.ts';
import { isPanicking } from '../../../../checker/contract/go-stack.ts';
import { ROW_CONTAINER } from '../../../../checker/contract/operators.ts';
import { CrashReports, crashOf } from '../logs/crash-reports.ts';
import { CONNECTION_FIELDS, ERROR_FIELDS } from '../logs/log-entry.ts';
import { alarmInLine } from '../logs/logged-alarms.ts';
import { entryOf, type LoggedFields } from '../logs/logged-fields.ts';

/** A cheap filter: most lines are of no interest. */
const MAY_MATTER = /panic|Memory Quota!|memory exceeds quota, /i;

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

/** The recovered panic that an entry reports, whatever its value; undefined for any other entry. */
export function panicIn(entry: LoggedFields): LoggedPanic | undefined {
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
  private readonly crashes = new CrashReports();
  private readonly alarms: LoggedAlarm[] = [];

  push(line: string): void {
    if (!FAILED_START.test(line)) this.crashes.add(line);
    const alarm = alarmInLine('the server', line);
    if (alarm !== undefined) this.alarms.push(alarm);
    const entry = MAY_MATTER.test(line) || RUNTIME_ERROR.test(line) ? entryOf(line) : undefined;
    if (entry === undefined) return;
    const panic = panicIn(entry);
    if (panic !== undefined) this.panics.push(panic);
    if (!entry.message.startsWith('memory exceeds quota, ')) return;
    const operator = SPILLERS.find(([file]) => file.test(line))?.[1];
    if (operator !== undefined) this.spilledBy.add(operator);
  }

  takeAlarms(): LoggedAlarm[] {
    return this.alarms.splice(0);
  }

  /** The evidence since the last call. */
  take(): Aftermath {
    const { panics } = this;
    const [crash] = this.crashes.reports.splice(0);
    const spilledBy = [...this.spilledBy];
    this.panics = [];

    this.spilledBy.clear();
    return {
      ...(panics.length > 0 && { panics }),
      ...(spilledBy.length > 0 && { spilledBy }),
      ...(crash && { crash: crashOf(crash) }),
    };
  }
}

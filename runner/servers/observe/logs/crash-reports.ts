/** The reports that servers log when they crash, and the crashes that they describe. */

import type { Crash, LoggedPanic } from '../../../../checker/contract/execution.ts';
import { clipped, isCrashLine } from './crash-line.ts';
import { entryOf, type LoggedFields } from './logged-fields.ts';

/** Enough for the stack of the goroutine that has crashed, which Go prints first. */
const REPORT_LINES = 80;
const GO_PANIC = /(?:panic|fatal error): .*/;
const RUST_PANIC = /panicked at .*?(\S+\.rs:\d+)/;

export type CrashReport = readonly string[];

/** Collects the crash reports in the log of one server. */
export class CrashReports {
  readonly reports: string[][] = [];
  private open: string[] | undefined = undefined;

  add(line: string): void {
    // The next entry is of the next process.
    if (this.open && (this.open.length === REPORT_LINES || entryOf(line))) this.open = undefined;
    if (this.open !== undefined) this.open.push(line);
    else if (isCrashLine(line)) {
      this.open = [line];
      this.reports.push(this.open);
    }
  }
}

export function crashOf([first = '', ...rest]: CrashReport): LoggedPanic {
  const entry = entryOf(first);
  if (entry !== undefined) return fatalCrashOf(entry);
  const location = RUST_PANIC.exec(first)?.[1];
  if (location !== undefined)
    return { message: '', value: rest[0] ?? '', stack: rest.join('\n'), location };
  const [stack = ''] = /^goroutine \d+.*(?:\n.+)*/m.exec(rest.join('\n')) ?? [];
  return { message: '', value: GO_PANIC.exec(first)?.[0] ?? first, stack };
}

/** TiKV's panic hook and PD's `LogPanic` turn a panic into a FATAL entry. */
export function fatalCrashOf(entry: LoggedFields): LoggedPanic {
  const cause = entry.text('recover', 'error', 'err')?.replace(/^"|"$/g, '');
  const location = entry.text('location');
  return {
    message: '',
    value: cause === undefined ? entry.message : `${entry.message}: ${cause}`,
    stack: entry.whole('stack') ?? entry.whole('backtrace') ?? '',
    ...(location && { location }),
  };
}

/**
 * Describes a crash from what is known of it.
 *
 * @param lines its report, or else the last lines of its log
 * @param exit how the process ended: `exit code 1`
 */
export function describeCrash(node: string, lines: CrashReport, exit?: string): Crash {
  const crashed = exit === undefined ? `${node} crashed` : `${node} crashed: ${exit}`;
  const logged = isCrashLine(lines[0] ?? '') ? crashOf(lines) : undefined;
  const said = logged?.value ?? lines.join(' / ');
  const description = said === '' ? crashed : `${crashed}; its log says: ${clipped(said)}`;
  return { ...silentCrash(node, exit ?? 'crashed', description), ...logged };
}

/** Without a report, the kind of server and its end are all that tells crashes apart. */
export function silentCrash(node: string, how: string, description: string): Crash {
  return {
    node,
    description,
    message: `${node.replace(/-\d+$/, '')} ${how}`,
    value: '',
    stack: '',
  };
}

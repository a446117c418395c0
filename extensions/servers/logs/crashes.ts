/** The reports that servers log when they crash, and the crashes that they describe. */

import type { Crash, LoggedPanic } from '../../../checker/contract/execution.ts';
import type { LogEntry } from '../../../runner/logs/log-entry.ts';
import { clipped } from './crash-line.ts';

const RUST_PANIC = /panicked at .*?(\S+\.rs:\d+)/;

/** @param entry a FATAL one, or a crash report */
export function crashIn(entry: LogEntry): LoggedPanic {
  if (entry.isFatal) return fatalCrashOf(entry);
  const [first = '', ...rest] = (entry.text('text') ?? '').trim().split('\n');
  const location = RUST_PANIC.exec(first)?.[1];
  if (location !== undefined)
    return { message: '', value: rest[0] ?? '', stack: rest.join('\n'), location };
  const [stack = ''] = /^goroutine \d+.*(?:\n.+)*/m.exec(rest.join('\n')) ?? [];
  return { message: '', value: first, stack };
}

/** TiKV's panic hook and PD's `LogPanic` turn a panic into a FATAL entry. */
function fatalCrashOf(entry: LogEntry): LoggedPanic {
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
 * @param exit how the process ended: `exit code 1`
 * @param lines the end of its log, which is quoted if it has no report
 */
export function describeCrash(
  node: string,
  logged: LoggedPanic | undefined,
  exit?: string,
  lines: readonly string[] = [],
): Crash {
  const crashed = exit === undefined ? `${node} crashed` : `${node} crashed: ${exit}`;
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

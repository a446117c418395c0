/** The meaning of a log's entries, for runs, soaks, sweeps and `explain`. */

import { ER } from '../../../base/error-codes.ts';
import {
  alarmOfError,
  alarmOfMessage,
  MAY_HAVE_ALARM,
  tableOfLookupError,
} from '../../../checker/contract/alarms.ts';
import type { LoggedAlarm, LoggedPanic } from '../../../checker/contract/execution.ts';
import { racingAccesses } from '../../../checker/contract/go-stack.ts';
import { ROW_CONTAINER } from '../../../checker/contract/operators.ts';
import { RUNTIME_ERROR } from '../../../checker/errors/errors.ts';
import type { LogEntry } from '../../../runner/logs/log-entry.ts';
import { clipped } from './crash-line.ts';
import { crashIn } from './crashes.ts';
import { panicIn } from './recovered-panic.ts';

export interface LoggedSpill {
  readonly operator: string;
  /** That of its statement. */
  readonly quotaBytes: number | undefined;
}

/** The kinds of event, each with its data. */
export interface LogEvents {
  /** A new process, with its banner. */
  readonly start: string;
  readonly crash: LoggedPanic;
  /** With its time since the epoch, or NaN. */
  readonly alarm: LoggedAlarm & { readonly ms: number };
  /** One that was recovered, whatever its value. */
  readonly panic: LoggedPanic;
  readonly spill: LoggedSpill;
  /** The connection to which a memory limit has sent the kill signal. */
  readonly limitKill: string;
}

/** Not those of TiDB-Lightning, and of the TiDB Dashboard inside PD. */
const BANNER = /Welcome to (?:TiKV|TiDB(?!-| [A-Z])|Placement Driver)/;
/** The entry of error 8133. Source: TiDB `util/logutil/consistency`. */
const LOOKUP_ENTRY = 'indexLookup found';
const SPILL = /memory exceeds quota, /;
const LIMIT_KILL = /kill initiated.*\[executor:817[56]\]/;
const MAY_HAVE_PANIC = new RegExp(`[pP]anic|PANIC|Memory Quota!|${RUNTIME_ERROR.source}`);

/** Most lines are of no interest, so only those that match are parsed. */
export const MAY_HAVE_EVENT = new RegExp(
  [
    /FATAL|[fF]atal|UNKNOWN\]|Critical\]|CRITICAL\]/,
    BANNER,
    SPILL,
    LIMIT_KILL,
    MAY_HAVE_PANIC,
    MAY_HAVE_ALARM,
  ]
    .map(({ source }) => source)
    .join('|'),
);

/** The operator of a spill, by the source file that logs it. */
const SPILLERS: readonly (readonly [file: RegExp, operator: string])[] = [
  [/\b(?:agg_spill|aggregate)\.go:/, 'HashAgg'],
  [/\btopn_spill\.go:/, 'TopN'],
  [/sort_spill\w*\.go:/, 'Sort'],
  [/\bhash_join_spill\w*\.go:/, 'HashJoin'],
  [/\brow_container\.go:/, ROW_CONTAINER],
];

/** A FATAL entry is only a crash, also if it names an assertion or a panic. */
export function eventsIn(entry: LogEntry): Partial<LogEvents> {
  const { message, ms } = entry;
  if (entry.isFatal || message === 'crash report') return { crash: crashIn(entry) };
  if (message === 'data race') return { alarm: { ...raceIn(entry), ms } };
  if (BANNER.test(message)) return { start: message };
  const alarm = entry.has(MAY_HAVE_ALARM) && alarmIn(entry);
  const panic = entry.has(MAY_HAVE_PANIC) && panicIn(entry);
  const operator = SPILL.test(message) && SPILLERS.find(([file]) => entry.has(file))?.[1];
  const limitKill = entry.has(LIMIT_KILL) && entry.text('connection ID');
  return {
    ...(alarm && { alarm: { ...alarm, ms } }),
    ...(panic && { panic }),
    ...(operator && { spill: { operator, quotaBytes: entry.number('quota') } }),
    ...(limitKill && { limitKill }),
  };
}

function alarmIn(entry: LogEntry): LoggedAlarm | undefined {
  const error = entry.text('err', 'error') ?? '';
  const [, code = ER.UNKNOWN_ERROR, text] = /^(?:\[\w+:(?:(\d+)|-1)\])?(.*)/.exec(error) ?? [];
  const own = alarmOfMessage(entry.message, error);
  const name = own ?? alarmOfError(`${code} ${text}`);
  const description = `${entry.node} reported inconsistent data: ${clipped(entry.excerpt)}`;
  if (name === undefined) return undefined;
  const table = entry.message.startsWith(LOOKUP_ENTRY)
    ? entry.text('table_name')
    : tableOfLookupError(`${code} ${text}`);
  const lookup = table && { table, stack: entry.text('stack') ?? '' };
  return { name, description, isRelayed: own === undefined, ...(lookup && { lookup }) };
}

/** Either access may come first, so the name has them in alphabetical order. */
function raceIn(entry: LogEntry): LoggedAlarm {
  const race = entry.text('text') ?? '';
  const places = new Set(racingAccesses(race).flatMap(({ frames }) => frames[0] ?? []));
  const name = [...places].sort().join(' and ') || 'unknown functions';
  return { name, race, description: `${entry.node} reported a data race in ${name}` };
}

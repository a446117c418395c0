import { type LogEntry, squeezed } from './log-entry.ts';

/**
 * Everything that TiDB v4 to v9 says of memory. Sources: `util/memory`, `util/servermemorylimit`,
 * `util/memoryusagealarm`, `util/sqlkiller`, `util/expensivequery` and `executor` at their tags.
 */

/** Messages without their blanks, each with its meaning; the first one counts. */
const MESSAGES = [
  // Actions against a breach of the quota. These entries name no connection.
  [/destroyonetokennow/, 'throttled'],
  [/delegatetofallbackaction/, 'delegated'],
  [/spilltodisknow/, 'rows spilled'],
  [/setaggregatemodetospill/, 'groups spilled'],
  [/^memoryexceedsquota$/, 'over quota'],
  // A statement runs for long; until v6.3 also: it went over its quota.
  [/^expensive_query$/, 'expensive'],
  // The server limit: a victim is picked, goes on, or has ended.
  [/noonelargerthan|Nomorerunningrootpool/, 'no victim'],
  [/triestokillthetop1|^Startto`KILL`/, 'victim'],
  [/failedtokillthetop-consumer|^Failedto`KILL`/, 'victim lives'],
  [/killedthetop1memoryconsumer|^Finishto`KILL`/, 'victim ended'],
  // The session of a statement is asked to end it, for memory or another reason.
  [/^killinitiated$/, 'asked to end'],
  // A command ended with an error, of memory or not.
  [/^commanddispatchedfailed$/, 'failed'],
  [/hastheriskofOOM|^Memoryinusereachthreshold/, 'alarm'],
  [/^`OOMRISK`/, 'risk'],
  [/^WelcometoTiDB/, 'started'],
  [/^gotsignaltoexit/, 'shut down'],
  [/^panic$/, 'crashed'],
  [/^OOMkiller$/, 'killed by the system'],
] as const;

/** Meaning of an entry. `refused`: a worker of a statement was refused memory or disk. */
export type Sign = (typeof MESSAGES)[number][1] | 'refused';

/** The limit that a statement ran into. */
export type Limit = 'quota' | 'server' | 'server quota' | 'arbitrator' | 'analyze' | 'disk';

/** Texts of errors without their blanks, and whether they say that the query was cancelled. */
const REFUSALS: readonly (readonly [text: RegExp, limit: Limit, isTyped: boolean])[] = [
  [/OutOfMemoryQuota!/, 'quota', false],
  [/OutOfGlobalMemoryLimit!/, 'server quota', false],
  [/OutOfGlobalAnalyzeMemoryLimit!/, 'analyze', false],
  [/OutOfGlobalStorageQuota!|OutOfQuotaForLocalTemporarySpace!/, 'disk', false],
  [/:8176\]|memorylimitforthetidb-server/, 'server', true],
  [/:8175\]|exceedingtheallowedmemorylimit/, 'quota', true],
  [/arbitrator.*KILL\(out-of-memory\)/, 'server', true],
  [/:8180\]|bytheglobalmemoryarbitrator/, 'arbitrator', true],
];

/** A word of each of them, and of the stack of a worker that logs no more than that. */
const MAY_REFUSE =
  /(?:Quota|Limit|Space)!|:81\d\d\]|tidb-server|exceeding|arbitrator|PanicOnExceed/;

/** Names under which entries give an error, or what a worker panicked with. */
const ERRORS = [
  'err',
  'error',
  'r',
  'recover',
  'recover()',
  'recover message',
  'recoveryErr',
  'panic',
  'panicValue',
  'panicInfo',
  'reason',
  'text',
  'message',
] as const;

/** Characters of an error; behind them there is only its stack. */
const LONGEST = 2000;

/** An error that refuses memory or disk. */
export interface Refusal {
  readonly limit: Limit;
  readonly isTyped: boolean;
  /** First line of the error, as the client got it. */
  readonly text: string;
  readonly connection: string | undefined;
}

/** The meaning of a message; undefined if it has none of its own. */
export function signOf(message: string): Sign | undefined {
  const text = squeezed(message);
  return MESSAGES.find(([pattern]) => pattern.test(text))?.[1];
}

/** The refusal of which an entry tells in any of its errors. */
export function refusalIn(entry: LogEntry): Refusal | undefined {
  if (!entry.has(MAY_REFUSE)) return undefined;
  for (const name of ERRORS) {
    const error = name === 'message' ? entry.message : entry.text(name);
    if (error === undefined) continue;
    const text = squeezed(error.slice(0, LONGEST));
    const [, limit, isTyped = false] = REFUSALS.find(([pattern]) => pattern.test(text)) ?? [];
    if (limit === undefined) continue;
    const [first = ''] = error.replace(/^"|"$/g, '').split('\n');
    const connection = /\[conn(?:_id)?=(\d+)\]/.exec(text)?.[1];
    return { limit, isTyped, text: first.trim(), connection };
  }
  // Some workers log no more than where they were.
  const isQuota = /PanicOnExceed/.test(entry.text('stack', 'stack trace') ?? '');
  return isQuota ? { limit: 'quota', isTyped: false, text: '', connection: undefined } : undefined;
}

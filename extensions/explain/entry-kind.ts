import { withoutSpaces } from '../../runner/logs/log-entry.ts';

/**
 * The log messages of TiDB v4 to v9 that concern memory. Sources: `util/memory`,
 * `util/servermemorylimit`, `util/memoryusagealarm`, `util/sqlkiller`, `util/expensivequery` and
 * `executor`.
 */

/** Patterns have no spaces, because line wrapping adds and removes them. The first match counts. */
const MESSAGES = [
  // Actions on a quota breach. These entries name no connection.
  [/destroyonetokennow/, 'throttled'],
  [/delegatetofallbackaction/, 'delegated'],
  [/setaggregatemodetospill/, 'groups spilled'],
  [/spilltodisknow|^memoryexceedsquota,.*spill/, 'rows spilled'],
  [/spilltodiskfailed/, 'spill failed'],
  [/^memoryexceedsquota$/, 'over quota'],
  // A long-running statement; until v6.3 also one that exceeded its quota.
  [/^expensive_query$/, 'expensive'],
  // The server limit: a victim is selected, keeps running, or has ended.
  [/noonelargerthan|Nomorerunningrootpool/, 'no victim'],
  [/triestokillthetop1|^Startto`KILL`/, 'victim'],
  [/NeedKillsignalisreceived/, 'victim signalled'],
  [/failedtokillthetop-consumer|^Failedto`KILL`/, 'victim running'],
  [/killedthetop1memoryconsumer|^Finishto`KILL`/, 'victim ended'],
  // These three are also logged for reasons other than memory.
  [/^killinitiated$/, 'kill initiated'],
  [/^killfinished$/, 'kill finished'],
  [/^commanddispatchedfailed$/, 'failed'],
  [/hastheriskofOOM|^Memoryinusereachthreshold/, 'alarm'],
  [/^`OOMRISK`/, 'risk'],
  [/^WelcometoTiDB(?![-A-Za-z])/, 'started'],
  [/^Welcometo/, 'other program started'],
  [/^gotsignaltoexit/, 'shut down'],
  // The readers convert other formats to entries with these messages.
  [/^crashreport$/, 'crashed'],
  [/^OOMkiller$/, 'OOM killer'],
] as const;

/**
 * What an entry means. Any other message with a limit error is a `worker panic`, an `error` that
 * the server logged, or a `client error`.
 */
export type EntryKind = (typeof MESSAGES)[number][1] | 'worker panic' | 'error' | 'client error';

/** Undefined if the message alone does not determine the kind. */
export function kindOfMessage(message: string): EntryKind | undefined {
  const text = withoutSpaces(message);
  return MESSAGES.find(([pattern]) => pattern.test(text))?.[1];
}

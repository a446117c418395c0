import type { LogEntry } from '../../runner/servers/observe/logs/log-entry.ts';

const OWN_LEVEL = /^\[[^\]]*\]\s*\[FATAL\]/i;
/** A log viewer shows the time and the level in columns before such an entry. */
const STARTS_WITH_CALLER = /^\[[\w.-]+:\d+\]/;

/** A server exits after it. `level` alone would also match a prefix such as `fatal.log:`. */
export function isFatal(entry: LogEntry): boolean {
  return entry.has(OWN_LEVEL) || (entry.has(STARTS_WITH_CALLER) && entry.level === 'FATAL');
}

import type { LogEntry } from '../../runner/logs/log-entry.ts';
import { errorsIn } from './limit-error.ts';

/**
 * No list of messages is complete. A line that mentions memory or a panic and has no known meaning
 * is therefore shown to the user, unless it is known to be routine.
 */

const MEMORY =
  /memory|(?<![a-z])oom|spill|(?<![a-z])mem[-_ ]?(?:quota|limit|usage|max)|cannot allocate|bad_alloc/i;
/** Messages that healthy servers log at level INFO when they start, stop or are configured. */
const ROUTINE =
  /memory hook|^set(?:ting)? .*(?:memory|var$)|in[- ]memory|memory[-_]usage[-_]limit|\b(?:started|exited|stopped)\.?$/i;
const TROUBLE = /exceed|fail|out of|kill|oom/i;
/** These errors quote the user's SQL or identifiers, which may contain any word. */
const USER_ERROR =
  /\[(?:schema|variable|parser|planner|types|table|expression|privilege):\d+\]|Duplicate entry|SQL syntax|^line \d+ column \d+/;
/** Fields that quote SQL, code or configuration. */
const QUOTING_FIELD = /sql|stack|verbose|config|session|^err|plan|query|table|database|^db$|stats/i;

/** The word in a name, such as `panic-when-unexpected-key-or-data`, is no panic. */
const PANIC_WORDS =
  /(?<![\w-])panic(?:s|ked|king)?(?![\w-])|runtime error|fatal error|goroutine \d+ \[running|SIG(?:SEGV|ABRT|BUS)|\brecover(?:ed)? (?:in|from)\b/i;
const CALLER = /\[[\w./-]+:\d+\]/;
/** A field that holds the value of a panic, or a stack with a frame of one. */
const PANIC_FIELD =
  /\["?(?:recover|panic(?:Value|Info))[\w ()]*"?=|\\n(?:runtime\.gopanic|panic\()/;

/** Whether an entry whose meaning is unknown may report a panic. */
export function looksLikePanic(entry: LogEntry): boolean {
  // Without a source file, the text after the level is not in fields.
  if (!entry.has(CALLER)) return entry.has(PANIC_WORDS);
  if (entry.isWarning && entry.text('sql') === undefined && entry.has(PANIC_FIELD)) return true;
  return errorsIn(entry).some((text) => PANIC_WORDS.test(text) && !USER_ERROR.test(text));
}

export function mentionsMemory(text: string): boolean {
  return MEMORY.test(text);
}

/** Whether the user should see an entry whose meaning is unknown. */
export function isAboutMemory(entry: LogEntry): boolean {
  if (!entry.has(MEMORY)) return false;
  const { message, isWarning } = entry;
  const errors = errorsIn(entry);
  if (!isWarning && ROUTINE.test(message) && !errors.some((text) => TROUBLE.test(text))) {
    return false;
  }
  if (errors.some((text) => MEMORY.test(text) && !USER_ERROR.test(text))) return true;
  if (!isWarning) return false;
  const names = entry.fieldNames().filter((name) => !QUOTING_FIELD.test(name));
  return names.some((name) => MEMORY.test(name) || MEMORY.test(entry.text(name) ?? ''));
}

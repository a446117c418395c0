/** A panic that a server has recovered from. Each recover site logs it in a way of its own. */

import { ER } from '../../../base/error-codes.ts';
import type { LoggedPanic } from '../../../checker/contract/execution.ts';
import { isPanicking } from '../../../checker/contract/go-stack.ts';
import { isRuntimeError, logsQuotaPanic, RUNTIME_ERROR } from '../../../checker/errors/errors.ts';
import { CONNECTION_FIELDS, ERROR_FIELDS, type LogEntry } from '../../../runner/logs/log-entry.ts';

/** Entries that only pass on an error, which the client receives too. */
const RELAYING = /^(?:command dispatched failed|kill initiated)$/;

/** The usual fields of a stack, the most exact first. */
const STACK_FIELDS = ['stack', 'stack trace', 'backtrace', 'errorVerbose', 'err'];
/** These may quote any text of a user. */
const USER_FIELD = /sql|query|stmt|statement|^(?:val|value|args|config|job|text)$/i;
const GOROUTINE = /goroutine \d+ \[/;

export function panicIn(entry: LogEntry): LoggedPanic | undefined {
  const { message, ...own } = partsOf(entry.message);
  const error = (entry.text(...ERROR_FIELDS) ?? '').split('\n')[0]?.replace(/^"|"$/g, '') ?? '';
  const value = error || own.value;
  // Some workers log nothing, but their error carries the stack of the panic to the connection.
  const stack = stackIn(entry) ?? own.stack;
  const isFatalValue = logsQuotaPanic(value) || isRuntimeError(`${ER.UNKNOWN_ERROR} ${value}`);
  const isNamed = /panic/i.test(message) && value !== '';
  if (stack === '' && !isNamed && !(isFatalValue && !RELAYING.test(message))) return undefined;
  const connection = entry.text(...CONNECTION_FIELDS);
  return {
    message,
    value,
    stack: value === '' ? stack : stack.replace(`${value}\n`, ''),
    ...(connection && { connection }),
  };
}

function stackIn(entry: LogEntry): string | undefined {
  const others = entry.has(GOROUTINE) ? entry.fieldNames() : [];
  return [...STACK_FIELDS, ...others.filter((name) => !USER_FIELD.test(name))]
    .map((name) => entry.whole(name) ?? '')
    .find(isPanicking);
}

/** Some sites format the value and the stack into their message: `f panic, %v, stack is %s`. */
function partsOf(text: string): Pick<LoggedPanic, 'message' | 'value' | 'stack'> {
  const hasStack = isPanicking(text);
  const isNamed = /panic|recover/i.test(text) && /runtime error: /.test(text);
  if (!hasStack && !isNamed) return { message: text, value: '', stack: '' };
  const end = text.search(new RegExp(`${GOROUTINE.source}|\n|$`));
  const head = text.slice(0, end).replace(/[\s,;]*(?:stack(?: is| ?trace)?[\s:=]*)?$/i, '');
  const known = head.search(RUNTIME_ERROR);
  const start = known >= 0 ? known : (/^.*?panic\w*[,:]\s*/i.exec(head)?.[0].length ?? 0);
  return {
    message: head.slice(0, start).replace(/[\s,:]+$/, '') || head,
    value: head.slice(start),
    stack: hasStack ? text.slice(end).trimStart() : '',
  };
}

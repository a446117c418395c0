/**
 * A line of a server's log without the values of a user's scripts. Any field may hold a key or a
 * row, so only those keep their value whose name says that it is a figure, an id or a name.
 */
import { redactSql } from '../../base/sql-text/redact.ts';
import { REDACTED, redactOutput, redactStack, redactText } from '../../checker/contract/redact.ts';
import { ERROR_FIELDS, LogEntry } from './log-entry.ts';

/** The time, the level and the source line. */
const HEAD = /^\[\d{4}\/[^\]]*\] \[\w+\] \[[^\]]*\]/;

const SQL_FIELD = /^(?:sql(?: text)?|query|last_?sql)$/i;
const STACK_FIELD = /^(?:stack(?: trace)?|backtrace|errorVerbose)$/;
const PLAIN_FIELD = new RegExp(
  [
    /^(?:conn|connInfo|user|database|cur_db|table|command|status|txn_mode|category|source)$/,
    /^(?:quota|consumed|mem_max|signal|stats|affected rows|takes|cost|duration|term|timestamp)$/,
    /(?:^|[ _-])(?:ids?|ts|time|count|cnt|size|bytes|usage|limit|addr|digest|version|ratio)$/,
    /[a-z ](?:IDs?|TS|Count|Version)$/,
  ]
    .map(({ source }) => source)
    .join('|'),
);

export function redactLine(line: string): string {
  const [head] = HEAD.exec(line) ?? [];
  if (head === undefined) return redactOutput(line);
  const entry = new LogEntry(line, '', '');
  // A message that was formatted has its arguments after one of these marks.
  const message = entry.message.replace(/(?<=[:='"`{]).+/s, redactText);
  const fields = entry
    .fieldNames()
    .map((name) => ` [${word(name)}=${word(redactField(name, entry.whole(name) ?? ''))}]`);
  return `${head} [${word(message)}]${fields.join('')}`;
}

/** Ends a sentence that quotes a log entry at the first field that may hold a value. */
export function redactQuotedEntry(text: string): string {
  const fields = text.includes('=') ? [...text.matchAll(/\["?([\w .()-]+)"?=/g)] : [];
  const first = fields.find(([, name = '']) => !PLAIN_FIELD.test(name));
  return first === undefined ? text : text.slice(0, first.index) + REDACTED;
}

function redactField(name: string, value: string): string {
  if (value === '' || PLAIN_FIELD.test(name)) return value;
  if (SQL_FIELD.test(name)) return redactSql(value);
  if (STACK_FIELD.test(name)) return redactStack(value);
  if (!ERROR_FIELDS.some((field) => field === name)) return '?';
  const [error = '', ...stack] = value.split('\n');
  return `${redactText(error)}\n${redactStack(stack.join('\n'))}`.trimEnd();
}

function word(text: string): string {
  return /[\s"=[\]\\]/.test(text) ? JSON.stringify(text) : text;
}

/**
 * Removes the data of users and of other clients from a server's messages. Any part of an error or a panic may quote a
 * statement or a row, so only the phrases and the stack frames that are listed here remain.
 */
import { ER } from '../../base/error-codes.ts';
import { NO_SPACE, RUNTIME_ERROR } from '../errors/errors.ts';
import { SYMPTOM_PHRASES } from '../errors/symptoms.ts';
import { alarmOfError } from './alarms.ts';
import type { LoggedAlarm, LoggedPanic } from './execution.ts';
import { RACING_ACCESS } from './go-stack.ts';

export const REDACTED = '[redacted]';

const PHRASES: readonly RegExp[] = [
  // The runtimes of Go and Rust.
  /^(?:panic|fatal error):|\[recovered\]/,
  /(?:index|slice bounds) out of range(?: \[[\d:-]+\])?(?: with (?:length|capacity) \d+)?/,
  /invalid memory address or nil pointer dereference|integer (?:divide by zero|overflow)/,
  /makeslice: (?:len|cap) out of range|assignment to entry in nil map|stack overflow/,
  /concurrent map (?:writes|read and map write|iteration and map write)/,
  /all goroutines are asleep - deadlock!|out of memory/,
  /negative WaitGroup counter|[uU]nlock of unlocked (?:mutex|RWMutex)/,
  RUNTIME_ERROR,
  /index out of bounds(?:: the len is \d+ but the index is \d+)?/,
  /called `(?:Option|Result)::unwrap\(\)` on an? `(?:None|Err)` value/,
  /attempt to (?:add|subtract|multiply) with overflow|[aA]ssertion fail(?:ed|ure)/,
  // MySQL, MariaDB and systemd.
  /(?:mysqld|mariadbd) got (?:signal \d+|exception)|got signal \d+/,
  /Main process exited, code=dumped|Failed with result 'oom-kill'/,
  // TiDB's memory control.
  /\[executor:(?:81(?:75|76|80)|1317|3024|8253)\]|\[conn(?:_id)?=\d+\]/,
  /Your query has been cancelled due to exceeding the allowed memory limit for (?:a single SQL query|the tidb-server instance and this query is currently using the most memory)/,
  /Please try narrowing your query scope or increase the tidb_(?:mem_quota_query |server_memory_)limit and try again/,
  /Out Of (?:Memory Quota|Global (?:Analyze )?Memory Limit)!|exceeding the allowed memory limit/,
  /analyze panic due to memory quota exceeds|Exceed max spill round/,
  /Agg spill encounters an unexpected interface type!/,
  new RegExp([...NO_SPACE].join('|')),
  /Query execution was interrupted(?:, maximum statement execution time exceeded)?/,
  // Its clients of TiKV and PD.
  /context (?:deadline exceeded|canceled)|i\/o timeout|recvLoop/,
  /(?:PD|TiKV) server timeout|[rR]egion (?:is )?unavailable/,
  ...SYMPTOM_PHRASES,
  // The usual errors of a script. A value may hold any text, so only the end can be a name.
  /^\[\w+:\d+\]|Duplicate entry|for (?:key|column) '[^']*'(?: at row \d+)?$/,
  /(?:Truncated i|I)ncorrect \w+ value:?|Data (?:too long|truncated)|Out of range value/,
  /value is out of range|Invalid JSON (?:text:|path)|Table has no partition for value/,
  /You have an error in your SQL syntax;|line \d+ column \d+ near|a foreign key constraint fails/,
];

const ANY_PHRASE = new RegExp(`(${PHRASES.map(({ source }) => source).join('|')})`);
const SEPARATOR = /^[\s:;,.]*$/;

/** The listed phrases of a text, with a mark in place of each other part. */
export function redactText(text: string): string {
  const isKept = (part: string, i: number): boolean => i % 2 === 1 || SEPARATOR.test(part);
  return text
    .split(ANY_PHRASE)
    .map((part, i) => (isKept(part, i) ? part : part.replace(/\S(?:.*\S)?/s, REDACTED)))
    .join('');
}

/** The messages of these errors have only names, or no parameters. */
const WITHOUT_VALUES: ReadonlySet<number> = new Set([
  ER.DBACCESS_DENIED_ERROR,
  ER.NO_DB_ERROR,
  ER.BAD_NULL_ERROR,
  ER.BAD_DB_ERROR,
  ER.TABLE_EXISTS_ERROR,
  ER.BAD_TABLE_ERROR,
  ER.WRONG_VALUE_COUNT_ON_ROW,
  ER.NO_DEFAULT_FOR_FIELD,
  ER.NON_UNIQ_ERROR,
  ER.SERVER_SHUTDOWN,
  ER.WRONG_FIELD_WITH_GROUP,
  ER.NONUNIQ_TABLE,
  ER.INVALID_GROUP_FUNC_USE,
  ER.TABLEACCESS_DENIED_ERROR,
  ER.COLUMNACCESS_DENIED_ERROR,
  ER.NO_SUCH_TABLE,
  ER.KEY_DOES_NOT_EXITS,
  ER.UNKNOWN_SYSTEM_VARIABLE,
  ER.WRONG_NUMBER_OF_COLUMNS_IN_SELECT,
  ER.SPECIFIC_ACCESS_DENIED_ERROR,
  ER.OPERAND_COLUMNS,
  ER.SUBQUERY_NO_1_ROW,
  ER.SP_DOES_NOT_EXIST,
  ER.WRONG_PARAMCOUNT_TO_NATIVE_FCT,
  ER.SERVER_LOST,
  ER.CTE_MAX_RECURSION_DEPTH,
  ER.MIX_OF_GROUP_FUNC_AND_FIELDS_INCOMPATIBLE,
]);

/** @param error as a history records it. Without a code it is Wavetank's own text, and stays. */
export function redactError(error: string): string {
  const [, code, message = ''] = /^(\d+) (.*)/s.exec(error) ?? [];
  if (code === undefined || WITHOUT_VALUES.has(Number(code))) return error;
  // These name a feature or a column, which may be a setting with its value, or a position.
  if (Number(code) === ER.NOT_SUPPORTED_YET || Number(code) === ER.BAD_FIELD_ERROR)
    return `${code} ${message.replace(/(?<= = |: |time zone ).+|(?<=')\d+(?=')/s, REDACTED)}`;
  const redacted = `${code} ${redactText(message)}`;
  const alarm = alarmOfError(error);
  if (alarm === alarmOfError(redacted)) return redacted;
  // Its first words make it an alarm, and what follows them may be a key.
  const words = message.split(/(?<=[ :])/);
  const starts = words.map((_, i) => `${code} ${words.slice(0, i + 1).join('')}`);
  const start = starts.find((each) => alarmOfError(each) === alarm) ?? '';
  return `${start.replace(/(?<=key|NotFound|corrupted)\W.*/s, ' ')}${REDACTED}`;
}

const GO_HEADING = new RegExp(
  String.raw`^goroutine \d+(?= .*\[([a-z ]+))|^${RACING_ACCESS.source}:$`,
  'i',
);
const GO_FUNCTION = /^((?:created by )?(?:[\w./-]|\(\*?[\w[\].]+\)(?=\.)|\[\.\.\.\])+)(\(.*\))?/;
/** The stacks of `serve` have no line numbers. */
const GO_SOURCE = /^\t\S+\.(?:go|s)(?::\d+|$)/;
const RUST_FRAME = /^ *\d+: [\w:<>{}&,#[\]() ]+$|^ +at \S+\.(?:rs|cc?|h):\d+(?::\d+)?$/;

/** The headings, functions and source lines of a stack. Arguments go too: they may be values. */
export function redactStack(stack: string): string {
  const lines = stack.split('\n');
  const kept = lines.flatMap((line, i): readonly string[] => {
    const [heading, state] = GO_HEADING.exec(line) ?? [];
    if (heading !== undefined) return ['', state ? `${heading} [${state}]:` : heading];
    const [source] = GO_SOURCE.exec(lines[i + 1] ?? '') ?? [];
    const [, name, parameters] = GO_FUNCTION.exec(line) ?? [];
    if (source && name) return [parameters ? `${name}(...)` : name, source];
    return RUST_FRAME.test(line) && /::|\//.test(line) ? [line] : [];
  });
  return kept.join('\n').replace(/^\n/, '');
}

/** One line of what a process has printed, which may be part of a stack. */
export function redactOutput(line: string): string {
  const [, name = '', parameters] = GO_FUNCTION.exec(line) ?? [];
  if (parameters && name.includes('.')) return `${name}(...)`;
  return GO_SOURCE.exec(line)?.[0] ?? (redactStack(line) || redactText(line));
}

/** A message that names a recover site is a constant. Any other may have been formatted. */
const RECOVER_SITE = /^(?=.*(?:panic|recover))[a-z ._()]+$|^command dispatched failed$/i;

export function redactPanic(panic: LoggedPanic): LoggedPanic {
  const { message, value, stack } = panic;
  return {
    ...panic,
    message: message !== value && RECOVER_SITE.test(message) ? message : redactText(message),
    value: redactText(value),
    stack: redactStack(stack),
  };
}

export function redactAlarm<Alarm extends LoggedAlarm>(alarm: Alarm, node: string): Alarm {
  const { name, race, lookup } = alarm;
  if (race !== undefined) return { ...alarm, race: redactStack(race) };
  return {
    ...alarm,
    description: `${node} reported inconsistent data: ${name}`,
    ...(lookup && { lookup: { ...lookup, stack: redactStack(lookup.stack ?? '') } }),
  };
}

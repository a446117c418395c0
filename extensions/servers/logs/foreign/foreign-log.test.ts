import { expect, test } from 'vitest';
import { alarmOfError } from '../../../../checker/contract/alarms.ts';
import { crashViolation, panicViolation } from '../../../../checker/contract/panics.ts';
import { redactError } from '../../../../checker/contract/redact.ts';
import { quotaEnding } from '../../../../checker/errors/errors.ts';
import { logOf, SAMPLE_ALARMS } from '../../testing/sample-logs.ts';
import { ForeignLog } from './foreign-log.ts';

const SECRET = 'alice4111';
const OWN = '2097154';
const FRAMES = [
  'panic({0x5e2a1c0?, 0xc0041?})',
  '\t/go/src/runtime/panic.go:785 +0x132',
  'github.com/pingcap/tidb/pkg/executor/sortexec.(*SortExec).Next(0x4111, {0x6d1, 0xc0})',
  '\t/src/pkg/executor/sortexec/sort.go:310 +0x1d',
];
const STACK = ['goroutine 7 [running]:', ...FRAMES];

function entry(message: string, fields: object, level = 'WARN', afterMs = 0): string {
  const iso = new Date(Date.now() + afterMs).toISOString();
  const time = iso.replaceAll('-', '/').replace('T', ' ').replace('Z', ' +00:00');
  const rest = Object.entries(fields).map(([name, value]) => `[${name}=${JSON.stringify(value)}]`);
  return `[${time}] [${level}] [conn.go:1] [${JSON.stringify(message)}] ${rest.join(' ')}`;
}

const failure = (conn: string, afterMs = 0): string =>
  entry('command dispatched failed', { conn, sql: `INSERT '${SECRET}'` }, 'INFO', afterMs);

function read(lines: readonly string[], own = OWN): { log: ForeignLog; saved: string[] } {
  const saved: string[] = [];
  const log = new ForeignLog('tidb-0', (line) => saved.push(line));
  log.own.add(own);
  for (const line of lines) log.push(line);
  log.flush();
  return { log, saved };
}

const stack = `${SECRET}\n${STACK.join('\n')}`;

test.each<[string, readonly string[]]>([
  ['a failed statement', [failure('2097156')]],
  ['a statement that names our connection', [entry('slow', { sql: `[conn=${OWN}] ${SECRET}` })]],
  ['an unknown entry', [entry(`job ${SECRET} is done`, { key: SECRET })]],
  ['an entry in JSON', [JSON.stringify({ time: '2026/01/01 00:00:00', message: SECRET })]],
  ['the slow log', ['# Conn_ID: 5', `SELECT '${SECRET}';`]],
  ['a crash', [`panic: cannot parse ${SECRET}`, `\t${SECRET}`, ...STACK, `SELECT ${SECRET}`]],
  ['a crash of MariaDB', [`mysqld got signal 11 ; ${SECRET}`, `Query (0x7f): SELECT ${SECRET}`]],
  ['a FATAL entry', [entry(`key ${SECRET}`, { err: SECRET, stack }, 'FATAL')]],
  ['a recovered panic', [entry('worker panic', { conn: '9', err: SECRET, sql: SECRET, stack })]],
  ['a formatted panic', [entry(`f panic, ${SECRET}, stack is ${STACK.join('\n')}`, {})]],
  ['an inconsistency', [entry('admin check found data inconsistency', { row: SECRET, stack })]],
  [
    'our ID after a restart',
    [entry('Welcome to TiDB.', {}, 'INFO', 600_000), failure(OWN, 601_000)],
  ],
  ['our ID before we had it', [failure(OWN, -60_000)]],
])('no value of %s is saved or reported', (_, lines) => {
  const { log, saved } = read(lines);
  const events = (['crash', 'panic', 'alarm'] as const).map((kind) => log.take(kind));
  expect(JSON.stringify([saved, events])).not.toMatch(/alice|4111/);
});

test("the entries of Wavetank's connections are saved whole, if their ID is unique", () => {
  const own = failure(OWN);
  expect(read([own, failure('2097156')]).saved).toEqual([own]);
  expect(read([failure('5')], '5').saved).toEqual([]);
});

test('a redacted crash and a redacted panic keep their stack and their signature', () => {
  const value = 'runtime error: index out of range [3] with length 2';
  const lines = [entry('worker panic', { err: value, stack }), `panic: ${value}`, ...STACK];
  const [{ log, saved }, whole] = [read(lines), logOf(lines)];
  const signatures = [log, whole].map((each) => [
    each
      .take('crash')
      .map(crashViolation)
      .map(({ symptom, observed }) => [symptom, observed]),
    each
      .take('panic')
      .map(panicViolation)
      .map((found) => [found?.symptom, found?.observed]),
  ]);
  expect(signatures[0]).toEqual(signatures[1]);
  expect(signatures.flat(3)).toContain('sortexec.SortExec.Next');
  expect(saved).toContain('\t/src/pkg/executor/sortexec/sort.go:310');
});

test.each(SAMPLE_ALARMS)('the alarm "%s" is still raised', (signature, text) => {
  const [alarm] = read(text.split('\n')).log.take('alarm');
  expect(signature).toContain(alarm?.name);
});

test.each([
  `1292 Truncated incorrect DOUBLE value: '${SECRET}'`,
  `1690 BIGINT value is out of range in '(4111 * 2)'`,
  `3140 Invalid JSON text: ${SECRET}\nand more of ${SECRET}`,
  `1105 runtime error: cannot read ${SECRET}`,
  `1105 Out Of Memory Quota![conn_id=7] ${SECRET}`,
  `1105 other error: default not found: key:${SECRET}, maybe read truncated`,
  `1105 inconsistent extra index k, handle 4111 not found in table`,
  `8133 data inconsistency in table: t, index: k, handle: ${SECRET}`,
])('the error "%s" loses its values, and keeps its meaning', (error) => {
  const redacted = redactError(error);
  expect(redacted).not.toMatch(/alice|4111/);
  expect(redacted.slice(0, 5)).toBe(error.slice(0, 5));
  expect(quotaEnding(redacted, true)).toBe(quotaEnding(error, true));
  expect(alarmOfError(redacted)).toBe(alarmOfError(error));
});

test.each([
  "1054 Unknown column 'x' in 'field list'",
  '8175 Your query has been cancelled due to exceeding the allowed memory limit for a single SQL query. Please try narrowing your query scope or increase the tidb_mem_quota_query limit and try again.[conn=5]',
])('the error "%s" quotes no row, and stays', (error) => {
  expect(redactError(error)).toBe(error);
});

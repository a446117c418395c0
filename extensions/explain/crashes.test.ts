import { expect, test } from 'vitest';
import { Incidents } from './incidents.ts';
import { LogReader } from './log-reader.ts';

function explain(lines: readonly string[]): ReturnType<Incidents['end']> & { unread: number } {
  const incidents = new Incidents();
  const reader = new LogReader('tidb.log', '', incidents);
  for (const line of lines) reader.push(line);
  const { unread } = reader.end();
  return { ...incidents.end(), unread };
}

const signaturesIn = (lines: readonly string[]): string[] =>
  explain(lines).incidents.map(({ node, signature }) => `${node} ${signature}`.trim());

const TIDB = 'github.com/pingcap/tidb/pkg';
const TIME = '2026/05/06 10:00:00.000 +00:00';
const ROUTINE = `[${TIME}] [INFO] [server.go:1] ["new connection"] [conn=7]`;
const SORT = 'executor.(*SortExec).Next';
const JOIN = 'executor.(*HashJoinExec).Next';
const DEAD_SORT = 'dead server: executor.SortExec.Next';
const DEAD_JOIN = 'dead server: executor.HashJoinExec.Next';

const stackOf = (frame: string): string[] => [
  'goroutine 9 [running]:',
  `${TIDB}/${frame}({0x1, 0x2})`,
  '\t/src/a.go:12 +0x92',
];
const crashIn = (frame: string): string[] => [
  'runtime: goroutine stack exceeds 1000000000-byte limit',
  'runtime: sp=0xc020 stack=[0xc020, 0xc040]',
  'fatal error: stack overflow',
  '',
  ...stackOf(frame),
  '',
  'goroutine 1 [select]:',
  `${TIDB}/server.(*Server).Run(0x1)`,
];

test.each<[string, string, (line: string, at: number) => string]>([
  ['Go', '', (line) => line],
  ['Jenkins', '', (line, at) => `[2026-05-06T10:00:01.${at}Z] ${line}`],
  ['kubectl with times', '', (line, at) => `2026-05-06T10:00:01${at ? `.${at}` : ''}Z ${line}`],
  ['kubectl with pods', 'pod/tidb-0/tidb', (line) => `[pod/tidb-0/tidb] ${line}`],
  ['stern', 'tidb-0 tidb', (line) => `tidb-0 tidb ${line}`],
  ['containerd', '', (line, at) => `2026-05-06T10:00:01.${at}Z stderr F ${line}`],
  ['Compose', 'tidb-1', (line) => `tidb-1  | ${line}`.trim()],
  ['Docker', '', (line) => JSON.stringify({ log: `${line}\n`, stream: 'stderr' })],
  ['journald', 'db1', (line, at) => line && `May  6 10:00:0${at} db1 run.sh[8]: ${line.trim()}`],
  ['rsyslog', 'db1', (line) => `May  6 10:00:00 db1 tidb[8]: ${line.replace('\t', '#011')}`],
  ['cat -n', '', (line, at) => `${String(at + 8).padStart(6)}\t${line}`],
  ['grep -A', 'a.log', (line, at) => (at ? `a.log-${at + 8}-${line}` : `a.log:8:${line}`)],
  ['a quotation', '', (line) => `> ${line}`.trim()],
  ['a message', 'We got', (line, at) => (at ? line : `We got ${line}`)],
])('a crash keeps its signature and its stack in the format of %s', (_, node, collect) => {
  expect(explain(crashIn(SORT).map(collect))).toMatchObject({
    unread: 0,
    findings: [{ signature: DEAD_SORT, stack: stackOf(SORT).join('\n') }],
    incidents: [{ node, story: [['cause', 'fatal error: stack overflow']] }],
  });
});

test('the interleaved crashes of two servers keep their own stacks', () => {
  const lines = crashIn(SORT).flatMap((line, at) => [
    `tidb-1 | ${line}`,
    `tidb-2 | ${crashIn(JOIN)[at]}`,
    `tidb-3 | ${ROUTINE}`,
  ]);
  expect(signaturesIn(lines)).toEqual([`tidb-1 ${DEAD_SORT}`, `tidb-2 ${DEAD_JOIN}`]);
});

test('two crashes without an entry between them are both reported', () => {
  expect(signaturesIn([...crashIn(SORT), ...crashIn(JOIN)])).toEqual([DEAD_SORT, DEAD_JOIN]);
});

test('a stack overflow in the memory tracker is named by its frame', () => {
  const crash = crashIn('util/memory.(*Tracker).Consume');
  expect(signaturesIn(crash)).toEqual(['dead server: memory.Tracker.Consume']);
});

const FIELDS = { error: 'disk full', stack: `${TIDB}/${SORT}` };
const FATAL = `[a.go:1] ["cannot write"] [error="${FIELDS.error}"] [stack="${FIELDS.stack}"]`;

test.each([
  ['text', `[${TIME}] [FATAL] ${FATAL}`],
  ["TiDB Dashboard's export", `[${TIME}] [Fatal] ${FATAL}`],
  ['a table', `| 2026/05/06 10:00:00.000 | FATAL | ${FATAL}`],
  [
    'JSON',
    JSON.stringify({
      level: 'FATAL',
      time: TIME,
      caller: 'a.go:1',
      message: 'cannot write',
      ...FIELDS,
    }),
  ],
])('a FATAL entry in %s is a crash, which explains the next start', (_, line) => {
  const start = `[${TIME}] [INFO] [printer.go:1] ["Welcome to TiDB."]`.replace('10:00', '10:05');
  const story = Object.entries({ cause: 'cannot write', error: FIELDS.error });
  expect(explain([ROUTINE, line, start]).incidents).toMatchObject([
    { ending: 'crashed', signature: DEAD_SORT, story },
  ]);
});

test('the word FATAL in a statement or a file name is no crash', () => {
  expect(signaturesIn([`fatal.log:${ROUTINE}`, `${ROUTINE} [sql="'] [FATAL] ['"]`])).toEqual([]);
});

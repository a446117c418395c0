import { expect, test } from 'vitest';
import type { LogEntry } from '../../runner/logs/log-entry.ts';
import { LogReader } from './log-reader.ts';

function readerTo(entry: (entry: LogEntry) => void): LogReader {
  return new LogReader('x', '', { entry, otherError() {}, slowQuery() {}, event() {} });
}

const SQL = 'select \\"a]b\\" from t order by note';
const ERROR = '[executor:8175]Your query has been cancelled[conn=56]';

/** A log that each of the tests below prefixes, wraps or reverses. */
const LOG = [
  '[2026/05/06 10:00:00.000 +08:00] [INFO] [server.go:1] ["new connection"] [conn=56]',
  `[2026/05/06 10:00:01.100 +08:00] [WARN] [x.go:1] ["memory exceeds quota"] [conn=56] [sql="${SQL}"]`,
  `[2026/05/06 10:00:01.120 +08:00] [INFO] [conn.go:1] ["command dispatched failed"] [conn=56] [sql="${SQL}"] [err="${ERROR}\\ngithub.com/pingcap"]`,
  '[2026/05/06 10:00:09.000 +08:00] [INFO] [server.go:1] ["connection closed"] [conn=56]',
];

const prefixed = (text: string) => (log: string[]) => log.map((line) => `${text}${line}`);
const asJson = (record: (line: string) => unknown) => (log: string[]) =>
  log.map((line) => JSON.stringify(record(line)));
const wrapped = (columns: number) => (log: string[]) =>
  log.flatMap((line) => line.match(new RegExp(`.{1,${columns}}`, 'g')) ?? []);

/** An entry in TiDB's own JSON. */
function ownJson(line: string): string {
  const [time, level, caller] = [...line.matchAll(/\[([^\]"]*)\]/g)].map(([, word]) => word);
  const message = /\["(.*?)"\]/.exec(line)?.[1];
  const fields = [...line.matchAll(/\[(sql|err)="((?:[^"\\]|\\.)*)"\]/g)].map(
    ([, name = '', text]) => [name, JSON.parse(`"${text}"`)],
  );
  return JSON.stringify({ level, time, caller, message, conn: 56, ...Object.fromEntries(fields) });
}

test.each<[string, string, (log: string[]) => string[]]>([
  ['as TiDB writes it', '', (log) => log],
  ['with the newest line first', '', (log) => log.toReversed()],
  ['of Docker', '', asJson((line) => ({ log: `${line}\n`, stream: 'stdout', time: 'x' }))],
  [
    'of Docker, which splits long lines',
    '',
    (log) =>
      log
        .flatMap((line) => `${line}\n`.match(/.{1,99}/gs) ?? [])
        .map((part) => JSON.stringify({ log: part, stream: 'stdout' })),
  ],
  ['of Docker, wrapped by a terminal', '', (log) => wrapped(120)(asJson((log) => ({ log }))(log))],
  [
    "from Loki's page: one value, the newest line first",
    'tidb-0',
    (log) => [
      JSON.stringify(
        log.toReversed().map((line) => ({ line, date: 'x', fields: { pod: 'tidb-0' } })),
      ),
    ],
  ],
  [
    "from Loki's API",
    'tidb-0',
    (log) => {
      const values = log.toReversed().map((line) => ['17', line]);
      return JSON.stringify(
        { data: { result: [{ stream: { pod: 'tidb-0' }, values }] } },
        null,
        2,
      ).split('\n');
    },
  ],
  ['of journald as JSON', 'db-1', asJson((MESSAGE) => ({ _HOSTNAME: 'db-1', MESSAGE }))],
  [
    'of journald with bytes',
    'db-1',
    asJson((line) => ({ _HOSTNAME: 'db-1', MESSAGE: [...Buffer.from(line)] })),
  ],
  ['of journald', 'db-1', prefixed('May 06 10:00:00 db-1 run_tidb.sh[812]: ')],
  ["in TiDB's own JSON", '', (log) => log.map(ownJson)],
  ["in TiDB's own JSON, in Docker's", '', asJson((line) => ({ log: `${ownJson(line)}\n` }))],
  ['of kubectl with times', '', prefixed('2026-05-06T02:00:00.123456789Z ')],
  ['of kubectl with pods', 'pod/tidb-0/tidb', prefixed('[pod/tidb-0/tidb] ')],
  ['of Compose', 'tidb-1', prefixed('tidb-1  | ')],
  [
    'of containerd, which splits long lines',
    '',
    (log) =>
      log.flatMap((line) => {
        const parts = line.match(/.{1,99}/g) ?? [];
        return parts.map(
          (part, at) => `2026-05-06T02Z stdout ${parts[at + 1] ? 'P' : 'F'} ${part}`,
        );
      }),
  ],
  [
    "from TiDB Dashboard's export",
    '',
    (log) => log.map((line) => line.replace('WARN', 'Warn').replace('INFO', 'Info')),
  ],
  [
    'from the table CLUSTER_LOG',
    'tidb 10.0.1.5',
    (log) =>
      log.map((line) =>
        line.replace(/\[(.*?) \+.*?\] \[(.*?)\]/, '| $1 | tidb | 10.0.1.5:80 | $2 |'),
      ),
  ],
  ...['', '\t', '\n'].map((gap): [string, string, (log: string[]) => string[]] => [
    `copied from a log viewer, with ${JSON.stringify(gap)} between its columns`,
    'TiDB tidb-0.demo.svc',
    (log) =>
      log.toReversed().flatMap((line) => {
        const columns = `$1-$2-$3 $4 (UTC+08:00)${gap}TiDB tidb-0.demo.svc:4000${gap}`;
        return line.replace(/\[(\d+)\/(\d+)\/(\d+) (\S+) .*?\] \[\w+\] /, columns).split('\n');
      }),
  ]),
  ['wrapped at 120 columns', '', wrapped(120)],
  ['wrapped at 40 columns', '', wrapped(40)],
  ['with no-break spaces', '', (log) => log.map((line) => line.replaceAll(' ', '\u00a0'))],
  ['in a code fence', '', (log) => ['```log', ...log, '```']],
  ['in a quotation', '', prefixed('> ')],
  [
    'in CSV',
    'tidb-0',
    (log) => log.map((line) => `2026-05-06T02:00:00Z,tidb-0,"${line.replaceAll('"', '""')}"`),
  ],
  ['under the name of its file', 'a/tidb.log', (log) => ['==> a/tidb.log <==', ...log]],
])('a log %s is read', (_, node, wrap) => {
  const entries: LogEntry[] = [];
  const reader = readerTo((entry) => entries.push(entry));
  for (const line of wrap(LOG)) reader.push(line);
  expect(reader.end()).toMatchObject({ problem: undefined, unread: 0 });
  const read = entries.filter(({ message }) => /quota|failed/.test(message));
  expect(read.map((entry) => entry.text('sql'))).toEqual(
    Array(2).fill('select "a]b" from t order by note'),
  );
  expect(read.map((entry) => entry.node)).toEqual([node, node]);
  expect(read.map((entry) => entry.time.slice(0, 23))).toEqual([
    '2026/05/06 10:00:01.100',
    '2026/05/06 10:00:01.120',
  ]);
  expect(read.at(-1)?.text('err')?.split('\n')[0]).toBe(ERROR);
});

test('a log that is wrapped at any column is read', () => {
  const sqlBy = (lines: string[]): (string | undefined)[] => {
    const found: (string | undefined)[] = [];
    const reader = readerTo((entry) => found.push(entry.text('sql')));
    for (const line of lines) reader.push(line);
    reader.end();
    return found;
  };
  const whole = sqlBy(LOG);
  const quoted = prefixed('> ')(LOG);
  for (let columns = 40; columns < 250; columns++) {
    expect(sqlBy(wrapped(columns)(LOG))).toEqual(whole);
    expect(sqlBy(wrapped(columns)(quoted))).toEqual(whole);
  }
});

test('lines that cannot be read are counted, and the first is named', () => {
  const reader = readerTo(() => undefined);
  for (const line of [...LOG, 'oops', '', 'again']) reader.push(line);
  expect(reader.end()).toMatchObject({ unread: 2, firstUnread: 'line 5: oops' });
});

test.each([
  ['hello', "no line is in TiDB's log format, [date time] [LEVEL] [file:line]"],
  [
    '[2026/05/06 10:00:00.000 +08:00] [INFO] [server.rs:1] ["connected"]',
    'this is a log of TiKV, expected one of TiDB',
  ],
])('a text that is not a log of TiDB is rejected: %s', (line, problem) => {
  const reader = readerTo(() => undefined);
  reader.push(line);
  expect(reader.end().problem).toBe(problem);
});

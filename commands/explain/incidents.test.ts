import { describe, expect, test } from 'vitest';
import { Incidents, incidentsIn } from './incidents.ts';
import { LogReader } from './log-reader.ts';
import { alarmRecord, isAlarmRecord } from './server-story.ts';

const SQL = 'select a, sum(b) from t group by a';

/** Lines as TiDB writes them, a tenth of a second apart. */
function log(...lines: readonly (readonly [message: string, fields: string])[]): string[] {
  return lines.map(
    ([message, fields], at) =>
      `[2026/05/01 10:00:0${at}.000 +00:00] [INFO] [coprocessor.go:1] ["${message}"] ${fields}`,
  );
}

const TOKEN = 'memory exceeds quota, destroy one token now.';
const THROTTLED = log(
  [
    TOKEN,
    '[consumed=70000000] [quota=67108864] ["total token count"=3] ["remaining token count"=2]',
  ],
  [
    TOKEN,
    '[consumed=69000000] [quota=67108864] ["total token count"=3] ["remaining token count"=1]',
  ],
);
const FAILED = log(
  ['memory exceeds quota, spill to disk now.', '[consumed=69000000] [quota=67108864]'],
  ['copIteratorWork meet panic', '[r="Out Of Memory Quota![conn_id=7]"]'],
  [
    'command dispatched failed',
    `[conn=7] [connInfo="id:7, addr:10.0.0.1:5 status:1, user:root"] [sql="${SQL}"] ` +
      '[err="Out Of Memory Quota![conn_id=7]\\ngithub.com/pingcap"]',
  ],
);

test('a panic is told with statement, course, end, and what would have helped', () => {
  const [incident, ...others] = incidentsIn([...THROTTLED, ...FAILED]);
  expect(others).toEqual([]);
  expect(incident?.title).toBe('connection 7 went over its quota and ended in a panic (64 MiB)');
  expect(incident?.story).toEqual([
    ['statement', SQL],
    ['asked by', 'root from 10.0.0.1:5'],
    ['+0.0 s', 'throttled: 2 readers stopped, 1 of 3 left; from 66.8 MiB to 65.8 MiB held'],
    ['+0.0 s', 'rows are written to disk'],
    ['+1.0 s', 'still over: a worker of the statement panics'],
    ['end', 'Out Of Memory Quota![conn_id=7]; the connection itself stays usable'],
    ['try', 'tidb_mem_quota_query of 84 MiB or more: the most it held, and a quarter'],
    ['try', 'tidb_executor_concurrency = 1 for it: before v8.0 a HashAgg spills only then'],
  ]);
});

test('a statement that was only throttled is no failure', () => {
  expect(incidentsIn(THROTTLED).map(({ ending }) => ending)).toEqual(['unknown']);
});

test('a kill for the server limit names it, and an alarm says where its records are', () => {
  const kill = log([
    'global memory controller tries to kill the top1 memory consumer',
    `[conn=7] ["sql text"="${SQL}"] [tidb_server_memory_limit=2147483648]`,
  ]);
  const alarm = log([
    'tidb-server has the risk of OOM because of memory usage exceeds alarm ratio.',
    '[tidb_server_memory_limit=2147483648] ["tidb-server memory usage"=1610612736] ' +
      '[memory-usage-alarm-ratio=0.7] ["record path"=/tmp/record]',
  ]);
  const titles = incidentsIn([...kill, ...FAILED, ...alarm]).map(({ title }) => title);
  expect(titles).toEqual([
    'connection 7 was killed because the server reached its memory limit (2 GiB)',
    'the server gave an alarm: it passed 0.7 of its limit',
  ]);
});

/** A line at minute and second of an hour. */
const at = (time: string, rest: string): string => `[2026/05/01 10:${time} +00:00] ${rest}`;
const over = (time: string, connection: number, more = '[cost_time=0.2s]'): string =>
  at(
    time,
    `[WARN] [expensivequery.go:1] ["memory exceeds quota"] ${more} [conn=${connection}] ` +
      '[user=app] [mem_max="2097152 Bytes (2 MB)"] [sql="select 1"]',
  );
const failed = (time: string, connection: number, error: string, sql = 'select 1'): string =>
  at(
    time,
    `[INFO] [conn.go:1] ["command dispatched failed"] [conn=${connection}] [sql="${sql}"] ` +
      `[err="${error}"]`,
  );
const spill = (time: string): string =>
  at(
    time,
    '[INFO] [row_container.go:1] ["memory exceeds quota, spill to disk now."] ' +
      '[consumed=2097152] [quota=1048576]',
  );
const slow = (time: string, seconds: string, held: number): string =>
  at(
    time,
    `[WARN] [expensivequery.go:1] [expensive_query] [cost_time=${seconds}s] [conn_id=3] ` +
      `[mem_max="${held} Bytes (x)"] [sql="select 1"]`,
  );
const choose = (time: string, held: number): string =>
  at(
    time,
    '[WARN] [servermemorylimit.go:1] ["global memory controller tries to kill the top1 memory ' +
      `consumer"] [connID=4] ["sql digest"=ab12] ["sql text"="select 1"] ` +
      `[tidb_server_memory_limit=4294967296] ["heap inuse"=4294967300] ["sql memory usage"=${held}]`,
  );
const alarm = (time: string): string =>
  at(
    time,
    '[WARN] [memory_usage_alarm.go:140] ["tidb-server has the risk of OOM. Running SQLs and heap ' +
      'profile will be recorded in record path"] ["system memory total"=17179869184] ' +
      '["system memory usage"=13784551424] ["tidb-server memory usage"=13084344168]',
  );
const START = '[INFO] [printer.go:34] ["Welcome to TiDB."] ["Release Version"=v5.4.0]';

/** Logs and their incidents, as `ending: title`. */
describe('a log tells', () => {
  test.each<[string, string[], string[]]>([
    ['nothing of memory where no limit was reached', [at('00:00.000', START)], []],
    [
      'nothing by the configuration that a server prints',
      [at('00:00.000', '[INFO] [printer.go:1] ["loaded config"] [config="{\\"mem-quota\\":1}"]')],
      [],
    ],
    [
      'nothing by a statement that runs for long',
      [slow('01:00.000', '60.004207298', 0), slow('02:00.100', '120.103998695', 2 ** 31)],
      [],
    ],
    [
      'of a quota by the same words, until v6.3',
      [slow('01:00.000', '2.599348884', 2 ** 26)],
      ['unknown: connection 3 went over its quota, and its end is not in the log'],
    ],
    [
      'no end where none is in it',
      [spill('00:00.000'), spill('00:01.000')],
      ['unknown: a statement went over its quota (1 MiB), and its end is not in the log'],
    ],
    [
      'of an answer, where the connection goes on',
      [over('00:00.000', 1), over('00:09.000', 1), failed('00:09.100', 1, '[executor:8175]x')],
      [
        'answered: connection 1 went over its quota and came through',
        'cancelled: connection 1 went over its quota and was cancelled with an error of its own',
      ],
    ],
    [
      'statements of one second apart, and whose measures were taken',
      [
        spill('00:00.000'),
        over('00:00.010', 1, '[cost_time=0.1s]'),
        over('00:00.020', 2, '[cost_time=0.005s]'),
        failed('00:00.030', 2, '[executor:8175]x'),
        failed('00:00.040', 1, 'Out Of Memory Quota![conn=1]'),
      ],
      [
        'panicked: connection 1 went over its quota and ended in a panic (1 MiB)',
        'cancelled: connection 2 went over its quota and was cancelled with an error of its own',
      ],
    ],
    [
      'of the quota, where a worker is the last to speak',
      [
        at(
          '00:00.000',
          '[ERROR] [misc.go:1] ["panic in x"] [r="\\"Out Of Memory Quota![conn=5]\\""]',
        ),
      ],
      ['panicked: connection 5 went over its quota and ended in a panic'],
    ],
    [
      'of the quota, where a worker has the error in its message',
      [
        at(
          '00:00.000',
          '[ERROR] [x.go:1] ["panic in x: Out Of Memory Quota![conn_id=5]"] [conn=5]',
        ),
      ],
      ['panicked: connection 5 went over its quota and ended in a panic'],
    ],
    [
      'of one end, where a worker speaks after it',
      [
        failed('00:00.000', 5, 'Out Of Memory Quota![conn=5]'),
        at('00:00.010', '[ERROR] [misc.go:1] ["panic in x"] [r="Out Of Memory Quota![conn=5]"]'),
      ],
      ['panicked: connection 5 went over its quota and ended in a panic'],
    ],
    [
      'of each limit by its error alone',
      [
        failed('00:01.000', 1, 'Out Of Global Memory Limit!'),
        failed('00:02.000', 2, 'Out Of Quota For Local Temporary Space!'),
        failed('00:03.000', 3, '[executor:8176]x'),
        failed(
          '00:04.000',
          4,
          '[executor:8180]Query execution was stopped by the global memory arbitrator ' +
            '[reason=CANCEL(out-of-quota & standard-mode)] [conn=4]',
        ),
        failed('00:05.000', 5, "[schema:1146]Table 'memory' doesn't exist"),
      ],
      [
        'killed: connection 1 was killed because the server reached its server-memory-quota',
        'cancelled: connection 2 was cancelled because it went over the quota for temporary disk space',
        'killed: connection 3 was killed because the server reached its memory limit',
        'cancelled: connection 4 was cancelled because the server had no memory left to promise',
      ],
    ],
    [
      'of a victim that lives on',
      [
        choose('00:00.000', 2 ** 31),
        at(
          '02:05.000',
          '[WARN] [x.go:1] ["global memory controller failed to kill the top-consumer in 125s"] ' +
            '[connID=4] ["sql text"="select 1"]',
        ),
      ],
      [
        'unknown: connection 4 was to be killed because the server reached its memory limit ' +
          '(4 GiB), and still ran 2 min 05 s later',
      ],
    ],
    [
      'of a victim that the server did not survive',
      [choose('00:00.000', 2 ** 31), at('00:05.000', START)],
      [
        'unknown: connection 4 was to be killed because the server reached its memory limit ' +
          '(4 GiB), but the server ended first',
        'restarted: the server started anew 5 s after it was short of memory: it was probably killed for its memory',
      ],
    ],
    [
      'of the limit by the words of v9',
      [
        at('00:00.000', '[WARN] [x.go:1] ["`OOM RISK`: try to `KILL`"] [hard-limit=1073741824]'),
        at(
          '00:00.001',
          '[WARN] [x.go:1] ["Start to `KILL` root pool"] [uid=4] [mem-used=999999999]',
        ),
        failed('00:00.020', 4, '[executor:8180]arbitrator [reason=KILL(out-of-memory)] [conn=4]'),
        at('00:00.030', '[WARN] [x.go:1] ["Finish to `KILL` root pool"] [uid=4]'),
      ],
      ['killed: connection 4 was killed because the server reached its memory limit (1 GiB)'],
    ],
    [
      'of a server without a victim, once',
      ['00:00.000', '00:05.000'].map((time) =>
        at(
          time,
          '[WARN] [x.go:1] ["global memory controller tries to kill the top1 memory consumer, ' +
            'but no one larger than tidb_server_memory_limit_sess_min_size is found"]',
        ),
      ),
      ['alarm: the server was over its memory limit, and no statement was large enough to end'],
    ],
    [
      'of an alarm and of the end that came after it',
      [alarm('00:00.000'), at('00:27.000', START)],
      [
        'alarm: the server gave an alarm: its memory is near its limit',
        'restarted: the server started anew 27 s after it was short of memory: it was probably killed for its memory',
      ],
    ],
    [
      'of an end without a word before it',
      [at('00:00.000', '[INFO] [x.go:1] [x]'), at('01:00.000', START)],
      ['restarted: the server started anew, and no shutdown is in the log before it'],
    ],
    [
      'nothing by a restart that somebody asked for',
      [
        at('00:00.000', '[INFO] [x.go:1] [x]'),
        at('01:00.000', '[INFO] [signal_posix.go:54] ["got signal to exit"] [signal=terminated]'),
        at('01:10.000', START),
      ],
      [],
    ],
    [
      'of the kernel, and not of the restart after it',
      [
        at('00:00.000', '[INFO] [x.go:1] [x]'),
        'kernel: Out of memory: Killed process 77 (tidb-server) anon-rss:1048576kB',
        at('01:10.000', START),
      ],
      ['crashed: the system killed the server for its memory'],
    ],
    [
      'of a statement that took the server along',
      [over('00:00.000', 9), 'panic: Out Of Memory Quota![conn_id=9] [recovered]', '\tpanic: nil'],
      ['crashed: connection 9 went over its quota and took the server with it'],
    ],
  ])('%s', (_, lines, expected) => {
    const told = incidentsIn(lines).map(({ ending, title }) => `${ending}: ${title}`);
    expect(told).toEqual(expected);
  });
});

test('figures that the log does not tell are left out, and advice with them', () => {
  const [incident] = incidentsIn([failed('00:00.000', 1, 'Out Of Memory Quota![conn_id=1]')]);
  expect(incident?.story).toEqual([
    ['statement', 'select 1'],
    ['end', 'Out Of Memory Quota![conn_id=1]; the connection itself stays usable'],
  ]);
});

test('a victim that held little is no cause', () => {
  const [incident] = incidentsIn([choose('00:00.000', 2 ** 27)]);
  expect(incident?.story.slice(1, 3)).toEqual([
    ['memory', 'the server held 4 GiB, this statement 128 MiB, the most of all'],
    ['but', 'that is a small part: other statements, or caches, held the rest'],
  ]);
});

test('servers in one log are told apart', () => {
  const lines = [over('00:00.000', 1), failed('00:00.010', 1, '[executor:8175]x')];
  const pods = ['tidb-0', 'tidb-1'];
  const log = lines.flatMap((line) => pods.map((pod) => `[pod/${pod}] ${line}`));
  const told = incidentsIn(log).map(({ node, ending }) => [node, ending]);
  expect(told).toEqual(pods.map((pod) => [`pod/${pod}`, 'cancelled']));
});

test('incidents of one statement with other values are counted together', () => {
  const incidents = new Incidents();
  const reader = new LogReader('x', '', (entry) => incidents.take(entry));
  reader.push(failed('00:00.000', 1, '[executor:8175]x', 'select * from t where a = 1'));
  reader.push(failed('00:01.000', 2, 'Out Of Memory Quota!', 'select * from t where a = 2'));
  reader.end();
  expect(incidents.end().statements).toMatchObject([
    {
      digest: expect.stringMatching(/^[\da-f]{64}$/),
      count: 2,
      endings: { cancelled: 1, panicked: 1 },
    },
  ]);
});

test("the file of an alarm's record tells of the statements of that time", () => {
  const record = [
    'The 10 SQLs with the most memory usage for OOM analysis',
    'SQL 0: ',
    'cost_time: 44.767s',
    'conn: 7',
    'user: root',
    'mem_max: 1048576 Bytes (1 MB)',
    'sql: select 1',
    '',
    'The 10 SQLs with the most time usage for OOM analysis',
    'SQL 0: ',
  ];
  expect(isAlarmRecord(record)).toBe(true);
  expect(alarmRecord(record)).toMatchObject({
    title: 'at an alarm the server ran 1 statement',
    story: [['1 MiB', 'connection 7 of root, for 44.8 s: select 1']],
  });
});

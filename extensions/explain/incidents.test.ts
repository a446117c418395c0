import { describe, expect, test } from 'vitest';
import { Incidents, incidentsIn } from './incidents.ts';
import { LogReader } from './log-reader.ts';

const SQL = 'select a, sum(b) from t group by a';

/** Lines as TiDB writes them, a second apart. */
function log(...lines: readonly (readonly [message: string, fields: string])[]): string[] {
  return lines.map(
    ([message, fields], at) =>
      `[2026/05/01 10:00:0${at}.000 +00:00] [INFO] [coprocessor.go:1] ["${message}"] ${fields}`,
  );
}

const VICTIM = "was selected as the victim of the server's memory limit";
const TOKEN = 'memory exceeds quota, destroy one token now.';
const THROTTLED = log(
  [
    TOKEN,
    '[consumed=70000000] [quota=67108864] ["total token count"=3] ["remaining token count"=3]',
  ],
  [
    TOKEN,
    '[consumed=69000000] [quota=67108864] ["total token count"=3] ["remaining token count"=2]',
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

test('a panic is reported with its statement, timeline, end and remedies', () => {
  const [incident, ...others] = incidentsIn([...THROTTLED, ...FAILED]);
  expect(others).toEqual([]);
  expect(incident?.title).toBe('connection 7 exceeded its memory quota (64 MiB) and panicked');
  expect(incident?.story).toEqual([
    ['statement', SQL],
    ['client', 'root from 10.0.0.1:5'],
    ['+0.0 s', 'throttled: 2 readers stopped, 1 of 3 left; from 66.8 MiB to 65.8 MiB held'],
    ['+0.0 s', 'rows spill to disk'],
    ['+1.0 s', 'a worker of the statement panics with the limit error'],
    ['note', expect.stringContaining('matched by time and quota')],
    ['end', 'the client received: Out Of Memory Quota![conn_id=7]'],
    ['known bug', expect.stringContaining('32624')],
    ['upgrade', expect.stringContaining('v6.5.4')],
    ['try', expect.stringMatching(/the 66.8 MiB that it held .* is only a lower bound/)],
    ['try', expect.stringContaining('tidb_executor_concurrency = 1')],
    ['next', expect.stringContaining('npx wavetank quota')],
  ]);
});

test('a statement that was only throttled is not a failure', () => {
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
    `connection 7 ${VICTIM} (2 GiB) and was killed with a panic`,
    'the server raised a memory alarm: its usage exceeded 70 % of the limit',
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
describe('a log reports', () => {
  test.each<[string, string[], string[]]>([
    ['nothing if no limit was reached', [at('00:00.000', START)], []],
    [
      'nothing for the printed configuration',
      [at('00:00.000', '[INFO] [printer.go:1] ["loaded config"] [config="{\\"mem-quota\\":1}"]')],
      [],
    ],
    [
      'nothing for a small long-running statement',
      [slow('01:00.000', '60.004207298', 0), slow('02:00.100', '120.103998695', 2 ** 29)],
      [],
    ],
    [
      'a breach in expensive_query, until v6.3',
      [slow('01:00.000', '2.599348884', 2 ** 26)],
      ['unknown: connection 3 exceeded its memory quota, and its end is not in the log'],
    ],
    [
      'no end that it does not contain',
      [spill('00:00.000'), spill('00:01.000')],
      ['unknown: a statement exceeded its memory quota (1 MiB), and its end is not in the log'],
    ],
    [
      'no error if the connection runs another statement',
      [over('00:00.000', 1), over('00:09.000', 1), failed('00:09.100', 1, '[executor:8175]x')],
      [
        'answered: connection 1 exceeded its memory quota, and no error was logged',
        'cancelled: connection 1 exceeded its memory quota and was cancelled',
      ],
    ],
    [
      'concurrent statements separately, each with its own spills',
      [
        spill('00:00.000'),
        over('00:00.010', 1, '[cost_time=0.1s]'),
        over('00:00.020', 2, '[cost_time=0.005s]'),
        failed('00:00.030', 2, '[executor:8175]x'),
        failed('00:00.040', 1, 'Out Of Memory Quota![conn=1]'),
      ],
      [
        'panicked: connection 1 exceeded its memory quota (1 MiB) and panicked',
        'cancelled: connection 2 exceeded its memory quota and was cancelled',
      ],
    ],
    [
      'a panic that only a worker logs',
      [
        at(
          '00:00.000',
          '[ERROR] [misc.go:1] ["panic in x"] [r="\\"Out Of Memory Quota![conn=5]\\""]',
        ),
      ],
      ['panicked: connection 5 exceeded its memory quota and panicked'],
    ],
    [
      'a panic with the error in its message',
      [
        at(
          '00:00.000',
          '[ERROR] [x.go:1] ["panic in x: Out Of Memory Quota![conn_id=5]"] [conn=5]',
        ),
      ],
      ['panicked: connection 5 exceeded its memory quota and panicked'],
    ],
    [
      'one incident if a worker logs after the failure',
      [
        failed('00:00.000', 5, 'Out Of Memory Quota![conn=5]'),
        at('00:00.010', '[ERROR] [misc.go:1] ["panic in x"] [r="Out Of Memory Quota![conn=5]"]'),
      ],
      ['panicked: connection 5 exceeded its memory quota and panicked'],
    ],
    [
      'each limit by its error alone',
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
        'killed: connection 1 reached the limit server-memory-quota and was killed with a panic',
        'cancelled: connection 2 exceeded tmp-storage-quota while spilling and was cancelled',
        `killed: connection 3 ${VICTIM} and was killed`,
        'cancelled: connection 4 was denied memory by the global memory arbitrator and was cancelled',
      ],
    ],
    [
      'a victim that keeps running',
      [
        choose('00:00.000', 2 ** 31),
        at(
          '02:05.000',
          '[WARN] [x.go:1] ["global memory controller failed to kill the top-consumer in 125s"] ' +
            '[connID=4] ["sql text"="select 1"]',
        ),
      ],
      [`unknown: connection 4 ${VICTIM} (4 GiB), and was still running 2 min 05 s later`],
    ],
    [
      'a victim whose server restarted',
      [choose('00:00.000', 2 ** 31), at('00:05.000', START)],
      [
        `unknown: connection 4 ${VICTIM} (4 GiB), and then the server ended`,
        'restarted: the server restarted without a logged shutdown, 5 s after it was short of memory',
      ],
    ],
    [
      'the server limit in the messages of v9',
      [
        at('00:00.000', '[WARN] [x.go:1] ["`OOM RISK`: try to `KILL`"] [hard-limit=1073741824]'),
        at(
          '00:00.001',
          '[WARN] [x.go:1] ["Start to `KILL` root pool"] [uid=4] [mem-used=999999999]',
        ),
        failed('00:00.020', 4, '[executor:8180]arbitrator [reason=KILL(out-of-memory)] [conn=4]'),
        at('00:00.030', '[WARN] [x.go:1] ["Finish to `KILL` root pool"] [uid=4]'),
      ],
      [
        'alarm: the server raised a memory alarm: its usage is near the limit',
        `killed: connection 4 ${VICTIM} (1 GiB) and was killed`,
      ],
    ],
    [
      'a server without a victim, once',
      ['00:00.000', '00:05.000'].map((time) =>
        at(
          time,
          '[WARN] [x.go:1] ["global memory controller tries to kill the top1 memory consumer, ' +
            'but no one larger than tidb_server_memory_limit_sess_min_size is found"]',
        ),
      ),
      ['alarm: the server exceeded its memory limit, and no statement was large enough to kill'],
    ],
    [
      'an alarm and the restart after it',
      [alarm('00:00.000'), at('00:27.000', START)],
      [
        'alarm: the server raised a memory alarm: its usage is near the limit',
        'restarted: the server restarted without a logged shutdown, 27 s after it was short of memory',
      ],
    ],
    [
      'a restart without a shutdown',
      [at('00:00.000', '[INFO] [x.go:1] [x]'), at('01:00.000', START)],
      ['restarted: the server restarted without a logged shutdown'],
    ],
    [
      'nothing for a planned restart',
      [
        at('00:00.000', '[INFO] [x.go:1] [x]'),
        at('01:00.000', '[INFO] [signal_posix.go:54] ["got signal to exit"] [signal=terminated]'),
        at('01:10.000', START),
      ],
      [],
    ],
    [
      'an OOM kill, and not the restart after it',
      [
        at('00:00.000', '[INFO] [x.go:1] [x]'),
        'kernel: Out of memory: Killed process 77 (tidb-server) anon-rss:1048576kB',
        at('01:10.000', START),
      ],
      ['crashed: the OOM killer killed tidb-server (pid 77)'],
    ],
    [
      'a statement that crashed the server',
      [over('00:00.000', 9), 'panic: Out Of Memory Quota![conn_id=9] [recovered]', '\tpanic: nil'],
      ['crashed: connection 9 exceeded its memory quota and crashed the server'],
    ],
  ])('%s', (_, lines, expected) => {
    const reported = incidentsIn(lines).map(({ ending, title }) => `${ending}: ${title}`);
    expect(reported).toEqual(expected);
  });
});

test('figures that the log lacks are omitted, and so is advice based on them', () => {
  const [incident] = incidentsIn([failed('00:00.000', 1, '[executor:8175]x')]);
  expect(incident?.story).toEqual([
    ['statement', 'select 1'],
    ['end', 'the client received: [executor:8175]x'],
    ['try', expect.stringMatching(/tidb_mem_quota_query\D*$/)],
    ['next', expect.stringContaining('npx wavetank quota')],
  ]);
});

test('a small victim is not presented as the cause', () => {
  const [incident] = incidentsIn([choose('00:00.000', 2 ** 27)]);
  expect(incident?.story.slice(1, 3)).toEqual([
    ['memory', 'the server held 4 GiB, this statement 128 MiB, the most of any'],
    ['note', 'that is a small share: other statements or caches held the rest'],
  ]);
});

test('servers in one log are kept apart', () => {
  const lines = [over('00:00.000', 1), failed('00:00.010', 1, '[executor:8175]x')];
  const pods = ['tidb-0', 'tidb-1'];
  const log = lines.flatMap((line) => pods.map((pod) => `[pod/${pod}] ${line}`));
  const reported = incidentsIn(log).map(({ node, ending }) => [node, ending]);
  expect(reported).toEqual(pods.map((pod) => [`pod/${pod}`, 'cancelled']));
});

test('incidents of one statement with different literals are counted together', () => {
  const incidents = new Incidents();
  const reader = new LogReader('x', '', incidents);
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

test.each([
  ['[kv:8004]Transaction is too large, size: 104857900', 'txn-total-size-limit'],
  ['[kv:8025]entry too large, the max entry size is 6291456', 'txn-entry-size-limit'],
])('the error %s is an incident, which names %s', (error, limit) => {
  const failure = log([
    'command dispatched failed',
    `[conn=7] [sql="delete from t"] [err="${error}"]`,
  ]);
  const [incident] = incidentsIn(failure);
  expect(incident).toMatchObject({ ending: 'failed', title: expect.stringContaining(limit) });
  expect(incident?.story).toContainEqual(['end', `the client received: ${error}`]);
});

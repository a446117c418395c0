import { expect, test } from 'vitest';
import type { Explanation } from './incident.ts';
import { renderExplanation } from './incident-text.ts';
import { Incidents } from './incidents.ts';
import { LogReader } from './log-reader.ts';

const ALL_CLEAR = 'no statement exceeded its memory limit';

/** An entry at a minute past ten. */
function entry(minute: number, level: string, caller: string, rest: string): string {
  return `[2026/05/01 10:${10 + minute}:00.000 +00:00] [${level}] [${caller}:7] ${rest}`;
}

const info = (rest: string, caller = 'main.go', minute = 0): string =>
  entry(minute, 'INFO', caller, rest);
const OF_TIDB = info('["new connection"] [conn=9]', 'server.go');

function explain(...lines: readonly string[]): Explanation & { readonly text: string } {
  const incidents = new Incidents();
  const reader = new LogReader('a.log', '', incidents);
  for (const line of lines) reader.push(line);
  const { problem, ...log } = reader.end();
  expect(problem).toBeUndefined();
  const logs = [{ file: 'a.log', ...log }];
  const result = {
    schema: 'wavetank.incidents/1',
    ...incidents.end(),
    logs,
    unreadable: [],
  } as const;
  return { ...result, text: renderExplanation(result) };
}

const signaturesIn = (...lines: readonly string[]): string[] =>
  explain(...lines).findings.map(({ signature }) => signature);

test.each([
  ['TiDB-Lightning', 'TiDB Lightning'],
  ['dumpling', 'Dumpling'],
  ['Backup & Restore (BR)', 'BR'],
  ['Change Data Capture (CDC)', 'TiCDC'],
  ['dm-worker', 'DM'],
  ['TiDB Dashboard', 'PD'],
  ['Drainer', 'Drainer'],
])('two starts of %s are no restart, and get no all-clear', (banner, writer) => {
  const start = (minute: number): string => info(`["Welcome to ${banner}"]`, 'info.go', minute);
  const { text, incidents } = explain(start(0), info('["load schema"]', 'domain.go', 1), start(9));
  expect(incidents).toEqual([]);
  expect(text).toMatch(`this is a log of ${writer}, which does not show what happened in TiDB`);
  expect(text).toContain('npx wavetank explain tidb.log');
});

test.each([
  ['Dumpling', [info('["dump data successfully"]')]],
  ['TiCDC', [info('["owner is elected"] [changefeed=orders]')]],
  ['BR', [info('["load schema"]', 'domain.go'), info('["Full Restore success"]', 'collector.go')]],
  ['', [info('["listening"]')]],
  ['TiDB', [info('["someone is not synced"] [category=ddl]', 'syncer.go')]],
  ...['syncer', 'collector', 'capture', 'processor', 'coordinator', 'dump', 'tidb'].map(
    (file): [string, string[]] => ['', [info('["done"]', `${file}.go`)]],
  ),
  ['', [info('["Found incompatible changefeed."] [changefeed=a]', 'cdc.go')]],
  ['', [entry(0, 'ERROR', 'client.go', '["restore files failed"]')]],
  ['DM', [info('["restore engine start"]'), info('["flushed"] [task=a] [unit=lightning-load]')]],
  ['TiProxy', ['[2026/05/01 10:10:00.000 +00:00] [INFO] [main.proxy] [proxy/proxy.go:7] [up]']],
  ['TiDB', [info('["load schema"]', 'domain.go')]],
  ['TiDB', [info('["Welcome to TiDB."]', 'printer.go')]],
  ['TiDB', [info('["restore engine start"]'), OF_TIDB]],
])('an excerpt of "%s" has the all-clear only if it is TiDB', (writer, lines) => {
  const { logs, text } = explain(...lines);
  expect([logs[0]?.writer, text.includes(ALL_CLEAR)]).toEqual([writer, writer === 'TiDB']);
});

test('a tool that crashes is no dead server, and its memory error is explained', () => {
  const banner = info('["Welcome to dumpling"]');
  const crashed = explain(banner, entry(1, 'FATAL', 'main.go', '["cannot write the file"]'));
  expect(crashed).toMatchObject({
    findings: [],
    incidents: [{ title: 'Dumpling exited with a FATAL entry' }],
  });
  const error = 'Error 8175 (HY000): cancelled due to exceeding the allowed memory limit.[conn=4]';
  const { incidents, logs } = explain(
    banner,
    entry(1, 'ERROR', 'main.go', `[failed] [error="${error}"]`),
  );
  expect(incidents).toMatchObject([
    { title: expect.stringContaining('exceeded its memory quota') },
  ]);
  expect(logs[0]?.writer).toBe('Dumpling');
});

function crashIn(...frames: readonly string[]): string[] {
  const stack = frames.flatMap((frame) => [`github.com/${frame}(0x1)`, '\t/src/a.go:1 +0x1']);
  return ['fatal error: runtime: out of memory', 'goroutine 8 [running]:', ...stack];
}

const PARQUET = 'pingcap/tidb/br/pkg/lightning/mydump.Open';

test.each([
  ['TiDB Lightning', [PARQUET, 'pingcap/tidb/br/pkg/lightning/importer.run']],
  ['TiDB Lightning', ['pingcap/tidb/lightning/pkg/importer.run']],
  ['Dumpling', ['pingcap/tidb/dumpling/export.write']],
  ['BR', ['pingcap/tidb/pkg/session.run', 'pingcap/tidb/br/pkg/gluetidb.run']],
  ['DM', ['pingcap/tidb/pkg/ddl.run', 'pingcap/tiflow/dm/syncer.run']],
  ['TiCDC', ['pingcap/tidb/pkg/types.decode', 'pingcap/tiflow/cdc/entry.mount']],
  ['TiProxy', ['pingcap/tiproxy/pkg/proxy.run']],
  ['', [PARQUET]],
  ['', ['pingcap/tidb/pkg/ddl.run', 'pingcap/tidb/br/pkg/restore.run']],
  ['', ['pingcap/tidb/pkg/parser.Parse', 'example/shop.lint']],
])('a crash of "%s" is an incident, but no dead server: %j', (writer, frames) => {
  const { text, ...result } = explain(...crashIn(...frames));
  expect(result).toMatchObject({
    findings: [],
    incidents: [{ title: `${writer || 'a program'} ran out of memory and crashed` }],
    logs: [{ writer }],
  });
  expect(text.includes('cannot tell which program')).toBe(writer === '');
});

test('a crash in the code of Lightning is a dead server if TiDB has run it', () => {
  const importInto = crashIn(PARQUET, 'pingcap/tidb/pkg/executor/importer.run');
  const dead = [expect.stringMatching(/^dead server/)];
  expect(signaturesIn(...importInto)).toEqual(dead);
  expect(signaturesIn(info('["a"]'), OF_TIDB, ...crashIn(PARQUET))).toEqual(dead);
});

test.each([
  ['tidb-server', 1],
  ['tidb-lightning', 0],
  ['tidb-dashboard', 0],
  ['tiproxy', 0],
])('the OOM kill of %s is an incident with %i dead servers', (name, dead) => {
  const { findings, incidents } = explain(`[9.000001] Out of memory: Killed process 5 (${name})`);
  expect([incidents.length, findings.length]).toEqual([1, dead]);
});

test('a panic of TiProxy is neither that of a statement nor a bug of TiDB', () => {
  const head = '[2026/05/01 10:10:00.000 +00:00] [ERROR] [main.router] [waitgroup/waitgroup.go:4]';
  const { text, ...result } = explain(`${head} [panic in a goroutine] [r="index out of range"]`);
  expect(result).toMatchObject({
    findings: [],
    statements: [],
    incidents: [{ title: 'TiProxy recovered from a panic' }],
  });
  expect(text).not.toContain('TiDB bug');
});

const DIVISION = 'runtime error: integer divide by zero';

test.each([
  `2026/05/01 10:00:00 order 7 failed: Error 1105: ${DIVISION}`,
  `ERROR 1105 (HY000) at line 3: ${DIVISION}`,
  `pymysql.err.OperationalError: (1105, '${DIVISION}')`,
  `java.sql.SQLException: ${DIVISION}`,
  `SQLSTATE[HY000]: General error: 1105 ${DIVISION}`,
  `{"level":"error","msg":"order failed","error":"Error 1105 (HY000): ${DIVISION}"}`,
  `panic: Error 1105 (HY000): ${DIVISION}`,
  entry(0, 'ERROR', 'sink.go', `[failed] [changefeed=a] [error="Error 1105: ${DIVISION}"]`),
])('a runtime error that a client has received is a finding: %s', (line) => {
  expect(explain(line)).toMatchObject({
    findings: [{ signature: `worker panic: ${DIVISION}` }],
    incidents: [{ title: 'a client received a runtime error from TiDB' }],
  });
});

test("a client's own runtime error is not one of TiDB", () => {
  expect(signaturesIn(OF_TIDB, `order 1105 failed: ${DIVISION}`)).toEqual([]);
});

const STACK = String.raw`goroutine 5 [running]:\npanic(0x1, 0x2)\n\t/go/panic.go:1 +0x1\ngithub.com/pingcap/tidb/planner.(*Scan).Cost(0x0)\n\t/src/scan.go:2 +0x2\n`;
const NIL_MAP = 'assignment to entry in nil map';

test.each([
  `["loop panic, ${NIL_MAP}, stack is ${STACK}"]`,
  `["recovered"] [error="${NIL_MAP}"] [buffer="${STACK}"]`,
  `["worker stopped"] [trace="${STACK}"]`,
])('the stack of a recovered panic is found in any place: %#', (rest) => {
  expect(signaturesIn(entry(0, 'ERROR', 'loop.go', rest))).toEqual([
    'worker panic: planner.Scan.Cost',
  ]);
});

test('a message may have the value of a panic without a stack', () => {
  const line = entry(0, 'ERROR', 'loop.go', '["loop panic: runtime error: slice is too short"]');
  expect(signaturesIn(line)).toEqual([
    expect.stringMatching(/^worker panic: .*slice is too short/),
  ]);
});

test.each([
  entry(1, 'ERROR', 'loop.go', '["the loop has panicked"]'),
  entry(1, 'WARN', 'loop.go', '["recover in worker"] [name=loader]'),
  entry(
    1,
    'INFO',
    'conn.go',
    '["command dispatched failed"] [conn=9] [err="analyze worker panic"]',
  ),
  '[2026/05/01 10:11:00.000 +00:00] [Info] fatal error: all goroutines are asleep',
  'panic: no route\ngoroutine 1 [running]:\nmain.main()\n\t/app/main.go:3 +0x1',
])('a line that looks like a panic prevents the all-clear: %#', (lines) => {
  const { text } = explain(OF_TIDB, ...lines.split('\n'));
  expect(text).toContain('1 line about memory or a panic could not be interpreted');
  expect(text).not.toContain(ALL_CLEAR);
});

test.each([
  `["loaded config"] [config="{\\"panic-when-unexpected-key\\":false}"]`,
  `["slow statement"] [sql="INSERT INTO bugs VALUES ('${STACK}')"]`,
  `["command dispatched failed"] [conn=9] [err="[schema:1146]Table 'a.panic' doesn't exist"]`,
])('the word in a setting or a statement is no panic: %#', (rest) => {
  expect(explain(OF_TIDB, info(rest)).text).toContain(ALL_CLEAR);
});

test.each(['UNKNOWN', 'Critical'])(
  'a crash that tipocket relays as %s is a dead server',
  (level) => {
    const server = (pod: string): string =>
      `\tnode[comp=tikv,ip=${pod}.svc:20160,ns=t,pod=${pod}]:`;
    const crash = entry(
      0,
      level,
      'lib.rs',
      '["assertion failed: term > 0"] [location=src/log.rs:12]',
    );
    const heading = '2026/05/01 10:11:00 panic_check.go:85: [fatal] panic found:';
    const { findings, incidents, logs } = explain(
      ...[heading, server('t-tikv-0'), `\t\t${crash}`, server('t-tikv-2'), `\t\t${crash}`],
    );
    expect(findings).toMatchObject([
      { signature: expect.stringMatching(/^dead server: src\/log.rs:12/) },
    ]);
    expect([incidents.map(({ node }) => node), logs[0]?.unread]).toEqual([
      ['t-tikv-0', 't-tikv-2'],
      0,
    ]);
  },
);

test('each entry of a list that tipocket relays is read, under the name of its pod', () => {
  const panic = (minute: number): string =>
    entry(minute, 'ERROR', 'loop.go', `["recovered"] [buffer="${STACK}"]`);
  const sentence =
    '2026/05/01 10:20:00 control.go:9: [fatal] 2 panics occurred in ns: t pod t-tidb-0.';
  expect(explain(`${sentence} Content: [${panic(0)} ${panic(5)}]`).findings).toMatchObject([
    { signature: 'worker panic: planner.Scan.Cost', count: 2, example: { node: 't-tidb-0' } },
  ]);
});

test.each([
  ['for the tidb-server instance', "the server's memory limit"],
  ['for a single SQL query', 'exceeded its memory quota'],
])('an ANALYZE that exceeds the limit %s is not blamed on its own quota', (limit, cause) => {
  const error = `Error 1105: Your query has been cancelled due to exceeding the allowed memory limit ${limit}.[conn=3], analyze panic due to memory quota exceeds`;
  expect(explain(error).incidents).toMatchObject([{ title: expect.stringContaining(cause) }]);
});

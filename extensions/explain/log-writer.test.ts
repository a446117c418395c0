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
  expect([crashed.findings, crashed.unrecognized.length]).toEqual([[], 1]);
  const error = 'Error 8175 (HY000): cancelled due to exceeding the allowed memory limit.[conn=4]';
  const { incidents } = explain(
    banner,
    entry(1, 'ERROR', 'main.go', `[failed] [error="${error}"]`),
  );
  expect(incidents).toMatchObject([
    { title: expect.stringContaining('exceeded its memory quota') },
  ]);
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

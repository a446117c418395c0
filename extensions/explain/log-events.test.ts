/** A run and `explain` find the same in a log. */
import { appendFileSync, readFileSync, renameSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { UNATTRIBUTED } from '../../checker/contract/execution.ts';
import { RunContract } from '../../checker/quota/run-contract.ts';
import { temporaryFolder } from '../../testing/commands/temporary-folder.ts';
import { ServerLog } from '../servers/logs/server-log.ts';
import {
  entryLine,
  logOf,
  NO_ALARMS,
  RACE,
  RACE_SIGNATURE,
  SAMPLE_ALARMS,
} from '../servers/testing/sample-logs.ts';
import { Incidents } from './incidents.ts';
import { LogReader } from './log-reader.ts';

type Found = readonly { readonly signature: string; readonly stack?: string }[];

/** Of TiDB v8.5.0: a statement that the server limit stops, a memory alarm and a shutdown. */
const REAL = readFileSync(
  new URL('../servers/observe/evidence/testdata/server-limit.log', import.meta.url),
  'utf8',
)
  .trim()
  .split('\n');

function byRun(log: ServerLog, contract = new RunContract({})): Found {
  for (const alarm of log.take('alarm')) contract.observe({ ...UNATTRIBUTED, alarm }, 0, 0);
  for (const crash of log.crashes) contract.observe({ ...UNATTRIBUTED, crash }, 0, 0);
  contract.conclude();
  return contract.summary(undefined).findings;
}

function byExplain(...files: readonly (readonly string[])[]): Found {
  const incidents = new Incidents();
  for (const lines of files) {
    const reader = new LogReader('tidb.log', '', incidents);
    for (const line of lines) reader.push(line);
    reader.end();
  }
  return incidents.end().findings;
}

function expectBoth(lines: readonly string[], findings: readonly object[]): void {
  expect([byRun(logOf(lines)), byExplain(lines)]).toMatchObject([findings, findings]);
}

describe.each(SAMPLE_ALARMS)('alarm %#, %s', (signature, text) => {
  const lines = text.split('\n');

  test('is found alone, and at every position of a real log', () => {
    expectBoth(lines, [{ signature, count: 1 }]);
    for (let at = 0; at <= REAL.length; at++)
      expectBoth(REAL.toSpliced(at, 0, ...lines), [{ signature, count: 1 }]);
  });

  test('is found just before and just after a rotation', () => {
    const path = join(temporaryFolder(), 'tidb.log');
    const log = new ServerLog('tidb-0').follow(path);
    appendFileSync(path, `${REAL.join('\n')}\n${text.slice(0, 60)}`);
    log.read();
    appendFileSync(path, `${text.slice(60)}\n`);
    renameSync(path, `${path}.1`);
    appendFileSync(path, text);
    log.flush();
    const twice = [{ signature, count: 2 }];
    expect([log.take('alarm').length, log.gap]).toEqual([2, undefined]);
    expect(byExplain([...REAL, ...lines], lines)).toMatchObject(twice);
  });
});

test.each(NO_ALARMS)('a healthy server may log %s', (line) => {
  expectBoth([...REAL, line], []);
});

test('a logged error is no second finding if a client has received it', () => {
  const contract = new RunContract({});
  contract.observe({ ...UNATTRIBUTED, sql: 'COMMIT', error: '8141 assertion failed' }, 0, 0);
  const log = logOf([entryLine('commit failed', '[error="[tikv:8141]assertion failed"]')]);
  expect(byRun(log, contract)).toMatchObject([{ sql: 'COMMIT', count: 1 }]);
});

const BOTH_STACKS = expect.stringMatching(/Write at.*cache.go:30.*Previous read.*cache.go:20/s);
const PD_CRASH = `panic: nil map [recovered]
\tpanic: nil map

goroutine 7 [running]:
github.com/tikv/pd/server.(*Server).Run(0x0)
\t/src/server.go:20 +0x1a
main.main()
\t/src/main.go:9 +0x2b`;
const REPORTS = [
  [RACE_SIGNATURE, RACE, BOTH_STACKS],
  [
    'dead server: server.Server.Run panic: nil map [recovered]',
    PD_CRASH,
    expect.stringContaining('main.go:9'),
  ],
] as const;
const COLLECTORS: readonly ((line: string) => string)[] = [
  (line) => line,
  (line) => `db-1  | ${line}`,
  (line) => line && `May  6 10:00:00 db1 run.sh[8]: ${line.trim()}`,
  (line) => JSON.stringify({ log: `${line}\n`, stream: 'stderr' }),
];
const exported = (line: string): string =>
  `2026-05-01 10:00:00\tlog=${JSON.stringify(`${line}\n`)}`;

test.each(REPORTS)('%s keeps its stacks with each collector', (signature, text, stack) => {
  const twice = `${text}\n${text}`.split('\n');
  const findings = [{ signature, stack, count: 2 }];
  for (const collect of COLLECTORS) expectBoth(twice.map(collect), findings);
  expect(byExplain(twice.map(exported))).toMatchObject(findings);
  for (const collect of [...COLLECTORS, exported])
    expect(byExplain(twice.map(collect).reverse())).toMatchObject(findings);
});

test.each(REPORTS)('%s does not get the end of an earlier stack', (signature, text, stack) => {
  const earlier = ['\t/a.go:1 +0x1', 'goroutine 2 [select]:', 'main.wait()', '\t/a.go:2 +0x1'];
  expectBoth([...earlier, ...text.split('\n')], [{ signature, stack }]);
});

test('entries between the lines of a data race do not end its report', () => {
  const lines = RACE.split('\n').flatMap((line) => [line, entryLine('new connection')]);
  expectBoth(lines, [{ signature: RACE_SIGNATURE, stack: BOTH_STACKS }]);
});

test('a data race has one signature, whichever access came first', () => {
  const swapped = RACE.replace(/Put|Get/g, (name) => (name === 'Put' ? 'Get' : 'Put'));
  expectBoth(swapped.split('\n'), [{ signature: RACE_SIGNATURE }]);
});

test("a panic of Rust before TiKV's hook is installed has its place and its message", () => {
  const lines = ["thread 'main' panicked at cmd/src/main.rs:7:1:", 'no store'];
  expectBoth(lines, [{ signature: 'dead server: src/main.rs:7 no store' }]);
});

test('a crash that MySQL announces twice is one crash', () => {
  const lines = ['InnoDB: Assertion failure in file a.cc', 'more', 'mysqld got signal 6 ;'];
  expect(logOf(lines).crashes).toMatchObject([{ value: lines[0] }]);
});

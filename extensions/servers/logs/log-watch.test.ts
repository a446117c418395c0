import { appendFileSync, mkdtempSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { panicViolation } from '../../../checker/contract/panics.ts';
import { LogWatch } from './log-watch.ts';

const folder = mkdtempSync(join(tmpdir(), 'wavetank-log-watch-'));
afterAll(() => rmSync(folder, { recursive: true }));

const line = (rest: string): string =>
  `[2026/01/02 03:04:05.678 +00:00] [ERROR] [agg_util.go:93] ${rest}\n`;
const PANICKED = '["parallel hash aggregation panicked"]';
const NIL_POINTER = '[error="runtime error: invalid memory address or nil pointer dereference"]';

/** Watches a log that already has a runtime error, and then grows by some text. */
function watchAfter(text: string): LogWatch {
  const path = join(folder, 'tidb.log');
  writeFileSync(path, line(`${PANICKED} ${NIL_POINTER}`));
  const watch = new LogWatch(path);
  watch.expectEntryOf('7');
  appendFileSync(path, text);
  return watch;
}

function newPanic(watch: LogWatch): string | undefined {
  watch.log.read();
  return watch.log.take('panic').map(panicViolation)[0]?.observed;
}

test('a log that is rotated by renaming loses no line, and one that is truncated says so', () => {
  const [path, watch] = [
    join(folder, 'tidb.log'),
    watchAfter(line(`${PANICKED} [conn=7] ${NIL_POINTER}`)),
  ];
  renameSync(path, join(folder, 'tidb-old.log'));
  writeFileSync(path, line('["a line"]'));
  expect([newPanic(watch), watch.log.gap]).toEqual([
    expect.stringContaining('nil pointer'),
    undefined,
  ]);
  writeFileSync(path, '');
  expect([newPanic(watch), watch.log.gap]).toEqual([
    undefined,
    expect.stringContaining('may be missing'),
  ]);
});

test('a runtime error of a worker is found once, in a text or JSON log', () => {
  const json = {
    level: 'ERROR',
    time: '2026/01/02 03:04:05.678 +00:00',
    caller: 'a.go:1',
    message: 'panicked',
    error: 'runtime error: index out of range',
  };
  for (const text of [line(`${PANICKED} ${NIL_POINTER}`), `${JSON.stringify(json)}\n`]) {
    const watch = watchAfter(text);
    expect(newPanic(watch)).toContain('panicked: "runtime error: in');
    expect(newPanic(watch)).toBeUndefined();
  }
});

test.each([
  ['an entry from before the sweep', ''],
  ['the typed panic with which v8 cancels', `${PANICKED} [error="[executor:8175]Your query has"]`],

  ['those words in a statement', `["command dispatched failed"] [sql="SELECT 'runtime error: x'"]`],
])('%s is no finding', (_, rest) => {
  expect(newPanic(watchAfter(rest && line(rest)))).toBeUndefined();
});

test("a log counts as examined only if it names the sweep's connection", () => {
  const stateAfter = (connection: number): string => {
    const watch = watchAfter(line(`["command dispatched failed"] [conn=${connection}]`));
    newPanic(watch);
    return watch.source.state;
  };
  expect([stateAfter(7), stateAfter(77)]).toEqual(['examined', 'doubtful']);
});

test.each([
  ['an empty file that is removed before the first line is no gap', '', undefined],
  ['a file with lines that is removed is a gap', line('["a line"]'), expect.any(String)],
])('%s', (_title, text, gap) => {
  const path = join(folder, `start-${text.length}.log`);
  writeFileSync(path, text);
  const { log } = new LogWatch(path);
  rmSync(path);
  log.read();
  writeFileSync(path, line(`${PANICKED} ${NIL_POINTER}`));
  log.flush();
  expect(log.gap).toEqual(gap);
  expect(log.take('panic')).toHaveLength(1);
});

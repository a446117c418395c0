/** The files of `testdata/` are excerpts of the log and the goroutine dumps of TiDB v8.5.0. */

import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { expect, onTestFinished, test, vi } from 'vitest';
import { notExamined } from '../../../../checker/contract/contract-checker.ts';
import type { ExecutionRecord } from '../../../../checker/contract/execution.ts';
import { judge } from '../../../../checker/contract/judge.ts';
import { signatureOf } from '../../../../checker/contract/signature.ts';
import { ServerLog } from '../../logs/server-log.ts';
import { logOf } from '../../testing/sample-logs.ts';
import type { EvidenceSources } from './evidence-sources.ts';
import { statementGoroutines } from './goroutines.ts';
import { peakHeld } from './heap-profile.ts';
import { type Logged, ServerMonitor } from './server-monitor.ts';
import { SpillWatch } from './spill-watch.ts';

const recorded = (name: string): string =>
  readFileSync(new URL(`testdata/${name}`, import.meta.url), 'utf8');
const IDLE = recorded('idle.goroutines');
const HANG = recorded('sort-hang.goroutines');
const LEAK = recorded('topn-leak.goroutines');

/** A server that gives the dumps of `dumps` in turn, and then keeps giving the last. */
async function watched(evidence: Partial<EvidenceSources> = {}) {
  const folder = mkdtempSync(join(tmpdir(), 'wavetank-monitor-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const spill = (name: string): void => writeFileSync(join(folder, name), '');
  spill('_dir.lock');
  const dumps: string[] = [];
  const goroutines = async () =>
    statementGoroutines(`${IDLE}\n${(dumps.length > 1 ? dumps.shift() : dumps[0]) ?? ''}`);
  const monitor = new ServerMonitor<string>(
    {
      log: undefined,
      spills: new SpillWatch(folder),
      status: { address: 'db:10080', goroutines, heap: async () => undefined },
      tmpStoragePath: folder,
      othersMayBeSpilling: async () => false,
      ...evidence,
    },
    { firstMs: 30, againMs: 3, busyMs: 100 },
  );
  await monitor.ignorePresent();
  return { monitor, dumps, spill };
}

function signaturesOf(seen: Partial<ExecutionRecord> | undefined): string[] {
  return judge({ sql: 'SELECT 1', quotaBytes: 1024, ending: 'cancelled', ...seen }).map(
    signatureOf,
  );
}

async function logged(text: string): Promise<Logged> {
  const { monitor } = await watched({ log: logOf(text.split('\n')) });
  return monitor.logged();
}

test('the panics of a clean cancellation are read, and are no finding', async () => {
  const seen = await logged(recorded('cancellation.log'));
  expect(seen.panics?.length).toBeGreaterThanOrEqual(2);
  expect(signaturesOf(seen)).toEqual([]);
});

test('the same panic is a finding if it reaches the loop of the connection', async () => {
  const seen = { ...(await logged(recorded('session-panic.log'))), session: 'closed' } as const;
  expect(signaturesOf(seen)).toEqual([
    'session panic: session.session.SetMemoryFootprintChangeHook',
  ]);
});

test('a panic with any other text is a finding, and a spill names its operator', async () => {
  const seen = await logged(recorded('worker-panic.log'));
  expect(signaturesOf(seen)).toEqual(['worker panic: serialization.SerializeInterface']);
  expect(new Set(seen.spills?.map(({ operator }) => operator))).toEqual(new Set(['HashAgg']));
});

test('a panic that nothing recovers is a dead server, named by its frame', async () => {
  const seen = await logged(`panic: close of closed channel\n\n${HANG}`);
  expect(signaturesOf(seen)).toEqual(['dead server: sortexec.SortExec.Close']);
});

test('a statement hangs if its goroutines stay blocked in the same places', async () => {
  const { monitor, dumps } = await watched();
  dumps.push(HANG);
  const blocked = (await monitor.blockedStacks(true)) ?? [];
  expect(signaturesOf({ ending: 'hung', blocked })).toEqual(['hang: sortexec.SortExec.Close']);
});

function waitIn(...frames: string[]): string {
  const lines = frames.map((frame) => `github.com/pingcap/tidb/pkg/${frame}\n\tfile.go:1`);
  return ['goroutine [select]:', ...lines].join('\n');
}

test('a hang is named after the operator that cannot close, also if a worker closes it', () => {
  const blocked = [
    waitIn('executor.(*ParallelNestedLoopApplyExec).Next'),
    waitIn('executor/aggregate.(*HashAggExec).Close', 'executor/internal/exec.Close'),
  ];
  expect(signaturesOf({ ending: 'hung', blocked })).toEqual(['hang: aggregate.HashAggExec.Close']);
});

test('a hang is named after the lowest operator that waits, whichever are above it', () => {
  const NEXT = 'executor/internal/exec.Next';
  const below = (operator: string, waiting: string): string =>
    `${waitIn(waiting, NEXT)}\ncreated by github.com/pingcap/tidb/pkg/${operator}.prepare`;
  const [projection, aggregation] = ['executor.(*ProjectionExec)', 'executor.(*HashAggExec)'];
  const shuffle = 'executor.(*ShuffleExec).Next';
  const connection = waitIn(`${projection}.parallelExecute`, NEXT);
  const plans = [
    [connection, below(projection, shuffle)],
    [connection, below(projection, `${aggregation}.parallelExec`), below(aggregation, shuffle)],
    [waitIn(shuffle, NEXT), waitIn('executor.(*ShuffleExec).fetchDataAndSplit')],
  ];
  for (const blocked of plans)
    expect(signaturesOf({ ending: 'hung', blocked })).toEqual(['hang: executor.ShuffleExec.Next']);
});

test('an endless loop is named after its operator, whichever function that calls', async () => {
  const runIn = (operator: string, method: string): string =>
    waitIn(
      `executor.(*${operator}).${method}`,
      `executor.(*${operator}).Next`,
      'executor/internal/exec.Next',
    ).replace('goroutine [select]', 'goroutine 9001 [runnable]');
  const { monitor, dumps } = await watched();
  dumps.push(runIn('WindowExec', 'enoughToProduce'), runIn('WindowExec', 'produce'));
  const spinning = (await monitor.spinningStack()) ?? '';
  expect(signaturesOf({ ending: 'hung', spinning })).toEqual(['hang: executor.WindowExec.Next']);
  dumps.push(runIn('LimitExec', 'adjust'));
  expect(await monitor.spinningStack()).toBeUndefined();
});

test("an endless loop in an operator's own worker is named after that worker", async () => {
  const { monitor, dumps } = await watched();
  const frames = ['executor/sortexec.(*topNChunkHeap).Less', 'executor/sortexec.(*TopNExec).fetch'];
  dumps.push(waitIn(...frames).replace('[select]', '9001 [running]'));
  const spinning = (await monitor.spinningStack()) ?? '';
  expect(signaturesOf({ ending: 'hung', spinning })).toEqual(['hang: sortexec.TopNExec.fetch']);
});

test('a stall is named after the place at which it waits, whichever operators are above it', () => {
  const join = waitIn('executor/join.wait4BuildSide');
  const reader = waitIn('store/copr.(*copIterator).recvFromRespCh');
  const stall = (...blocked: string[]) =>
    signaturesOf({ ending: 'timed out', operators: ['HashJoin'], blocked });
  expect(stall(join)).toEqual(['hang: no progress until KILL at join.wait4BuildSide']);
  expect(stall(join, reader)).toEqual([
    'hang: no progress until KILL at copr.copIterator.recvFromRespCh',
  ]);
});

test.each([
  ['a worker can run', [`${HANG}\n${LEAK.replace(/\[.*\]:/, '[runnable]:')}`]],
  [
    'it waits for a store',
    [HANG.replace(/\n.*/, '\ngithub.com/tikv/client-go/v2/internal/client.sendBatchRequest()')],
  ],
  ['it has moved on', [HANG, HANG.replace('(*SortExec).Close', '(*SortExec).Next')]],
  ['it has ended', [HANG, HANG, '']],
])('a statement does not hang if %s', async (_, series) => {
  const { monitor, dumps } = await watched();
  dumps.push(...series);
  expect(await monitor.blockedStacks(true)).toBeUndefined();
});

// This stack is of master 9a5c8821c6.
test("a statement of the server's own that waits for a store is no leak", async () => {
  const { monitor, dumps } = await watched();
  dumps.push(recorded('internal-statement.goroutines'));
  expect((await monitor.leaks('first')).size).toBe(0);
});

test('files and goroutines count once, for the execution that left them', async () => {
  const { monitor, dumps, spill } = await watched();
  spill('chunk-1');
  await monitor.attribute('first');
  dumps.push(LEAK);
  const leaks = await monitor.leaks('second');
  expect(leaks.get('first')).toEqual({ leakedFiles: 1 });
  expect(signaturesOf({ ...leaks.get('second'), operators: ['TopN'] })).toEqual([
    'leak: goroutines of copr.copIterator',
  ]);
  expect((await monitor.leaks('third')).size).toBe(0);
});

test('workers that end a little after their statement are no leak', async () => {
  const { monitor, dumps } = await watched();
  dumps.push(LEAK, '');
  expect((await monitor.leaks('first')).size).toBe(0);
});

test('one dump shows no leak, even if it takes longer than the patience', async () => {
  const dumps = ['', LEAK, ''];
  const goroutines = async () => {
    await setTimeout(40);
    return statementGoroutines(`${IDLE}\n${dumps.shift()}`);
  };
  const status = { address: 'db:10080', goroutines, heap: async () => undefined };
  const { monitor } = await watched({ status });
  expect((await monitor.leaks('first')).size).toBe(0);
});

test('the duration of a slow dump makes neither a hang nor an orphan', async () => {
  let nowMs = 0;
  const clock = vi.spyOn(performance, 'now').mockImplementation(() => nowMs);
  onTestFinished(() => clock.mockRestore());
  const dumps: [stacks: string, tookMs: number][] = [];
  const goroutines = async () => {
    const [stacks, tookMs] = dumps.shift() ?? ['', 0];
    nowMs += tookMs;
    return statementGoroutines(`${IDLE}\n${stacks}`);
  };
  const status = { address: 'db:10080', goroutines, heap: async () => undefined };
  const { monitor } = await watched({ status });
  dumps.push([HANG, 1000], [HANG, 1], [HANG, 1000]);
  expect(await monitor.blockedStacks(true)).toBeUndefined();
  dumps.push([LEAK, 1], [LEAK, 1000], [LEAK, 1]);
  const orphans = async () => (await monitor.orphans(Infinity, 'first')).size;
  expect([await orphans(), await orphans(), await orphans()]).toEqual([0, 0, 1]);
});

test('the files and goroutines of a hung statement count against no later one', async () => {
  const { monitor, dumps, spill } = await watched();
  dumps.push(HANG);
  spill('chunk-1');
  await monitor.ignorePresent();
  spill('chunk-2');
  expect(await monitor.blockedStacks(true)).toBeUndefined();
  expect([...(await monitor.leaks('later'))]).toEqual([['later', { leakedFiles: 1 }]]);
});

test('what another statement may own is no finding, and the result says so', async () => {
  const { monitor, dumps, spill } = await watched({ othersMayBeSpilling: async () => true });
  spill('chunk-1');
  expect((await monitor.leaks('first')).size).toBe(0);
  dumps.push(HANG);
  expect((await monitor.leaks('second')).size).toBe(0);
  expect(notExamined(monitor.sources(true))).toEqual([
    expect.stringContaining('add --log'),
    expect.stringContaining('may belong to another session'),
    expect.stringContaining('a statement was still running'),
  ]);
});

test('a server whose output is already followed is not asked for a log file', async () => {
  const { monitor } = await watched();
  monitor.lateLogs = [new ServerLog('tidb-0')];
  expect(monitor.sources(false).log.remark).toMatch(/^the output of tidb-0 contained no entry/);
});

test('only memory of this statement that survives a whole collection counts as held', () => {
  const profile = (kept: number, garbage: number) =>
    new Map([
      ['kept', { live: 500 + kept, allocated: 500 + kept }],
      ['garbage', { live: Math.min(garbage, 900), allocated: garbage }],
    ]);
  expect(peakHeld([profile(0, 0), profile(70, 1000), profile(90, 2000)])).toEqual({
    bytes: 70,
    stack: 'kept',
  });
  expect(peakHeld([profile(0, 0), profile(70, 1000)])).toBeUndefined();
});

test('the background loops of a restarted server belong to no statement', () => {
  expect(statementGoroutines(IDLE)).toEqual([]);
});

test('a runtime error is a finding under any log message', async () => {
  const entry = '[2026/01/02 03:04:05.678 +00:00] [ERROR] [executor.go:1] ["encountered error"]';
  const seen = await logged(
    `${entry} [error="close of closed channel"] [stack="main.f\\n\\tf.go:1"]`,
  );
  expect(signaturesOf(seen)).toEqual([expect.stringMatching(/^worker panic: /)]);
});

test('a file older than every running statement is a leak before the next kill', async () => {
  const { monitor, spill } = await watched();
  spill('chunk-1');
  const twice = async (runningSinceMs: number) => {
    await monitor.orphans(runningSinceMs, 'first');
    await setTimeout(40);
    return [...(await monitor.orphans(runningSinceMs, 'second'))];
  };
  expect(await twice(0)).toEqual([]);
  expect(await twice(performance.now())).toEqual([['first', { leakedFiles: 1 }]]);
});

test('a file that may still be in use at a kill is undecided, and no leak afterwards', async () => {
  const { monitor, spill } = await watched();
  spill('chunk-1');
  await monitor.orphans(0, 'first');
  expect([...monitor.forgetUndecided()]).toEqual(['first']);
  expect((await monitor.leaks('second')).size).toBe(0);
});

test.each([
  [[], 'Sort or TopN'],
  [['chunk.DataInDiskByRows-132'], 'Sort or TopN or MergeJoin'],
])('a file of chunks that leaks with %j is of %s', async (others, suspects) => {
  const { monitor, spill } = await watched();
  for (const name of ['defaultChunkDataInDiskByChunksPath-301', ...others]) spill(name);
  const leak = (await monitor.leaks('first')).get('first');
  expect(signaturesOf({ ...leak, operators: ['Sort', 'TopN', 'MergeJoin'] })).toEqual([
    `leak: temporary files in ${suspects}`,
  ]);
});

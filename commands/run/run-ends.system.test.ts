import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { execa } from 'execa';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import type { RunReport } from '../../reports/model/run-report.ts';
import type { RunSummary } from '../../reports/model/run-summary.ts';
import { rowsOfRun } from '../../reports/summary/run-rows.ts';
import type { RunRecord } from '../../runner/store/read/record.ts';
import { RunFolder, runsIn } from '../../runner/store/run-folder.ts';
import { wavetankIn } from '../../testing/commands/command-line.ts';
import { onFullDisk } from '../../testing/commands/full-disk.ts';
import { PROGRAM } from '../../testing/commands/program.ts';
import { IN_WORKLOAD } from '../../testing/commands/progress.ts';
import { until } from '../../testing/commands/until.ts';
import { MANY_ROWS } from './supervised-run.ts';

const CALM = ['--no-config', '--preset', 'hot', '--nemesis', 'none', '--seed', '7', '--quiet'];
const SMALL = [...CALM, '--accounts', '10', '--concurrency', '1'];

let folder = '';
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'wavetank-ends-'));
});
afterEach(() => {
  rmSync(folder, { recursive: true });
});

function wavetank(args: readonly string[]) {
  return execa(process.execPath, [PROGRAM, ...args], { cwd: folder, reject: false });
}

/** Runs a command on a disk without room for files of a pattern. */
function onDisk(pattern: string, args: readonly string[], room = 0) {
  return onFullDisk([pattern, room], () => wavetankIn(folder, ...args));
}

/** The folder of the only run, or undefined. */
function runFolder(): string | undefined {
  const runs = join(folder, 'store', 'ledger');
  const [name] = existsSync(runs) ? readdirSync(runs) : [];
  return name === undefined ? undefined : join(runs, name);
}

function recordIn(run: string): RunRecord {
  return JSON.parse(readFileSync(join(run, 'run.json'), 'utf8')) as RunRecord;
}

describe('a full disk is reported in one line, with exit code 5 and no printed verdict', () => {
  const brief = ['run', 'ledger', ...SMALL, '--run-time', '100ms'];

  test('before the run', async () => {
    const { exitCode, stdout, stderr } = await onDisk('run\\.json', brief);
    expect([exitCode, stdout]).toEqual([5, '']);
    expect(stderr).toMatch(
      /^wavetank: cannot write store\/ledger\/\S+\/run\.json: no space left on the device$/,
    );
  });

  test('in the middle of it: no later command takes such a run for a result', async () => {
    const { exitCode, stdout, stderr } = await onDisk('history-000', brief);
    expect([exitCode, stdout]).toEqual([5, '']);
    expect(stderr).toMatch(/^wavetank: cannot write store\/\S+\.ndjson: no space left on the dev/);
    expect(recordIn(runFolder() ?? '').summary).toBeUndefined();
    // On a slow machine the run has saved a live report, up to which it can be replayed.
    rmSync(join(runFolder() ?? '', 'report.json'), { force: true });
    const again = await wavetankIn(folder, 'replay', 'last', '--quiet');
    expect(again.exitCode).toBe(2);
    expect(again.stderr).toMatch(/or its disk was full, so there is no trace to compare$/);
  });

  test('after it: the verdict is on disk already', async () => {
    const { exitCode, stdout, stderr } = await onDisk('report\\.html', brief);
    expect([exitCode, stdout]).toEqual([5, '']);
    expect(stderr).toMatch(/^wavetank: cannot write \S+\/report\.html: no space left on the/);
    expect(recordIn(runFolder() ?? '').summary).toMatchObject({ verdict: 'valid', exitCode: 0 });
  });
});

describe('on a full disk a finding still decides, and the missing file is reported', () => {
  const defect = ['--bug', 'sql.limitBeforeOrder', '--accounts', '4', '--concurrency', '6'];
  const often = ['--run-time', '500ms', '--interval', '100ms'];
  // Without the probe the run is short enough to find the defect before the disk fills up.
  const broken = ['run', 'ledger', ...CALM, ...defect, ...often, '--quota-probe', 'off'];

  test.each([
    ['its history', 'history-000', 15_000],
    ['its verdict', 'run\\.json', 3000],
    ['its report', 'report\\.json', 0],
  ])('if it is %s', async (_, pattern, room) => {
    const { exitCode, stdout, stderr } = await onDisk(pattern, broken, room);
    expect([exitCode, stdout]).toEqual([1, expect.stringMatching(/✗ invalid/)]);
    expect(stderr).toMatch(/^wavetank: cannot write store\/\S+: no space left on the device$/);
  });
});

test('a live report has the progress and no tick, and its next command keeps the flags', async () => {
  const flags = ['--run-time=300h', '--transfers-per-second=5', '--out=results', '--for=1h'];
  const running = wavetank(['run', 'ledger', ...SMALL, ...flags]);
  const saved = (): RunReport | undefined =>
    runsIn(join(folder, 'results')).map((run) => new RunFolder(run).readReport())[0];
  while (!saved()?.running?.progress?.includes('left') || !saved()?.summary.operations.ok)
    await sleep(200);
  const live = saved() as RunReport;
  running.kill('SIGINT');
  expect(live.running?.progress).toMatch(/^\d+ %, .+ left$/);
  expect(rowsOfRun(live).map(({ name }) => name)).toContain('money');
  expect(rowsOfRun(live).filter(({ verdict }) => verdict !== undefined)).toEqual([]);
  expect((await running).stdout).toMatch(/--ledger-age=.* --out=results --for=1h --quiet$/m);
});

test('a running test has a report; Ctrl-C ends it with all checks, and it replays', async () => {
  const running = wavetank(['run', 'ledger', ...SMALL, '--run-time', '300h']);
  const savedReport = (): RunReport | undefined => {
    const file = join(runFolder() ?? folder, 'report.json');
    return existsSync(file) ? JSON.parse(readFileSync(file, 'utf8')) : undefined;
  };
  await until(() => savedReport()?.summary.operations.ok);
  expect(savedReport()).toMatchObject({ running: {}, summary: { verdict: 'unknown' } });
  running.kill('SIGINT');
  const { exitCode, stdout } = await running;
  expect(exitCode).toBe(3);
  expect(stdout).toMatch(/interrupted; all checks passed for the .* that the workload covered/);
  const run = runFolder() ?? '';
  expect(readdirSync(run)).toEqual(
    expect.arrayContaining(['run.json', 'plan.yaml', 'report.json', 'report.html', 'junit.xml']),
  );
  expect(savedReport()?.running).toBeUndefined();
  const { summary } = recordIn(run);
  expect(summary).toMatchObject({ exitCode: 3, endedEarly: { reason: 'interrupt' } });
  const undecided = savedReport()?.checks.filter(({ verdict }) => verdict !== 'valid');
  expect(undecided?.map(({ name }) => name)).toEqual(['run.complete']);
  const again = await wavetankIn(folder, 'replay', 'last', '--quiet');
  expect([again.exitCode, again.stdout.split(':')[0]]).toEqual([0, 'same']);
});

test('--for ends a run on wall time, and the printed command repeats it exactly', async () => {
  const args = ['--accounts=50', '--concurrency=4', '--transfers-per-second=2', '--for=3s'];
  const first = await wavetankIn(folder, 'run', 'ledger', ...args, '--seed=1', '--json', '--quiet');
  const summary: RunSummary = JSON.parse(first.stdout);
  expect(summary).toMatchObject({ verdict: 'valid', endedEarly: { reason: 'wall-time' } });
  const file = join(runFolder() ?? '', 'report.json');
  const { replayCommand }: RunReport = JSON.parse(readFileSync(file, 'utf8'));
  expect(replayCommand).toMatch(/ --stop-at=\w+ /);
  expect(replayCommand).not.toContain('--run-time');
  const again = await wavetankIn(folder, ...replayCommand.split(' ').slice(2), '--json', '--quiet');
  expect(JSON.parse(again.stdout)).toMatchObject({ verdict: 'valid', hash: summary.hash });
});

test('a run whose heap fills up ends with all checks, and says how to run longer', async () => {
  const ballast = 'globalThis.kept = Array.from({ length: 110 }, () => Array(2 ** 17).fill(0.5))';
  const node = ['--max-old-space-size=176', `--import=data:text/javascript,${ballast}`];
  const args = [PROGRAM, 'run', 'ledger', ...SMALL.filter((arg) => arg !== '--quiet'), '--for=1h'];
  const run = await execa(process.execPath, [...node, ...args], { cwd: folder, reject: false });
  expect(run.stderr).toMatch(/the heap holds \d+ MiB of 176 MiB; .*--max-old-space-size=352/);
  expect(run.stdout).toContain('ended early because memory was running out; all checks passed');
  expect(run.exitCode).toBe(3);
});

test('Ctrl-C keeps the verdict of a large run even if signals kill, as on Windows', async () => {
  const windows = `import { ChildProcess } from 'node:child_process';
    const { kill } = ChildProcess.prototype;
    ChildProcess.prototype.kill = function () { return kill.call(this, 'SIGKILL'); };`;
  const preload = `--import=data:text/javascript,${encodeURIComponent(windows)}`;
  const flags = ['--no-config', '--nemesis=none', '--quota-probe=off', `--accounts=${MANY_ROWS}`];
  const args = [preload, PROGRAM, 'run', 'ledger', ...flags, '--seed=1', '--json'];
  const running = execa(process.execPath, args, { cwd: folder, reject: false });
  for await (const line of running.iterable({ from: 'stderr' })) {
    if (IN_WORKLOAD.test(line) && !running.killed) running.kill('SIGINT');
  }
  expect(JSON.parse((await running).stdout)).toMatchObject({ endedEarly: { reason: 'interrupt' } });
});

describe('a run that is busy loading ten million accounts', () => {
  /** Wrapped, because awaiting the process itself would wait for its exit. */
  async function loading() {
    const running = wavetank(['run', 'ledger', ...CALM.slice(0, -1), '--accounts', '10000000']);
    await new Promise((resolve) => running.stderr?.once('data', resolve));
    // The tables exist by then, and the import blocks the event loop.
    await sleep(2000);
    return { running };
  }

  test('ends at once on the second Ctrl-C', async () => {
    const { running } = await loading();
    running.kill('SIGINT');
    await sleep(1200);
    running.kill('SIGINT');
    const askedMs = Date.now();
    expect((await running).exitCode).toBe(3);
    expect(Date.now() - askedMs).toBeLessThan(1500);
  });

  // The result settles only when the child has closed the pipes that it shares with its parent.
  test.each([
    ['SIGTERM', { exitCode: 3 }],
    ['SIGKILL', { signal: 'SIGKILL' }],
  ] as const)('leaves no process behind after one %s', async (signal, result) => {
    const { running } = await loading();
    running.kill(signal);
    const askedMs = Date.now();
    expect(await running).toMatchObject(result);
    expect(Date.now() - askedMs).toBeLessThan(8000);
  });
});

test('a run whose accounts exceed the heap is unknown, and says what to change', async () => {
  const args = [PROGRAM, 'run', 'bank', '--no-config', '--seed=1', '--accounts', '20000000'];
  const heap = '--max-old-space-size=48';
  const run = await execa(process.execPath, [heap, ...args], { cwd: folder, reject: false });
  expect(run.exitCode).toBe(3);
  expect(run.stderr).toMatch(/probably out of memory; use fewer --accounts, .*$/);
});

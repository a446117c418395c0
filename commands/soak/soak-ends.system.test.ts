import { spawn } from 'node:child_process';
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { execa } from 'execa';
import { afterAll, beforeEach, describe, expect, test } from 'vitest';
import type { SeedResult } from '../../runner/soak/folder/seed-result.ts';
import type { SoakReport } from '../../runner/soak/summary/soak-report.ts';
import { callsIn, type FakeRun, fakeWorker } from '../../testing/commands/fake-worker.ts';
import { diskFullFor } from '../../testing/commands/full-disk.ts';
import { PROGRAM } from '../../testing/commands/program.ts';
import { until } from '../../testing/commands/until.ts';

/**
 * Terminates the real program in every way that can happen overnight. Only its workers are
 * scripted: one seed is invalid immediately, the other has found a violation and keeps running.
 */
const SOAK = ['soak', 'ledger', '--no-config', '--seeds', '1..2', '--folder', 'night', '--jobs'];
const TWO = [...SOAK, '2', '--no-shrink'];

const home = mkdtempSync(join(tmpdir(), 'wavetank-soak-ends-'));
let folder = '';
let program = '';
afterAll(() => rmSync(home, { recursive: true }));

beforeEach(() => {
  folder = mkdtempSync(join(home, 'soak-'));
  workers({ 1: 'invalid', 2: 'found-hang' });
});

/** Creates the real program with scripted workers. */
function workers(runs: Readonly<Record<string, FakeRun>>): void {
  fakeWorker(folder, runs);
  program = join(folder, 'wavetank.mjs');
  const choice = `process.argv[2] === 'worker' ? './worker.mjs' : '${PROGRAM}'`;
  writeFileSync(program, `await import(${choice});\n`);
}

/** Starts a soak as the leader of a process group, as a shell does. */
function startSoak() {
  const options = { cwd: folder, reject: false, detached: true, cleanup: false } as const;
  return execa(process.execPath, [program, ...TWO], options);
}

async function untilBothRun(): Promise<void> {
  await until(() => pids().length >= 2 && loggedResults().length >= 1);
}

function pids(): number[] {
  return callsIn(folder).map(({ pid }) => pid);
}

function loggedResults(): SeedResult[] {
  const path = join(folder, 'night', 'ledger.ndjson');
  if (!existsSync(path)) return [];
  const lines = readFileSync(path, 'utf8').split('\n').slice(0, -1);
  return lines.map((line) => JSON.parse(line) as SeedResult);
}

function summary(): SoakReport {
  return JSON.parse(readFileSync(join(folder, 'night', 'summary.json'), 'utf8')) as SoakReport;
}

/** Both failures are in the results log and the summary, and no process is left. */
async function expectBothFound(): Promise<void> {
  expect(loggedResults().map(({ seed, outcome }) => `${seed} ${outcome}`)).toEqual([
    '1 invalid',
    '2 invalid',
  ]);
  expect(summary()).toMatchObject({ verdict: 'invalid', exitCode: 1 });
  expect(summary().seeds.outcomes.invalid).toBe(2);
  await expectNoProcessLeft();
}

async function expectNoProcessLeft(): Promise<void> {
  for (const pid of pids()) {
    for (let polls = 0; isAlive(pid) && polls < 100; polls++) await setTimeout(50);
    expect(isAlive(pid)).toBe(false);
  }
}

function isAlive(pid: number): boolean {
  try {
    return process.kill(pid, 0);
  } catch {
    return false;
  }
}

describe('a soak keeps its findings', () => {
  test.each(['SIGINT', 'SIGTERM'] as const)(
    'when %s reaches its whole process group, and the soak itself twice',
    async (signal) => {
      const running = startSoak();
      await untilBothRun();
      process.kill(-(running.pid ?? 0), signal);
      running.kill(signal);
      expect((await running).exitCode).toBe(1);
      await expectBothFound();
    },
  );

  test('when Ctrl-C is pressed again because a worker does not respond', async () => {
    workers({ 1: 'invalid', 2: 'found-deaf' });
    const running = startSoak();
    await untilBothRun();
    process.kill(-(running.pid ?? 0), 'SIGINT');
    await setTimeout(1200);
    process.kill(-(running.pid ?? 0), 'SIGINT');
    expect((await running).exitCode).toBe(1);
    await expectBothFound();
  });

  test('when `timeout` ends it', async () => {
    const args = ['--preserve-status', '1h', process.execPath, program, ...TWO];
    const running = execa('timeout', args, { cwd: folder, reject: false });
    await untilBothRun();
    // The signal that `timeout` sends to itself when its time is up.
    running.kill('SIGALRM');
    expect((await running).exitCode).toBe(1);
    await expectBothFound();
  });

  test('when npx is terminated without forwarding the signal', async () => {
    const command = `'${process.execPath}' '${program}' ${TWO.join(' ')}; true`;
    const env = { ...process.env, npm_lifecycle_event: 'npx' };
    const shell = spawn('sh', ['-c', command], { cwd: folder, env, stdio: 'ignore' });
    await untilBothRun();
    shell.kill('SIGTERM');
    await until(() => existsSync(join(folder, 'night', 'summary.json')));
    await expectBothFound();
  });

  test('when its terminal is closed', async () => {
    const command = `'${process.execPath}' '${program}' ${TWO.join(' ')}`;
    const terminal = spawn('script', ['-qec', command, '/dev/null'], { cwd: folder });
    await untilBothRun();
    terminal.kill('SIGKILL');
    await until(() => existsSync(join(folder, 'night', 'summary.json')));
    await expectBothFound();
  });

  test('when it is killed: the next session recovers them', async () => {
    const running = startSoak();
    await untilBothRun();
    running.kill('SIGKILL');
    await running;
    await expectNoProcessLeft();
    workers({ 2: 'valid' });
    expect((await startSoak()).exitCode).toBe(1);
    await expectBothFound();
  });
});

describe('a soak continues and writes complete files', () => {
  test('under nohup', async () => {
    workers({ 1: 'invalid', 2: 'wait' });
    const command = `nohup '${process.execPath}' '${program}' ${TWO.join(' ')}`;
    // The tests themselves may run under npx.
    const env = { npm_lifecycle_event: '' };
    const options = { cwd: folder, env, reject: false, detached: true } as const;
    const running = execa('sh', ['-c', command], options);
    await untilBothRun();
    process.kill(-(running.pid ?? 0), 'SIGHUP');
    await setTimeout(300);
    writeFileSync(join(folder, 'go'), '');
    await until(() => existsSync(join(folder, 'night', 'summary.json')));
    expect(summary()).toMatchObject({ ending: 'complete', verdict: 'invalid' });
  });

  test.each([
    ['a closed pipe', '2>&1 | head -1', 1],
    ['a full device', '> /dev/full', 1],
  ])('with %s as standard output', async (_, redirect, code) => {
    workers({ 1: 'invalid', 2: 'valid' });
    const command = `'${process.execPath}' '${program}' ${TWO.join(' ')}`;
    const script = `{ ${command}; echo $? > code; } ${redirect}`;
    await execa('sh', ['-c', script], { cwd: folder, reject: false });
    expect(readFileSync(join(folder, 'code'), 'utf8')).toBe(`${code}\n`);
    expect(summary().seeds.outcomes).toMatchObject({ invalid: 1, valid: 1 });
  });
});

describe('on a full disk a failure still sets the exit code, and the files are readable', () => {
  test.each([
    ['the results log', 'ledger\\.ndjson', []],
    ['the summary', 'summary\\.json', ['1 invalid', '2 valid']],
  ])('if %s does not fit', async (_, pattern, seeds) => {
    workers({ 1: 'invalid', 2: 'valid' });
    const args = ['--import', diskFullFor(pattern), program, ...SOAK, '1'];
    const options = { cwd: folder, reject: false } as const;
    const { exitCode, stdout, stderr } = await execa(process.execPath, args, options);
    expect([exitCode, stdout]).toEqual([1, expect.stringMatching(/^✗ invalid: /)]);
    expect(`${stdout}${stderr}`).toMatch(/cannot\s+write night\/\S+: no space left on the device/);
    expect(loggedResults().map(({ seed, outcome }) => `${seed} ${outcome}`)).toEqual(seeds);
    expect(readdirSync(join(folder, 'night')).filter((name) => name.endsWith('.new'))).toEqual([]);
  });
});

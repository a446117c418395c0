import { type ChildProcess, spawn } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { execa } from 'execa';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { soak } from '../../runner/soak/execution/soak.ts';
import { SILENT_SOAK } from '../../runner/soak/execution/soak-progress.ts';
import { SoakFolder } from '../../runner/soak/folder/soak-folder.ts';
import type { SoakPlan } from '../../runner/soak/folder/soak-record.ts';
import type { SoakReport } from '../../runner/soak/summary/soak-report.ts';
import { SHORT_RUNS } from '../../runner/soak/swarm-run-time.ts';
import { RunFolder } from '../../runner/store/run-folder.ts';
import { callsIn, type FakeRun, fakeWorker } from '../../testing/commands/fake-worker.ts';
import { PROGRAM } from '../../testing/commands/program.ts';
import { until } from '../../testing/commands/until.ts';
import { freePorts } from '../../testing/programs/free-ports.ts';
import { RedisServer } from '../../testing/programs/redis.ts';
import { readResultsLog } from '../../testing/samples/sample-soak.ts';
import { bundle } from '../../tools/build/bundle.ts';
import { QueuedSeeds } from './queued-seeds.ts';
import { serveQueue } from './serve-queue.ts';

const ROOT = fileURLToPath(new URL('../..', import.meta.url));
const SWARM = { pins: {}, nemeses: [], runTime: SHORT_RUNS };
const PLAN: SoakPlan = { case: 'ledger', swarm: SWARM, checkDeterminism: false };

let folder = '';
let redis: RedisServer;
const machines: ChildProcess[] = [];
beforeAll(async () => {
  // Inside the package, where the program finds its version.
  folder = mkdtempSync(join(ROOT, 'node_modules', '.queue-'));
  const worker = join(import.meta.dirname, 'testing', 'queue-worker.ts');
  await bundle({ 'queue-worker': worker }, join(folder, 'bundle'));
  const [port = 0] = await freePorts(1);
  redis = new RedisServer(folder, port);
  await redis.start();
});
afterAll(async () => {
  for (const machine of machines) machine.kill('SIGKILL');
  await redis.stop();
  rmSync(folder, { recursive: true });
});

/** Starts a queue worker with its own folder. */
function startWorker(name: string, runs: Readonly<Record<string, FakeRun>>): ChildProcess {
  const place = join(folder, name);
  mkdirSync(place);
  const [, script = ''] = fakeWorker(place, runs).before;
  const program = join(folder, 'bundle', 'queue-worker.js');
  const args = [program, `redis://127.0.0.1:${redis.port}`, script];
  const machine = spawn(process.execPath, args, { stdio: 'ignore' });
  machines.push(machine);
  return machine;
}

/** The seeds that a worker has started. */
function startedSeeds(name: string): string[] {
  return callsIn(join(folder, name)).flatMap(({ run }) => (run === undefined ? [] : [run.seed]));
}

test('each seed has one result, even if a worker is killed and Redis restarts', async () => {
  const seeds = Array.from({ length: 60 }, (_, i) => String(i + 1));
  const whole = SoakFolder.create(folder, undefined, PLAN, '1..60');
  const runner = await QueuedSeeds.open(`redis://127.0.0.1:${redis.port}`, whole.record);
  const running = soak({
    folder: whole,
    seeds,
    jobs: 40,
    timeoutMs: 60_000,
    forMs: undefined,
    keepPassing: false,
    runner,
    progress: SILENT_SOAK,
    now: () => performance.now(),
    stop: new AbortController().signal,
  });
  const first = startWorker('first', { 5: 'wait' });
  await until(() => startedSeeds('first').includes('5'));
  startWorker('second', { 9: 'invalid' });
  await until(() => startedSeeds('second').includes('9'));
  first.kill('SIGKILL');
  await redis.stop();
  await redis.start();
  const { ending, log } = await running;
  const results = [...log];
  expect(ending).toBe('complete');
  expect(results.map(({ seed }) => Number(seed))).toEqual(seeds.map(Number));
  expect(readResultsLog(whole.file('ledger.ndjson'))).toEqual(results);
  expect(startedSeeds('second')).toContain('5');
  const failed = results.filter(({ outcome }) => outcome !== 'valid');
  expect(failed.map(({ seed, outcome }) => [seed, outcome])).toEqual([['9', 'invalid']]);
  const { summary } = new RunFolder(whole.file(failed[0]?.runDir ?? '')).readRecord();
  expect(summary?.verdict).toBe('invalid');
});

test('a seed that has lost three workers is abandoned', async () => {
  const whole = SoakFolder.create(folder, join(folder, 'deadly'), PLAN, '1');
  const runner = await QueuedSeeds.open(`redis://127.0.0.1:${redis.port}`, whole.record);
  const limits = { timeoutMs: 60_000, graceMs: 0, stop: new AbortController().signal };
  const order = { plan: PLAN, limits, keepPassing: false, out: join(folder, 'deadly-run') };
  const running = runner.run('1', order);
  for (const machine of machines) machine.kill('SIGKILL');
  for (const name of ['victim-1', 'victim-2', 'victim-3']) {
    const machine = startWorker(name, { 1: 'wait' });
    await until(() => startedSeeds(name).includes('1'));
    machine.kill('SIGKILL');
  }
  startWorker('survivor', { 1: 'valid' });
  expect((await running)?.outcome).toBe('killed');
  expect(startedSeeds('survivor')).toEqual([]);
  await runner.close();
});

test('a worker that lacks the case file says so, and leaves the seeds to others', async () => {
  const plan = { ...PLAN, case: 'none/jobs.js' };
  const url = `redis://127.0.0.1:${redis.port}`;
  const whole = SoakFolder.create(folder, undefined, plan, '1..2');
  const runner = await QueuedSeeds.open(url, whole.record);
  const stopping = new AbortController();
  const limits = { timeoutMs: 60_000, graceMs: 0, stop: stopping.signal };
  const order = { plan: whole.plan, limits, keepPassing: false, out: folder };
  const running = runner.run('1', order);
  const service = { url, jobs: 1, program: fakeWorker(folder, {}), done: () => {} };
  await expect(serveQueue({ ...service, stop: new AbortController().signal })).rejects.toThrow(
    /^no file .*none.jobs\.js: start the worker in a copy of the project$/,
  );
  stopping.abort();
  expect(await running).toBeUndefined();
  await runner.close();
});

test('a wrong password for Redis ends a soak and a worker at once', async () => {
  const place = join(folder, 'guarded');
  mkdirSync(place);
  const [port = 0] = await freePorts(1);
  const guarded = new RedisServer(place, port, 'right');
  await guarded.start();
  const url = `redis://:wrong@127.0.0.1:${port}`;
  const refusal = /^--queue: redis:\/\/127\.0\.0\.1:\d+ refuses the connection \(WRONGPASS/;
  const { record } = SoakFolder.create(place, undefined, PLAN, '1..2');
  await expect(QueuedSeeds.open(url, record)).rejects.toThrow(refusal);
  const service = { url, jobs: 1, program: fakeWorker(place, {}), done: () => {} };
  const { signal: stop } = new AbortController();
  await expect(serveQueue({ ...service, stop })).rejects.toThrow(refusal);
  await guarded.stop();
});

test('a worker exits on SIGTERM while Redis is unreachable', async () => {
  const place = join(folder, 'unreachable');
  mkdirSync(place);
  const [port = 0] = await freePorts(1);
  const server = new RedisServer(place, port);
  await server.start();
  const url = `redis://127.0.0.1:${port}`;
  const runner = await QueuedSeeds.open(url, SoakFolder.create(place, undefined, PLAN, '1').record);
  const options = { reject: false, forceKillAfterDelay: 30_000 } as const;
  const worker = execa(process.execPath, [PROGRAM, 'worker', '--queue', url], options);
  await until(async () => (await runner.workers()) > 0);
  await runner.close();
  await server.stop();
  await setTimeout(300);
  worker.kill();
  expect((await worker).exitCode).toBe(0);
});

test('a worker runs each seed with the settings of its scenario', async () => {
  const cwd = join(folder, 'scenarios');
  mkdirSync(cwd);
  const config = `run-time: 1s
nemesis: none
scenarios:
  banks: { case: bank, matrix: { cluster.tikv: [3, 4] } }
  registers: { case: register, require: [faults] }
`;
  writeFileSync(join(cwd, 'harness.config.yaml'), config);
  const queue = `--queue=redis://127.0.0.1:${redis.port}`;
  for (const machine of machines) machine.kill('SIGKILL');
  machines.push(spawn(process.execPath, [PROGRAM, 'worker', queue], { cwd, stdio: 'ignore' }));
  const hashesAndVerdicts = async (name: string, ...flags: string[]) => {
    const args = [PROGRAM, 'soak', '--json', `--folder=${name}`, ...flags];
    const { stdout } = await execa(process.execPath, args, { cwd, reject: false });
    const { scenarios }: SoakReport = JSON.parse(stdout);
    const results = readResultsLog(join(cwd, name, 'ledger.ndjson'));
    return [results.map(({ hash }) => hash), scenarios?.map(({ verdict }) => verdict)];
  };
  const queued = await hashesAndVerdicts('queued', queue);
  expect(queued[1]).toEqual(['valid', 'unknown']);
  expect(queued).toEqual(await hashesAndVerdicts('local'));
});

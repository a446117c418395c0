import { execFile } from 'node:child_process';
import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { promisify } from 'node:util';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { resolveOptions } from '../../runner/settings/options.ts';
import { localSeeds } from '../../runner/soak/execution/run-seed.ts';
import { soak } from '../../runner/soak/execution/soak.ts';
import { SILENT_SOAK } from '../../runner/soak/execution/soak-progress.ts';
import { SoakFolder } from '../../runner/soak/folder/soak-folder.ts';
import { SHORT_RUNS } from '../../runner/soak/swarm-run-time.ts';
import { RunFolder, runsIn } from '../../runner/store/run-folder.ts';
import type { WorkerProgram } from '../../runner/worker/worker-process.ts';
import { PROGRAM } from '../../testing/commands/program.ts';
import { searchBlindly } from '../../tools/mutants/blind.ts';
import { MUTANT_RECIPES } from '../../tools/mutants/mutant-recipes.ts';
import { runMutants } from '../../tools/mutants/mutants.ts';
import { reproduce } from '../reproduce/reproduce.ts';
import { quickScenario } from '../reproduce/scenario.ts';
import { Trials } from '../shrink/trials.ts';

let out = '';
beforeEach(() => {
  out = mkdtempSync(join(tmpdir(), 'wavetank-parallel-'));
});
afterEach(() => {
  rmSync(out, { recursive: true });
});

test('six processes with one seed and one store all succeed, and are indexed', async () => {
  const flags = ['--seed=1', '--run-time=10ms', '--nemesis=none', '--no-config', '--quiet'];
  const start = () =>
    promisify(execFile)(process.execPath, [PROGRAM, 'run', 'bank', ...flags, `--out=${out}`]);
  const outputs = await Promise.all(Array.from({ length: 6 }, start));
  expect(outputs.map(({ stderr }) => stderr).join('')).toBe('');
  const runs = runsIn(out);
  const verdicts = runs.map((run) => new RunFolder(run).readRecord().summary?.verdict);
  expect(verdicts).toEqual(Array(6).fill('valid'));
  const index = readFileSync(join(out, 'index.html'), 'utf8');
  const listed = [...index.matchAll(/✓ valid .* bank\/([\w-]+)/g)].map(([, name]) => name);
  expect(new Set(listed)).toEqual(new Set(runs.map((run) => basename(run))));
  expect(readdirSync(out).sort()).toEqual(['bank', 'index.html', 'wavetank-files.txt']);
});

describe('when one worker fails while another is busy, no worker is left', () => {
  /**
   * The first worker fails as soon as a second one has a task. That task lasts until it is stopped,
   * and its process then waits for the next task, as a real worker does.
   */
  const WORKER = `
    const fs = require('node:fs');
    const [folder, failure] = process.argv.slice(1);
    const answer = { schema: 'wavetank.run/1', verdict: 'unknown',
      checks: [{ name: 'run.complete', cause: 'interrupted' }] };
    process.on('message', (message) => {
      if (message.jobs) return;
      if (message === 'leave') return process.disconnect();
      if (typeof message === 'string') return process.send({ answer, residentBytes: 0 });
      fs.writeFileSync(folder + '/pid-' + process.pid, '');
      if (failure === 'crash') throw new Error('broken');
      try { fs.mkdirSync(folder + '/first'); } catch { return; }
      const timer = setInterval(() => {
        if (fs.readdirSync(folder).filter((name) => name.startsWith('pid-')).length < 2) return;
        clearInterval(timer);
        process.send({ kind: 'unwritable', path: 'runs', why: 'the disk is full' });
      }, 5);
    });`;

  const failing = (failure: 'store' | 'crash'): WorkerProgram => ({
    file: process.execPath,
    before: ['--eval', WORKER, out, failure],
  });
  const stop = new AbortController().signal;
  const common = { jobs: 2, timeoutMs: 3_600_000, stop, done: () => {} };
  const ERROR = 'cannot write runs: the disk is full';

  function expectNoWorker(): void {
    const pids = readdirSync(out).flatMap((name) => /^pid-(\d+)$/.exec(name)?.[1] ?? []);
    expect(pids.length).toBeGreaterThanOrEqual(2);
    for (const pid of pids) expect(() => process.kill(Number(pid), 0)).toThrow('ESRCH');
  }

  test('reproduce', async () => {
    const request = { ...common, issue: '32624', seed: '1', scenario: quickScenario({}), out };
    await expect(reproduce({ ...request, program: failing('store') })).rejects.toThrow(ERROR);
    expectNoWorker();
  });

  test('mutants', async () => {
    const request = { ...common, recipes: MUTANT_RECIPES.slice(0, 5), folder: out };
    await expect(runMutants({ ...request, program: failing('store') })).rejects.toThrow(ERROR);
    expectNoWorker();
  });

  test('mutants --blind', async () => {
    const say = (): void => {};
    const request = { ...common, defects: ['txn.amendAlways'], cpuSeconds: 1, say };
    await expect(searchBlindly({ ...request, program: failing('crash') })).rejects.toThrow(
      'the workers of 3 seeds in a row failed: Error: broken',
    );
    expectNoWorker();
  });

  test('soak', async () => {
    const swarm = { pins: {}, nemeses: [], runTime: SHORT_RUNS };
    const plan = { case: 'ledger', swarm, checkDeterminism: false };
    const end = await soak({
      ...common,
      folder: SoakFolder.create(out, undefined, plan, '1..3'),
      seeds: ['1', '2', '3'],
      forMs: undefined,
      keepPassing: false,
      runner: localSeeds(failing('store')),
      progress: SILENT_SOAK,
      now: () => performance.now(),
    });
    expect(end).toMatchObject({ ending: 'failed', error: ERROR });
    expectNoWorker();
  });

  test('shrink', async () => {
    const failedCheck = { check: 'ledger.total-zero', rule: '' };
    const trials = new Trials({ ...common, failedCheck, program: failing('store') });
    const attempts = ['1', '2'].map((seed) =>
      trials.run({ ...resolveOptions('bank', {}, () => seed), plan: { faults: [] } }, stop),
    );
    await Promise.race(attempts);
    await trials.close();
    await expect(Promise.all(attempts)).rejects.toThrow('the worker pool is closed');
    expectNoWorker();
  });
});

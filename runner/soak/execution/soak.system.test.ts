import {
  appendFileSync,
  existsSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import {
  callsIn,
  type FakeRun,
  fakeWorker,
  type WorkerCall,
} from '../../../testing/commands/fake-worker.ts';
import { until } from '../../../testing/commands/until.ts';
import { sampleSoakReport } from '../../../testing/samples/sample-soak.ts';
import { RunFolder } from '../../store/run-folder.ts';
import type { SeedResult } from '../folder/seed-result.ts';
import { SoakFolder } from '../folder/soak-folder.ts';
import type { SoakPlan } from '../folder/soak-record.ts';
import { optionsOfSeed } from '../generate-run.ts';
import { SHORT_RUNS } from '../swarm-run-time.ts';
import { localSeeds } from './run-seed.ts';
import { type LoggedEnd, type SoakRequest, soak } from './soak.ts';
import { SILENT_SOAK } from './soak-progress.ts';

const SWARM = {
  pins: {},
  nemeses: ['random_kill'],
  runTime: SHORT_RUNS,
  generatorVersion: 4,
} as const;
const FOUND = ['found-suicide', 'found-memory', 'found-deaf', 'found-hang'] as const;
const PLAN: SoakPlan = { case: 'ledger', swarm: SWARM, checkDeterminism: false };

let out = '';
beforeEach(() => {
  out = mkdtempSync(join(tmpdir(), 'wavetank-soak-'));
});
afterEach(() => {
  rmSync(out, { recursive: true });
});

function newFolder(plan: Partial<SoakPlan> = {}): SoakFolder {
  return SoakFolder.create(out, undefined, { ...PLAN, ...plan }, 'some');
}

type SoakEnd = LoggedEnd & { readonly results: readonly SeedResult[] };

/** Soaks the seeds of `runs`, in order. */
async function soakOf(
  folder: SoakFolder,
  runs: Readonly<Record<string, FakeRun>>,
  request: Partial<SoakRequest> = {},
): Promise<SoakEnd> {
  const end = await soak({
    folder,
    seeds: Object.keys(runs),
    jobs: 4,
    timeoutMs: 30_000,
    forMs: undefined,
    keepPassing: false,
    runner: localSeeds(fakeWorker(out, runs)),
    progress: SILENT_SOAK,
    stop: new AbortController().signal,
    now: () => performance.now(),
    ...request,
  });
  return { ...end, results: [...end.log] };
}

function bySeed({ results }: SoakEnd): Record<string, SeedResult> {
  return Object.fromEntries(results.map((result) => [result.seed, result]));
}

function calls(): WorkerCall[] {
  return callsIn(out);
}

function loggedSeeds(folder: SoakFolder): string[] {
  const lines = readFileSync(folder.file('ledger.ndjson'), 'utf8').trimEnd().split('\n');
  return lines.map((line) => (JSON.parse(line) as SeedResult).seed);
}

test('only the first 20 runs with the same failure are saved', async () => {
  const folder = newFolder();
  const runs = Object.fromEntries(Array.from({ length: 25 }, (_, i) => [i + 1, 'invalid']));
  const { results } = await soakOf(folder, runs as Record<string, FakeRun>);
  expect(results.map(({ outcome }) => outcome)).toEqual(Array(25).fill('invalid'));
  expect(results.filter(({ runDir }) => runDir !== '')).toHaveLength(20);
  expect(folder.savedSeeds()).toHaveLength(20);
});

describe('every worker exit is a result and does not affect other seeds', () => {
  test('when it responds, crashes, runs out of memory, or is killed', async () => {
    const folder = newFolder();
    const runs: Record<string, FakeRun> = {
      1: 'valid',
      2: 'invalid',
      3: 'no-progress',
      4: 'unknown',
      5: 'case-crash',
      6: 'crash',
      8: 'memory',
      9: 'suicide',
      11: 'valid',
    };
    const end = await soakOf(folder, runs);
    expect(end.ending).toBe('complete');
    const found = bySeed(end);
    expect(Object.values(found).map(({ seed, outcome, check }) => [seed, outcome, check])).toEqual([
      ['1', 'valid', ''],
      ['2', 'invalid', 'ledger.total-zero'],
      ['3', 'no-progress', 'progress.after-heal'],
      ['4', 'unknown', 'faults.healed'],
      ['5', 'crashed', 'run.complete'],
      ['6', 'crashed', 'worker'],
      ['8', 'crashed', 'worker'],
      ['9', 'killed', 'worker'],
      ['11', 'valid', ''],
    ]);
    expect(found['2']?.cause).toBe('summed to 2, not 0');
    expect(found['6']?.cause).toBe('TypeError: x is not a function');
    expect(found['8']?.cause).toBe('out of memory');
    expect(found['9']?.cause).toMatch(/^killed by SIGKILL \(manually or by the OOM killer\)$/);
    expect(new Set(loggedSeeds(folder))).toEqual(new Set(Object.keys(runs)));
  });

  test('when it hangs: it is asked to stop, then killed', async () => {
    const runs = { 1: 'hang', 2: 'deaf', 3: 'valid' } as const;
    const end = await soakOf(newFolder(), runs, { timeoutMs: 6000, graceMs: 500 });
    const { 1: hang, 2: deaf, 3: valid } = bySeed(end);
    expect(hang).toMatchObject({ outcome: 'hung', cause: 'no result within 6 s of wall time' });
    expect(deaf).toMatchObject({
      outcome: 'hung',
      cause: 'no result within 6 s of wall time, and the worker ignored the request to stop',
    });
    expect(valid?.outcome).toBe('valid');
  });

  test('and a violation that it found is reported however it exits', async () => {
    const [killed, full, deaf, slow] = FOUND;
    const runs = { 1: killed, 2: full, 3: deaf, 4: slow };
    const folder = newFolder({ checkDeterminism: true });
    const end = await soakOf(folder, runs, { timeoutMs: 4000, graceMs: 300 });
    for (const { seed, outcome, check, runDir } of end.results) {
      expect([seed, outcome, check]).toEqual([seed, 'invalid', 'ledger.total-zero']);
      const { summary } = new RunFolder(folder.file(runDir)).readRecord();
      expect(summary?.verdict).toBe('invalid');
    }
    expect(end.results).toHaveLength(4);
  });

  test('when it cannot be started at all', async () => {
    const program = { file: join(out, 'nothing-here'), before: [] };
    const runner = localSeeds(program);
    const end = await soakOf(newFolder(), { 1: 'valid' }, { runner });
    expect(bySeed(end)['1']).toMatchObject({ outcome: 'crashed', check: 'worker' });
    expect(bySeed(end)['1']?.cause).toContain('ENOENT');
  });
});

describe('a soak', () => {
  test('gives a worker the generated and the pinned settings of a seed', async () => {
    const folder = newFolder({ swarm: { ...SWARM, pins: { tikv: 4 } } });
    await soakOf(folder, { 7: 'valid' });
    const generated = optionsOfSeed('7', folder.plan);
    expect(generated.tikv).toBe(4);
    expect(calls().map(({ run }) => run)).toEqual([generated]);
  });

  test('reuses its worker processes', async () => {
    const seeds = Array.from({ length: 10 }, (_, i) => String(i + 1));
    await soakOf(newFolder(), Object.fromEntries(seeds.map((seed) => [seed, 'valid'])), {
      jobs: 2,
    });
    expect(calls()).toHaveLength(10);
    expect(new Set(calls().map(({ pid }) => pid)).size).toBeLessThanOrEqual(2);
  });

  test('repeats a seed that crashed a reused worker in a fresh process', async () => {
    const runs = { 1: 'valid', 2: 'crash-if-warm', 3: 'crash', 4: 'valid' } as const;
    const found = bySeed(await soakOf(newFolder(), runs, { jobs: 1 }));
    expect(Object.values(found).map(({ outcome }) => outcome)).toEqual([
      'valid',
      'valid',
      'crashed',
      'valid',
    ]);
    expect(calls().map(({ run }) => run?.seed)).toEqual(['1', '2', '2', '3', '3', '4']);
  });

  test('saves failing runs and deletes those that pass', async () => {
    const folder = newFolder();
    const {
      1: passed,
      2: failed,
      3: crashed,
    } = bySeed(await soakOf(folder, { 1: 'valid', 2: 'invalid', 3: 'crash' }));
    expect(passed?.runDir).toBe('');
    expect(existsSync(folder.runsOf('1'))).toBe(false);
    expect(failed?.runDir).toBe(join('runs', '2', 'ledger', '20260101T000000Z-2'));
    expect(existsSync(folder.file(`${failed?.runDir}/run.json`))).toBe(true);
    expect(crashed?.runDir).toBe(join('runs', '3', 'ledger', '20260101T000000Z-3'));
    const words = readFileSync(join(folder.runsOf('3'), 'worker.log'), 'utf8');
    expect(words).toContain('x is not a function');
  });

  test('saves passing runs with --keep-passing', async () => {
    const folder = newFolder();
    await soakOf(folder, { 1: 'valid' }, { keepPassing: true });
    expect(folder.savedRunFolders()).toHaveLength(1);
  });

  test('runs no more workers at a time than --jobs allows', async () => {
    const runs = { 1: 'wait', 2: 'wait', 3: 'wait', 4: 'wait' } as const;
    const running = soakOf(newFolder(), runs, { jobs: 2 });
    await until(() => calls().length >= 2);
    await setTimeout(300);
    expect(calls()).toHaveLength(2);
    writeFileSync(join(out, 'go'), '');
    expect((await running).results).toHaveLength(4);
  });

  test('starts no seed after its deadline, but lets running seeds finish', async () => {
    let ms = 0;
    const now = (): number => (ms += 1000);
    const runs = { 1: 'valid', 2: 'valid', 3: 'valid', 4: 'valid' } as const;
    const end = await soakOf(newFolder(), runs, { jobs: 1, forMs: 5000, now });
    expect(end.ending).toBe('time');
    expect(end.results.length).toBeGreaterThan(0);
    expect(end.results.length).toBeLessThan(4);
  });
});

test('a soak until the first failure starts no seed after it', async () => {
  const runs = { 1: 'valid', 2: 'invalid', 3: 'valid', 4: 'valid' } as const;
  const end = await soakOf(newFolder(), runs, { jobs: 1, untilFailure: true });
  expect(end.ending).toBe('failure');
  expect(end.results.map(({ seed }) => seed)).toEqual(['1', '2']);
});

describe('a long seed heals, checks and counts for the time that it covered', () => {
  const cut = {
    outcome: 'valid',
    endedEarly: true,
    command: expect.stringMatching(/--stop-at=50s/),
  };

  test('when the time is up; a resumed soak runs it in full', async () => {
    const folder = newFolder();
    const end = await soakOf(
      folder,
      { 1: 'long', 2: 'long-unknown' },
      { forMs: 50, leastSeedMs: 0 },
    );
    expect(end).toMatchObject({ ending: 'time', results: [{ seed: '1', ...cut }] });
    const again = await soakOf(folder, { 1: 'valid', 2: 'valid' });
    expect(again).toMatchObject({ ending: 'complete', results: [{ simulatedSeconds: 100 }, {}] });
  });

  test('when another seed ends the soak with its failure', async () => {
    const limits = { untilFailure: true, leastSeedMs: 0 };
    const end = await soakOf(newFolder(), { 1: 'long', 2: 'invalid' }, limits);
    expect(end).toMatchObject({ ending: 'failure', results: [cut, { outcome: 'invalid' }] });
  });

  test('when its own violation ends the soak', async () => {
    const limits = { untilFailure: true, leastSeedMs: 0, timeoutMs: 3_600_000 };
    const end = await soakOf(newFolder(), { 1: 'long-invalid' }, limits);
    expect(end.results).toMatchObject([{ outcome: 'invalid' }]);
  });

  test('on an interrupt', async () => {
    const stop = new AbortController();
    const running = soakOf(newFolder(), { 1: 'long' }, { stop: stop.signal });
    await until(() => calls().length === 1);
    stop.abort();
    expect(await running).toMatchObject({ ending: 'stopped', results: [cut] });
  });
});

test("a soak of an earlier release marks the seeds that used today's generator", async () => {
  const { results } = await soakOf(newFolder({ swarm: { ...SWARM, generatorVersion: 2 } }), {
    1: 'valid',
  });
  expect(sampleSoakReport(results).cause).toMatch(/and 1 seed used today's generator$/);
});

describe('a soak that checks determinism', () => {
  test('runs each seed twice, and reports a different trace as a mismatch', async () => {
    const folder = newFolder({ checkDeterminism: true });
    const runs = {
      1: 'valid',
      2: 'other-trace',
      3: 'invalid',
      4: 'crash',
      5: 'replay-crash',
    } as const;
    const found = bySeed(await soakOf(folder, runs));
    expect(found['1']).toMatchObject({ outcome: 'valid', compared: true });
    expect(found['2']).toMatchObject({
      outcome: 'mismatch',
      check: 'trace-hash',
      cause: 'run twice: the traces part after event 4096',
      compared: true,
    });
    expect(found['3']).toMatchObject({ outcome: 'invalid', compared: true });
    expect(found['4']).toMatchObject({ outcome: 'crashed', compared: false });
    expect(found['5']).toMatchObject({ outcome: 'crashed', check: 'replay', compared: false });
    expect(existsSync(folder.runsOf('2'))).toBe(true);
    expect(calls().filter(({ replay }) => replay !== undefined)).toHaveLength(4);
  });
});

describe('a resumed soak', () => {
  test('runs only the seeds without a result, and remembers the others', async () => {
    const folder = newFolder();
    await soakOf(folder, { 1: 'valid', 2: 'invalid' });
    const end = await soakOf(SoakFolder.open(folder.path), {
      1: 'crash',
      2: 'crash',
      3: 'valid',
    });
    expect(end.results.map(({ seed, outcome }) => `${seed} ${outcome}`).sort()).toEqual([
      '1 valid',
      '2 invalid',
      '3 valid',
    ]);
    expect(calls()).toHaveLength(3);
  });

  test('reruns the seed whose log line a kill left incomplete', async () => {
    const folder = newFolder();
    await soakOf(folder, { 1: 'valid', 2: 'invalid' }, { jobs: 1 });
    appendFileSync(folder.file('ledger.ndjson'), '{"seed":"3","outc');
    const end = await soakOf(folder, { 1: 'crash', 2: 'crash', 3: 'valid' });
    expect(end.results).toHaveLength(3);
    expect(loggedSeeds(folder)).toEqual(['1', '2', '3']);
  });

  test('recovers results missing from the log, and deletes runs without a result', async () => {
    const folder = newFolder();
    await soakOf(folder, { 1: 'invalid', 2: 'unknown' });
    writeFileSync(folder.file('ledger.ndjson'), '');
    const { results } = await soakOf(folder, {});
    const [found] = results;
    expect(results).toHaveLength(1);
    expect(found).toMatchObject({ seed: '1', outcome: 'invalid', cause: 'summed to 1, not 0' });
    expect(folder.savedRunFolders()).toEqual([folder.file(found?.runDir ?? '')]);
  });
});

describe('an interrupted soak', () => {
  test('stops its workers, keeps its results, and later runs the remaining seeds', async () => {
    const folder = newFolder();
    const stop = new AbortController();
    const runs = { 1: 'valid', 2: 'invalid', 3: 'hang', 4: 'wait', 5: 'valid' } as const;
    const running = soakOf(folder, runs, { jobs: 2, stop: stop.signal });
    await until(() => calls().length === 4);
    await setTimeout(200);
    stop.abort();
    const end = await running;
    expect(end.ending).toBe('stopped');
    expect(loggedSeeds(folder).sort()).toEqual(['1', '2']);
    expect(folder.savedRunFolders()).toHaveLength(1);
    writeFileSync(join(out, 'go'), '');
    const again = await soakOf(folder, { ...runs, 3: 'valid' });
    expect(again.ending).toBe('complete');
    expect(again.results.map(({ seed }) => seed).sort()).toEqual(['1', '2', '3', '4', '5']);
  });

  test('starts nothing if it is interrupted before it starts', async () => {
    const end = await soakOf(newFolder(), { 1: 'valid' }, { stop: AbortSignal.abort() });
    expect(end).toMatchObject({ ending: 'stopped', results: [] });
    expect(calls()).toEqual([]);
  });
});

test('a failure of the soak itself stops its workers', async () => {
  const folder = newFolder();
  const runs = { 1: 'valid', 2: 'hang' } as const;
  const progress = {
    ...SILENT_SOAK,
    ended() {
      throw new Error('no space left');
    },
  };
  const started = performance.now();
  await expect(soakOf(folder, runs, { progress })).rejects.toThrow('no space left');
  expect(performance.now() - started).toBeLessThan(15_000);
});

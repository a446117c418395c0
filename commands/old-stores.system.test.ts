import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { execa } from 'execa';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { SECOND_US } from '../base/time-units.ts';
import { outOf, resolve } from '../runner/request/resolve.ts';
import { decidePlan } from '../runner/settings/decide-plan.ts';
import { findRun } from '../runner/soak/results-folder/find-run.ts';
import { readStore } from '../runner/soak/results-folder/read-store.ts';
import { RunFolder } from '../runner/store/run-folder.ts';
import { readStoredRun } from '../runner/store/stored-run.ts';
import { TRACE_VERSION } from '../runner/store/version.ts';
import { wavetankIn } from '../testing/commands/command-line.ts';
import { PROGRAM } from '../testing/commands/program.ts';
import { temporaryFolder } from '../testing/commands/temporary-folder.ts';
import { readResultsLog } from '../testing/samples/sample-soak.ts';
import { resolveSoak } from './soak/resolve-soak.ts';

/** A store that version 0.1.0 wrote before runs had a trace version, unchanged since. */
const FOLDER = fileURLToPath(new URL('../testing/releases/0.1.0/', import.meta.url));
const CONFIG = `${FOLDER}harness.config.yaml`;
const OUT = `${FOLDER}kept`;

describe('a store written before traces had a version', () => {
  test('is read whole: a configuration, and plans in both forms', async () => {
    // A run saved before the quota probe existed is read as one without it.
    const flagsOfRun = { config: CONFIG, seed: '3', quotaProbe: 'off' };
    const { options, out } = await resolve(undefined, flagsOfRun);
    expect(out).toBe(await outOf({ config: CONFIG }));
    const { options: saved } = findRun(OUT, 'last').readRecord();
    expect(options).toEqual({ ...saved, requiredNemeses: saved.nemeses });
    for (const [file, count] of [
      ['plan.yaml', 24],
      ['plan.json', 8],
    ] as const) {
      const flags = { config: false, runTime: '5m', plan: FOLDER + file } as const;
      expect((await resolve(undefined, flags)).options.plan?.faults).toHaveLength(count);
    }
  });

  test('is listed whole: a failed run and a failed soak', () => {
    const { runs, soaks } = readStore(OUT);
    expect(runs).toMatchObject([{ seed: '3', verdict: 'invalid', simulatedSeconds: 33.1 }]);
    expect(soaks).toMatchObject([
      { seeds: '3..5', verdict: 'invalid', failures: [{ seeds: ['4'] }] },
    ]);
  });

  test('can be resumed: a soak has its plan and its results', async () => {
    const flags = { resume: 'last', out: OUT };
    await expect(resolveSoak(undefined, flags)).rejects.toThrow('has run all its seeds');
    const { folder } = await resolveSoak(undefined, { ...flags, seeds: '3..6' });
    const results = readResultsLog(folder.file('ledger.ndjson'));
    expect(results.map(({ outcome }) => outcome)).toEqual(['valid', 'invalid', 'valid']);
  });

  test('is run again, and replay says whether the same check fails', async () => {
    const { stdout, stderr } = await wavetankIn(FOLDER, 'replay', 'last', '--json');
    expect(stderr).toMatch(
      /^the run has trace version 1 and this program has \d+: using its saved/,
    );
    expect(JSON.parse(stdout)).toMatchObject({
      same: false,
      otherVersion: {
        recorded: 1,
        current: TRACE_VERSION,
        verdict: 'invalid',
        outcome: expect.stringMatching(/^ledger\.[\w-]+ (fails|does not fail) again: /),
      },
    });
  });
});

describe('a store written by version 0.2.0', () => {
  const FAILED = 'kept/bank/20261226T062335Z-1';
  const VALID = 'kept/ledger/20261226T062338Z-2';
  const NOTE = /the run has trace version 3 and this program has \d+: using its saved settings/;

  let home = '';
  beforeEach(() => {
    home = mkdtempSync(join(tmpdir(), 'wavetank-old-store-'));
    cpSync(fileURLToPath(new URL('../testing/releases/0.2.0/', import.meta.url)), home, {
      recursive: true,
    });
  });
  afterEach(() => rmSync(home, { recursive: true }));

  function wavetank(...args: string[]) {
    return execa(process.execPath, [PROGRAM, ...args], { cwd: home, reject: false });
  }

  /** Simulates an upgrade that fixes the bug. */
  function removeSeededDefect(): void {
    const folder = new RunFolder(join(home, FAILED));
    const record = folder.readRecord();
    folder.writeJson('run.json', { ...record, options: { ...record.options, bugs: [] } });
  }

  test('is listed whole', () => {
    const { runs, soaks } = readStore(join(home, 'kept'));
    expect(runs.map(({ verdict }) => verdict).sort()).toEqual(['invalid', 'valid']);
    expect(soaks).toMatchObject([{ seeds: '1..2', verdict: 'valid' }]);
  });

  test('runs the saved plan, not the one that the seed generates today', async () => {
    const folder = new RunFolder(join(home, VALID));
    folder.write('plan.yaml', 'faults: [{ at: 3s, until: 4s, fault: kill, target: pd-2 }]');
    const { options } = await readStoredRun(folder);
    expect(decidePlan(options).faults).toMatchObject([{ atUs: 3 * SECOND_US, target: 'pd-2' }]);
  });

  test('replay exits 0 if the same check fails again, or a valid run stays valid', async () => {
    const failed = await wavetankIn(home, 'replay', FAILED);
    expect(failed).toMatchObject({ exitCode: 0, stderr: expect.stringMatching(NOTE) });
    expect(failed.stdout).toMatch(
      /^reproduced \(saved with trace version 3, .*\nbank\.balances fails again: /,
    );
    const valid = await wavetankIn(home, 'replay', VALID, '--quiet');
    expect([valid.exitCode, valid.stdout]).toEqual([0, expect.stringMatching(/is still valid$/)]);
  });

  test('replay and shrink say so if the check no longer fails', async () => {
    removeSeededDefect();
    const gone = expect.stringContaining('bank.balances does not fail again: the run is valid');
    expect(await wavetankIn(home, 'replay', FAILED)).toMatchObject({ exitCode: 1, stdout: gone });
    const shrunk = await wavetank('shrink', FAILED, '--jobs=1', '--budget=2m');
    expect(shrunk).toMatchObject({ exitCode: 3, stderr: gone });
  });

  test('shrink finds a smaller run, also with a budget of a month', async () => {
    const { stdout, stderr } = await wavetank(
      'shrink',
      FAILED,
      '--json',
      '--quiet',
      '--budget=30d',
    );
    expect(stderr.split('\n')).toEqual([expect.stringMatching(NOTE)]);
    expect(JSON.parse(stdout)).toMatchObject({
      check: 'bank.balances',
      ending: 'complete',
      before: { faults: 8 },
      after: { faults: 0 },
    });
  });
});

test('an older ledger keeps the table and the nemeses that it ran with', () => {
  const store = fileURLToPath(new URL('../testing/releases/0.2.0/kept/', import.meta.url));
  const { options } = findRun(store, join(store, 'ledger', '20261226T062338Z-2')).readRecord();
  expect(options).toMatchObject({ preset: 'oom', caseOverrides: { primaryKey: 'default' } });
  expect(options.nemeses).not.toContain('mix');
});

test('a search for memory defects that version 0.4.0 saved runs its statements again', async () => {
  const home = fileURLToPath(new URL('../testing/releases/0.4.0/', import.meta.url));
  const { stdout } = await wavetankIn(home, 'replay', 'last', '--out=kept', '--json');
  expect(JSON.parse(stdout).otherVersion).toMatchObject({
    recorded: 6,
    outcome: expect.stringMatching(/fails again: .*missing rows in Sort/),
  });
});

describe.each([
  ['0.5.0', 7, 'kept/ledger/20270101T055948Z-1', 'kept/soak/20270101T060023Z'],
  ['0.6.0', 8, 'kept/ledger/20270101T204255Z-1', 'kept/soak/night'],
])('a store written by version %s', (release, recorded, run, soak) => {
  const STORE = fileURLToPath(new URL(`../testing/releases/${release}/`, import.meta.url));

  test('replays the session panic of its ledger', async () => {
    const { stdout } = await wavetankIn(STORE, 'replay', run, '--json');
    expect(JSON.parse(stdout).otherVersion).toMatchObject({
      recorded,
      outcome: expect.stringContaining('quota.no-panic fails again'),
    });
  });

  test('resumes its soak, and keeps the results of the first two seeds', async () => {
    const home = temporaryFolder();
    cpSync(STORE, home, { recursive: true });
    // One further seed shows that it resumes.
    const record = join(home, soak, 'soak.json');
    writeFileSync(record, readFileSync(record, 'utf8').replace('"1..12"', '"1..3"'));
    await execa(process.execPath, [PROGRAM, 'soak', '--resume', soak, '--jobs=1'], { cwd: home });
    const results = readResultsLog(join(home, soak, 'ledger.ndjson'));
    expect(results).toHaveLength(3);
    expect(results.slice(0, 2).map(({ hash }) => hash)).toEqual(
      readResultsLog(join(STORE, soak, 'ledger.ndjson')).map(({ hash }) => hash),
    );
  });
});

// The hashes are those of today's trace version.
describe.each([
  ['0.7.0', 'kept/ledger/20270104T054800Z-1', '6903e73cbcf3a734'],
  ['0.8.0', 'kept/bank/20270104T220840Z-1', 'c7fea4a87f3dd890'],
])('what version %s has written', (release, run, lastHash) => {
  const STORE = fileURLToPath(new URL(`../testing/releases/${release}/`, import.meta.url));

  test('replays with the same trace, and fails again', async () => {
    const { stdout } = await wavetankIn(STORE, 'replay', run, '--json');
    expect(JSON.parse(stdout)).toMatchObject({ same: true, verdict: 'invalid' });
  });

  // The hash pins the options that the soak's own generator gives the seed, in today's simulation.
  test('resumes as a soak whose last seed has the options that it had then', async () => {
    const home = temporaryFolder();
    cpSync(STORE, home, { recursive: true });
    const resume = [PROGRAM, 'soak', '--resume', 'kept/soak/night', '--jobs=1'];
    await execa(process.execPath, resume, { cwd: home });
    const results = readResultsLog(join(home, 'kept/soak/night/ledger.ndjson'));
    expect(results.map(({ outcome }) => outcome)).toEqual(['valid', 'valid', 'valid']);
    expect(results.at(-1)?.hash).toBe(lastHash);
  });
});

describe('a run with the `expected-findings` of versions 0.7.0 and 0.8.0', () => {
  test.each([
    ['bank --read-lock=none --txn-mode=pessimistic --concurrency=8', 'bank.balances: wrong-total'],
    ['ledger --preset=hot --bug=tso.windowTooLong', 'tso.window'],
    [
      'memory --bug=mem.cancelUntyped',
      'session panic: untyped cancellation,quota.server-limit.kill: 1105',
    ],
  ])('accepts the failure of %s with its stored entries', async (flags, entries) => {
    const run = `run ${flags} --run-time=2s --nemesis=none --seed=1 --no-config --json`.split(' ');
    const accepting = [...run, `--expected-findings=${entries}`];
    const { exitCode, stdout } = await wavetankIn(temporaryFolder(), ...accepting);
    expect(exitCode).toBe(0);
    expect(stdout).toMatch(/"(?:expected":\s*\[\s*\{|isExpected":\s*true)/);
  });
});

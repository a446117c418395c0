import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { execa } from 'execa';
import { afterAll, expect, test } from 'vitest';
import { SECOND_US } from '../../base/time-units.ts';
import type { RunReport } from '../../reports/model/run-report.ts';
import type { ShrinkReport } from '../../reports/model/shrink-report.ts';
import { resolveOptions } from '../../runner/settings/options.ts';
import { runsIn } from '../../runner/store/run-folder.ts';
import { wavetankIn } from '../../testing/commands/command-line.ts';
import { PROGRAM } from '../../testing/commands/program.ts';
import { temporaryFolder } from '../../testing/commands/temporary-folder.ts';
import { Trials } from './trials.ts';

/** Generous, for a busy machine. */
const TIMEOUT_MS = 240_000;
const SMALL = ['--preset=hot', '--run-time=1s', '--accounts=3', '--concurrency=6', '--seed=1'];

const home = mkdtempSync(join(tmpdir(), 'wavetank-shrink-'));
afterAll(() => rmSync(home, { recursive: true }));

function wavetank(...args: string[]) {
  return execa(process.execPath, [PROGRAM, ...args], { cwd: home, reject: false });
}

/** The smallest failure in the data of a page. */
function shownIn(page: string): unknown {
  const [, packed = ''] = /id="data">([^<]*)</.exec(readFileSync(page, 'utf8')) ?? [];
  const bytes = new Uint8Array(Buffer.from(packed, 'base64'));
  return JSON.parse(gunzipSync(bytes).toString()).shrunk;
}

test('a run is shrunk to one that fails again, and passes without the defect', async () => {
  const faults = ['--nemesis=loss,delay', '--nemesis-mode=overlap'];
  const defect = '--bug=txn.lockRecordDropped';
  const run = ['run', 'ledger', '--no-config', '--quiet', ...SMALL, ...faults, defect];
  await wavetankIn(home, ...run);
  const shrunk = await wavetank('shrink', 'last', '--no-config', '--json', '--budget=3m');
  expect(shrunk.stderr).toMatch(/\d+ s {2}fails with \d faults?, \d clients?, /);
  expect(shrunk.exitCode).toBe(0);
  const report = JSON.parse(shrunk.stdout) as ShrinkReport;
  const { after, contributions, config, plan, check, rule } = report;
  expect(after.faults).toBeLessThanOrEqual(2);
  expect(after.operations).toBeLessThanOrEqual(20);
  expect(contributions.at(-1)).toEqual({
    part: 'txn.lockRecordDropped',
    without: 'valid',
    limits: [],
  });

  expect(shownIn(join(home, report.run, 'report.html'))).toMatchObject({
    after,
    contributions,
    report: report.report,
  });
  const page = join(home, report.run, report.report ?? 'none');
  const { summary } = JSON.parse(readFileSync(page.replace(/html$/, 'json'), 'utf8')) as RunReport;
  const { ok, fail, info } = summary.operations;
  expect([existsSync(page), summary.verdict, ok + fail + info]).toEqual([
    true,
    'invalid',
    after.operations,
  ]);

  const again = ['run', `--config=${config}`, `--plan=${plan}`, '--quiet'];
  expect(report.command).toBe(`npx wavetank ${again.slice(0, -1).join(' ')}`);
  const failing = await wavetankIn(home, ...again);
  expect([failing.exitCode, failing.stdout]).toEqual([1, expect.stringContaining(rule || check)]);
  const saved = join(home, config);
  writeFileSync(saved, readFileSync(saved, 'utf8').replace(/^bugs:.*\n/m, ''));
  const { exitCode } = await wavetankIn(home, ...again);
  expect(exitCode).toBe(0);

  const record = join(home, report.run, 'run.json');
  writeFileSync(record, readFileSync(record, 'utf8').replace(/"bugs": \[[^\]]*\]/, '"bugs": []'));
  const sound = await wavetank('shrink', report.run, '--budget=3m', '--quiet');
  expect(sound.stderr).toMatch(/: [\w.-]+ does not fail again: the run is valid$/);
  expect(sound.exitCode).toBe(3);

  const refused = await wavetankIn(home, 'shrink', 'last', '--no-config');
  expect(refused.stderr).toMatch(/: the run ended valid: there is no failure to shrink$/);
  expect(refused.exitCode).toBe(2);
});

test('after a soak, shrink continues from the run that the soak has begun to shrink', async () => {
  const project = temporaryFolder();
  const inProject = (line: string) =>
    execa(process.execPath, [PROGRAM, ...line.split(' ')], { cwd: project, reject: false });
  const flags = '--run-time=1s --concurrency=4 --nemesis=none --bug=txn.pointGetSkipsLock';
  const soak = await inProject(
    `soak bank --seeds=1..3 --jobs=1 --folder=store/soak/a ${flags} --json`,
  );
  const [{ runDir, count }] = JSON.parse(soak.stdout).failures;
  const run = join('store/soak/a', runDir);
  const file = join(project, run, 'shrunk/shrink.json');
  const earlier = JSON.parse(readFileSync(file, 'utf8')) as ShrinkReport;
  writeFileSync(file, JSON.stringify({ ...earlier, ending: 'time' }));
  // The example of the failure is not the last run.
  expect([count > 1, runDir]).toEqual([true, expect.not.stringMatching(/-3$/)]);
  const { stdout, stderr } = await inProject('shrink --jobs=1 --json');
  expect(stderr).toContain('continuing from');
  expect(JSON.parse(stdout)).toMatchObject({
    run,
    before: earlier.before,
    continuedFrom: earlier.after,
    report: expect.stringContaining('report.html'),
  });
});

test('any failure of a run is chosen by its number in the result', async () => {
  const project = temporaryFolder();
  const old = ['--tidb-version=v5.5.0-nightly', '--quota-probe=on', '--nemesis=none'];
  const small = ['--preset=hot', '--accounts=5', '--concurrency=4', '--seed=1', '--run-time=4s'];
  const defect = '--bug=txn.lockRecordDropped';
  const { stdout } = await wavetankIn(project, 'run', 'ledger', ...old, ...small, defect);
  expect(stdout).toMatch(/^1\) a panic .*^2\) a broken internal rule /ms);
  const shrink = (...more: string[]) =>
    execa(process.execPath, [PROGRAM, 'shrink', '--jobs=1', '--json', ...more], {
      cwd: project,
      reject: false,
    });
  const report = JSON.parse((await shrink('--failure=2')).stdout) as ShrinkReport;
  expect(report).toMatchObject({ failure: 2, check: 'cluster.invariants', harm: 'broken rule' });
  expect(report.after.operations).toBeLessThan(report.before.operations);
  const refused = await shrink('--failure=3');
  expect([refused.exitCode, refused.stderr]).toEqual([
    2,
    expect.stringContaining('has 2 failures'),
  ]);
});

test('a shrunk run that the budget cuts short leaves no half-written page', async () => {
  const out = join(home, 'cut');
  const settings = { bugs: ['txn.pointGetSkipsLock'], runTimeUs: 3600 * SECOND_US };
  const options = { ...resolveOptions('bank', settings, () => '1'), plan: { faults: [] } };
  const trials = new Trials({
    program: { file: process.execPath, before: [PROGRAM] },
    jobs: 1,
    failedCheck: { check: 'bank.total', rule: '' },
    timeoutMs: TIMEOUT_MS,
  });
  const budget = new AbortController();
  const saving = trials.save(options, out, budget.signal);
  const hasPage = (): boolean => runsIn(out).some((run) => existsSync(join(run, 'report.html')));
  await expect.poll(hasPage, { interval: 100 }).toBe(true);
  budget.abort();
  expect([await saving, runsIn(out)]).toEqual([undefined, []]);
  await trials.close();
});

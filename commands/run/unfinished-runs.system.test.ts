import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, onTestFinished, test } from 'vitest';
import { SECOND_US } from '../../base/time-units.ts';
import type { VerdictKind } from '../../checker/checker.ts';
import { readStoredReport } from '../../runner/report/stored-report.ts';
import { RunFolder, runsIn } from '../../runner/store/run-folder.ts';
import { wavetankIn } from '../../testing/commands/command-line.ts';
import { onFullDisk } from '../../testing/commands/full-disk.ts';
import { counterCase, newProject } from '../../testing/commands/own-case.ts';
import { PROGRAM } from '../../testing/commands/program.ts';
import { VIOLATION } from '../../testing/commands/progress.ts';
import { until } from '../../testing/commands/until.ts';

const PANICKING = ['ledger', '--accounts=50', '--tidb-version=v6.5.0', '--quota-probe=on'];
const LOSING = ['bank', '--read-lock=none'];
const ENDLESS = ['--concurrency=3', '--seed=1', '--for=10m'];

function start(cwd: string, ...args: string[]) {
  const child = execa(process.execPath, [PROGRAM, ...args], { cwd, reject: false });
  onTestFinished(() => void child.kill('SIGKILL'));
  return child;
}

function pageIn(project: string): string {
  return join(runsIn(join(project, 'store'))[0] ?? project, 'report.html');
}

async function expectSaved(project: string, verdict: VerdictKind): Promise<void> {
  expect((await wavetankIn(project, 'list', 'runs')).stdout).toContain(`  ${verdict}  `);
  expect((await wavetankIn(project, 'report', '--no-open')).stderr).not.toContain('in progress');
  expect(readFileSync(pageIn(project), 'utf8')).toContain(`<title>${verdict}`);
}

async function expectChecked(project: string, verdict: VerdictKind): Promise<void> {
  await expectSaved(project, verdict);
  const checked = await wavetankIn(project, 'check', 'last', '--out=store', '--json');
  expect(JSON.parse(checked.stdout)).toMatchObject({ verdict });
}

async function expectEverywhere(project: string, verdict: VerdictKind): Promise<void> {
  await expectChecked(project, verdict);
  const replayed = await wavetankIn(project, 'replay', '--json');
  expect(JSON.parse(replayed.stdout)).toMatchObject({ same: true, verdict });
  await expectSaved(project, verdict);
  const saved = new RunFolder(join(pageIn(project), '..')).readRecord().summary;
  // Nobody has given `--stop-at`.
  expect(saved?.endedEarly?.reason).not.toBe('stop-at');
}

test.each([PANICKING, LOSING])(
  'a %s that is killed as it prints a violation is invalid in every command',
  async (...flags) => {
    const project = newProject();
    const run = start(project, 'run', ...flags, ...ENDLESS);
    run.stderr.on('data', (text) => VIOLATION.test(String(text)) && run.kill('SIGKILL'));
    await run;
    expect((await wavetankIn(project, 'report', '--no-open')).stderr).toMatch(/killed.* invalid/);
    const shrink = start(project, 'shrink', '--jobs=1', '--budget=2m');
    shrink.stderr.on('data', (text) => {
      if (String(text).includes('fails with') && !shrink.killed) shrink.kill('SIGINT');
    });
    expect((await shrink).stdout).toContain('still fails');
    await expectEverywhere(project, 'invalid');
  },
);

test('a violation outside the history survives a full disk', async () => {
  const project = newProject();
  const run = () => wavetankIn(project, 'run', ...PANICKING, ...ENDLESS);
  expect((await onFullDisk(['history-000', 30_000], run)).exitCode).toBe(1);
  await expectEverywhere(project, 'invalid');
});

test('a suspended run is in progress; if killed, a rule needs what was in flight', async () => {
  const project = newProject();
  writeFileSync(join(project, 'steps.mjs'), counterCase({ step: 1 }));
  const run = start(project, 'run', './steps.mjs', ...ENDLESS);
  await until(() => existsSync(pageIn(project)));
  run.kill('SIGSTOP');
  writeFileSync(pageIn(project), 'written by the run');
  expect((await wavetankIn(project, 'report', '--no-open')).stderr).toContain('still in progress');
  expect(readFileSync(pageIn(project), 'utf8')).toBe('written by the run');
  run.kill('SIGKILL');
  await run;
  await expectChecked(project, 'unknown');
  writeFileSync(join(project, 'steps.mjs'), counterCase({ step: 1, slack: -5 }));
  expect(await wavetankIn(project, 'check', 'last')).toMatchObject({ exitCode: 1 });
  rmSync(join(pageIn(project), '..', 'invocations.ndjson'));
  expect(await wavetankIn(project, 'check', 'last')).toMatchObject({
    exitCode: 3,
    stdout: expect.stringContaining('may explain this: a number was skipped'),
  });
});

test('replay saves the verdict of a killed ledger, and says how to continue', async () => {
  const project = newProject();
  const ledger = ['ledger', '--accounts=50', '--concurrency=3', '--transfers-per-second=2'];
  const run = start(project, 'run', ...ledger, '--nemesis=none', '--seed=1', '--run-time=100h');
  await until(() => existsSync(pageIn(project)));
  // A replay ends at the latest report, and only a second of load or more can be continued.
  const loadUs = (): number => {
    const { phases } = readStoredReport(join(pageIn(project), '..'));
    const load = phases.find(({ name }) => name === 'safety');
    return load === undefined ? 0 : load.untilUs - load.fromUs;
  };
  await expect.poll(loadUs).toBeGreaterThan(5 * SECOND_US);
  run.kill('SIGKILL');
  await run;
  await expectChecked(project, 'unknown');
  const { stdout } = await wavetankIn(project, 'replay');
  expect(stdout).toMatch(/is now saved.*money +✓ conserved.*run ledger [^\n]*--ledger-age/s);
  expect((await wavetankIn(project, 'list', 'runs')).stdout).toContain('all checks passed');
  expect(readFileSync(pageIn(project), 'utf8')).toContain('all checks passed');
  // From now on it is like a run that Ctrl-C has ended.
  const again = await wavetankIn(project, 'replay', '--json');
  expect(JSON.parse(again.stdout)).toMatchObject({ same: true });
});

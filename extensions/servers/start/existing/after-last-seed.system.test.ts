import { appendFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { SOAK_FILES } from '../../../../runner/soak/folder/soak-folder.ts';
import { RunFolder, runsIn } from '../../../../runner/store/run-folder.ts';
import { PROGRAM } from '../../../../testing/commands/program.ts';
import { temporaryFolder } from '../../../../testing/commands/temporary-folder.ts';
import {
  type ExistingMariaDb,
  startExistingMariaDb,
} from '../../../../testing/programs/existing-mariadb.ts';
import { readResultsLog } from '../../../../testing/samples/sample-soak.ts';

const SOAK = 'soak bank --concurrency=2 --nemesis=none --run-time=2s --folder=night --yes';

let server: ExistingMariaDb;
beforeAll(async () => {
  server = await startExistingMariaDb();
});
afterAll(() => server.stop());

/** Runs a soak, and acts while it is held just after the verdict of its first seed. */
async function causesOf(kind: object, seeds: string, act: () => unknown): Promise<string[]> {
  server.do('start');
  await server.sql('SELECT 1');
  const cwd = temporaryFolder();
  const flags = [`--target=${server.target(kind)}`, `--seeds=${seeds}`];
  const soak = execa(process.execPath, [PROGRAM, ...SOAK.split(' '), ...flags], {
    cwd,
    reject: false,
  });
  onTestFinished(() => void soak.kill('SIGKILL'));
  const firstRuns = (): readonly string[] => runsIn(join(cwd, 'night/runs/1'));
  await expect.poll(firstRuns).not.toEqual([]);
  // Its worker goes on, and then waits for the next task.
  soak.kill('SIGSTOP');
  try {
    const first = new RunFolder(firstRuns()[0] as string);
    await expect.poll(() => first.readRecord().summary?.verdict).toBe('valid');
    await act();
  } finally {
    soak.kill('SIGCONT');
  }
  const { exitCode, stderr } = await soak;
  expect(exitCode, stderr).toBe(1);
  const results = readResultsLog(join(cwd, 'night', SOAK_FILES.results));
  return results.map(({ outcome, cause }) => (outcome === 'valid' ? outcome : cause));
}

test('a crash after the last seed of a soak fails that seed, with the cause in its log', async () => {
  expect(await causesOf({ log: server.log }, '1', () => server.do('crash'))).toEqual([
    expect.stringMatching(/crashed; its log says: .* got signal 11/),
  ]);
});

test('so does a server without a log that is down', async () => {
  expect(await causesOf({}, '1', () => server.do('kill'))).toEqual([
    expect.stringContaining('went down after the run'),
  ]);
});

test('a restart between two seeds fails the first, by the uptime alone', async () => {
  const restart = (): Promise<string> => {
    server.do('kill');
    server.do('start');
    return server.sql('SELECT 1');
  };
  expect(await causesOf({}, '1..2', restart)).toEqual([
    expect.stringContaining('went down after the run'),
    'valid',
  ]);
});

test('a crash that is logged between two seeds counts once', async () => {
  const log = join(temporaryFolder(), 'server.log');
  writeFileSync(log, 'started\n');
  const crash = (): void => appendFileSync(log, 'panic: nil map\n');
  expect(await causesOf({ log: ['cat', log] }, '1..2', crash)).toEqual([
    expect.stringContaining('crashed; its log says: panic'),
    'valid',
  ]);
});

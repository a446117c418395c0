import { execa } from 'execa';
import { expect, test } from 'vitest';
import { EXIT } from '../../runner/store/exit-code.ts';
import { PROGRAM } from '../../testing/commands/program.ts';
import { temporaryFolder } from '../../testing/commands/temporary-folder.ts';

const SHORT = ['--jobs=1', '--no-shrink', '--nemesis=none'];

function wavetankIn(cwd: string, ...args: string[]) {
  return execa(process.execPath, [PROGRAM, ...args], { cwd, reject: false });
}

test('a session panic fails a soak as it fails a run, unless the user accepts it', async () => {
  const project = temporaryFolder();
  const old = ['--tidb-version=v5.5.0-nightly', '--quota-probe=on', '--run-time=20s'];
  const exitCodeOf = async (...args: string[]) =>
    (await wavetankIn(project, ...args, ...old, '--nemesis=none')).exitCode;
  const soak = ['soak', 'ledger', '--seeds=1', '--no-shrink'];
  expect(await exitCodeOf('run', 'ledger', '--seed=1')).toBe(EXIT.invalid);
  expect(await exitCodeOf(...soak)).toBe(EXIT.invalid);
  expect(await exitCodeOf(...soak, '--known-panic=expect', '--require=panic')).toBe(EXIT.valid);
});

test('a valid soak without scenarios hides no invalid one of the same night', async () => {
  const project = temporaryFolder();
  const soak = (...flags: string[]) =>
    wavetankIn(project, 'soak', 'bank', '--run-time=2s', ...SHORT, ...flags);
  expect((await soak('--seeds=1..2', '--bug=txn.pointGetSkipsLock')).exitCode).toBe(EXIT.invalid);
  expect((await soak('--seeds=3', '--tidb-version=v6.5.0')).exitCode).toBe(EXIT.valid);
  for (const flag of ['--night', '--no-open']) {
    const { stdout, stderr } = await wavetankIn(project, 'report', flag);
    expect(stderr + stdout).toMatch(/^(### )?✗ invalid/);
  }
});

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, test } from 'vitest';
import { PROGRAM } from '../commands/program.ts';
import { temporaryFolder } from '../commands/temporary-folder.ts';

function soak(cwd: string, flags: string) {
  const args = ['soak', ...flags.split(' '), '--no-shrink', '--jobs=1'];
  return execa(process.execPath, [PROGRAM, ...args], { cwd, reject: false });
}

test('a soak that meets issue 32624 fails, unless it expects the panic and says so first', async () => {
  const project = temporaryFolder();
  const ledger = 'ledger --scale 1/1024 --accounts 1500 --transfers-per-second 4 --ledger-age 20m';
  const flags = `${ledger} --run-time 30s --tidb-version v5.5.0-nightly --seeds 1`;
  const met = '✓ valid: had the known panic of issue 32624, which is accepted';
  const { exitCode, stdout } = await soak(project, `${flags} --known-panic=expect --folder night`);
  expect([exitCode, stdout.split('\n')[0]]).toEqual([0, met]);
  expect(stdout).toMatch(/^memory +\d+ session panics?, which the settings accept;/m);
  const junit = readFileSync(join(project, 'night', 'junit.xml'), 'utf8');
  expect(junit).toContain(met);
  expect(junit).not.toMatch(/memory +✓/);
  expect((await soak(project, flags)).exitCode).toBe(1);
});

test('corrupt data in a seed of generated SQL leaves the money conserved', async () => {
  const { stdout } = await soak(temporaryFolder(), '--bug client.unknownAsFail --seeds 1..3');
  expect(stdout).toMatch(/^✗ invalid: corrupt data in seed 3/);
  expect(stdout).toMatch(/^money +✓ conserved/m);
});

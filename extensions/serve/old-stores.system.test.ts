import { once } from 'node:events';
import { cpSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, test } from 'vitest';
import { RunFolder } from '../../runner/store/run-folder.ts';
import { wavetankIn } from '../../testing/commands/command-line.ts';
import { PROGRAM } from '../../testing/commands/program.ts';
import { temporaryFolder } from '../../testing/commands/temporary-folder.ts';

const FAILED = 'kept/bank/20261226T062335Z-1';
const NOTE = /the run has trace version 3 and this program has \d+: using its saved settings/;

function storeOfRelease(): string {
  const home = temporaryFolder();
  cpSync(new URL('../../testing/releases/0.2.0/', import.meta.url), home, { recursive: true });
  return home;
}

test('serve says so if the check of a run of 0.2.0 no longer fails', async () => {
  const home = storeOfRelease();
  const folder = new RunFolder(join(home, FAILED));
  const record = folder.readRecord();
  // Removing the seeded defect stands for an upgrade that fixes the bug.
  folder.writeJson('run.json', { ...record, options: { ...record.options, bugs: [] } });
  expect(await wavetankIn(home, 'serve', '--port=0', `--at=${FAILED}@failure`)).toMatchObject({
    exitCode: 2,
    stderr: expect.stringContaining('bank.balances does not fail again: the run is valid'),
  });
});

test('serve opens the new failure, and PD responds while time is paused', async () => {
  const args = [PROGRAM, 'serve', '--port=0', '--pd-port=0', `--at=${FAILED}@failure`];
  const server = execa(process.execPath, args, { cwd: storeOfRelease(), reject: false });
  try {
    const [banner] = await once(server.stdout, 'data');
    const [api] = /http:\S+/.exec(String(banner)) ?? [];
    expect(await (await fetch(`${api}/stores`)).json()).toMatchObject({ count: 3 });
    const body = JSON.stringify({ name: 'shuffle-leader-scheduler' });
    expect((await fetch(`${api}/schedulers`, { method: 'POST', body })).status).toBe(200);
  } finally {
    server.kill('SIGTERM');
  }
  const { stderr } = await server;
  expect(stderr).toMatch(NOTE);
  expect(stderr).toContain('bank.balances fails again');
});

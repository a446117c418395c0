import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test, vi } from 'vitest';
import type { ArmedFault } from '../../../../nemesis/inject/index.ts';
import { sampleFault } from '../../fault/fault-support.ts';
import { MockPd } from '../../testing/mock-pd.ts';
import { ExistingServers } from './existing-servers.ts';
import { runCommand } from './run-command.ts';
import { readServersFile, type ServersFile } from './servers-file.ts';

const folder = mkdtempSync(join(tmpdir(), 'wavetank-schedulers-'));
afterAll(() => {
  vi.unstubAllEnvs();
  rmSync(folder, { recursive: true });
});

test('the journal removes the schedulers that Wavetank added, and no others', async () => {
  const pd = await MockPd.start();
  const before = [...pd.schedulers];
  const path = join(folder, 'servers.yaml');
  writeFileSync(path, `address: mysql://root@127.0.0.1:1\npd-api: ${pd.address}\nservers: {}`);
  vi.stubEnv('TMPDIR', mkdtempSync(join(folder, 'tmp-')));
  const servers = new ExistingServers(readServersFile(path) as ServersFile, () => {});
  for (const scheduler of ['balance-leader-scheduler', 'shuffle-leader-scheduler']) {
    const planned = { ...sampleFault('scheduler', 'pd'), parameters: { scheduler } };
    const fault = servers.arm(planned) as ArmedFault;
    fault.inject();
    await expect.poll(() => fault.isActive() || fault.trouble?.()).toBeTruthy();
    if (!fault.isActive()) fault.heal();
  }
  const journal = join(tmpdir(), readdirSync(tmpdir())[0] ?? '');
  const { owed } = JSON.parse(readFileSync(join(journal, 'undo.json'), 'utf8'));
  expect(owed).toMatchObject([{ fault: 'scheduler shuffle-leader-scheduler' }]);
  expect(await runCommand(owed[0], journal)).toEqual({ lines: [] });
  expect([...pd.schedulers]).toEqual(before);
  await servers.stop();
  expect(readdirSync(tmpdir())).toEqual([]);
  pd.stop();
});

import { expect, test } from 'vitest';
import { wavetankIn } from '../../testing/commands/command-line.ts';
import { temporaryFolder } from '../../testing/commands/temporary-folder.ts';

test('a table that outgrows the simulated machine names its size, and the flag', async () => {
  const table = ['--rows=400M', '--mem-quota=64GB', '--scale=1/16384'];
  const short = ['--run-time=1s', '--concurrency=1', '--nemesis=none', '--quota-probe=off'];
  const args = ['run', 'ledger', '--seed=1', ...table, ...short];
  const { stdout } = await wavetankIn(temporaryFolder(), ...args);
  expect(stdout).toMatch(/12\.8\sGiB.*16\sGiB.*--server-memory-limit/s);
});

import { execa } from 'execa';
import { expect, test } from 'vitest';
import { PROGRAM } from '../../testing/commands/program.ts';
import { temporaryFolder } from '../../testing/commands/temporary-folder.ts';

/** Each process holds 300 MiB more. One job alone would have room for that, but two have not. */
const CONTAINER =
  'process.constrainedMemory = () => 2 ** 30; globalThis.kept = Buffer.alloc(300 * 2 ** 20, 1)';

test('long ledgers that outgrow their share of a container end with a verdict', async () => {
  const node = [`--import=data:text/javascript,${CONTAINER}`, PROGRAM];
  const flags = ['--seeds=1..2', '--jobs=2', '--run-time=6h', '--ledger-age=0s', '--no-config'];
  const { stdout, exitCode } = await execa(
    process.execPath,
    [...node, 'soak', 'ledger', ...flags, '--nemesis=none', '--quota-probe=off'],
    { cwd: temporaryFolder(), reject: false },
  );
  expect(stdout).toMatch(/memory was\s+running\s+out/);
  expect(stdout).toContain('2 unknown');
  expect(exitCode).toBe(3);
});

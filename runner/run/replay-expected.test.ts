import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';
import { wavetankIn } from '../../testing/commands/command-line.ts';
import { temporaryFolder } from '../../testing/commands/temporary-folder.ts';

/** Release 0.8.0 saved it as valid, although `tso.window` had ended it during its setup. */
const STORED = fileURLToPath(new URL('testdata/cut-short-by-0.8.0', import.meta.url));

test('a run that 0.8.0 ended at an expected invariant now shows its second defect', async () => {
  const { exitCode, stdout } = await wavetankIn(temporaryFolder(), 'replay', STORED, '--json');
  expect(exitCode).toBe(1);
  expect(JSON.parse(stdout)).toMatchObject({
    otherVersion: { recorded: 9, reproduced: false },
    outcome: expect.stringContaining('the run was valid and is now invalid (txn.client: '),
  });
});

test('a run that went on after an expected invariant repeats its whole trace', async () => {
  const folder = temporaryFolder();
  const run = 'run ledger --preset=hot --run-time=1s --concurrency=2 --nemesis=none --seed=1';
  const flags = ['--bug=tso.windowTooLong', '--expected-findings=tso.window'];
  await wavetankIn(folder, ...run.split(' '), ...flags);
  const { stdout } = await wavetankIn(folder, 'replay', 'last', '--json');
  expect(JSON.parse(stdout)).toMatchObject({ same: true, verdict: 'valid' });
});

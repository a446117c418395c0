import { expect, test } from 'vitest';
import { wavetankIn } from '../../testing/commands/command-line.ts';
import { temporaryFolder } from '../../testing/commands/temporary-folder.ts';

const QUIET_BANK = ['bank', '--seed=1', '--run-time=5s', '--transfers-per-second=5', '--quiet'];

test('a run is unknown without a required situation, and says what provokes it', async () => {
  const folder = temporaryFolder();
  const run = ['run', ...QUIET_BANK, '--require=leader-transfer,total-balance', '--json'];
  const without = await wavetankIn(folder, ...run, '--nemesis=none');
  expect(without.exitCode).toBe(3);
  expect(JSON.parse(without.stdout).cause).toBe(
    "required, but never arose: leader-transfer (a transfer of a region's leadership), " +
      'which needs --nemesis=region-shuffle',
  );
  expect((await wavetankIn(folder, 'replay')).stdout).toMatch(/^same.*unknown/s);
  expect((await wavetankIn(folder, ...run, '--nemesis=region-shuffle')).exitCode).toBe(0);
});

test('only --verbose lists what never arose, with the settings that the run lacks', async () => {
  const run = (...flags: string[]) =>
    wavetankIn(temporaryFolder(), 'run', ...QUIET_BANK, '--nemesis=none', ...flags);
  expect((await run()).stdout).not.toContain('never');
  const { stdout } = await run('--verbose');
  expect(stdout.replace(/\s+/g, ' ')).toContain(
    'behaviour under faults: never; needs --nemesis=random_kill',
  );
});

test('a wrong name is refused before the run', async () => {
  const { exitCode, stderr } = await wavetankIn(temporaryFolder(), 'run', '--require=spil');
  expect(exitCode).toBe(2);
  expect(stderr).toContain('did you mean spill?');
});

import { expect, test } from 'vitest';
import { wavetankIn } from '../../testing/commands/command-line.ts';
import { temporaryFolder } from '../../testing/commands/temporary-folder.ts';

test('listing the nemeses of a local cluster needs no binaries', async () => {
  const { exitCode, stdout } = await wavetankIn(
    temporaryFolder(),
    'list',
    'nemeses',
    '--target=local',
  );
  expect([exitCode, stdout]).toEqual([0, expect.stringMatching(/^random_kill +runs /m)]);
});

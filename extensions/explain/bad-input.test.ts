import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { wavetankIn } from '../../testing/commands/command-line.ts';
import { temporaryFolder } from '../../testing/commands/temporary-folder.ts';

test.each([
  ['a file that is no log of TiDB', 'typo.yaml', /typo\.yaml: no line is in TiDB's log format/],
  ['a folder for a log', '.', /\. is a folder, expected a file/],
])('%s is refused with one clear line and exit code 2', async (_, path, expected) => {
  const folder = temporaryFolder();
  writeFileSync(join(folder, 'typo.yaml'), 'cluster:\n  tikv: four\n');
  const { exitCode, stdout, stderr } = await wavetankIn(folder, 'explain', path);
  expect(stderr.split('\n')).toEqual([expect.stringMatching(expected)]);
  expect([exitCode, stdout]).toEqual([2, '']);
});

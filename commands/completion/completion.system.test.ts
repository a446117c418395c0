import { tmpdir } from 'node:os';
import { execa } from 'execa';
import { expect, test } from 'vitest';
import { wavetankIn } from '../../testing/commands/command-line.ts';

test('bash completes flags, and an unknown shell is refused', async () => {
  const { stdout: script } = await wavetankIn(tmpdir(), 'completion', 'bash');
  const ask = 'COMP_WORDS=(wavetank run --mem-); COMP_CWORD=2; _wavetank; echo $COMPREPLY';
  const { stdout } = await execa('bash', ['-c', `${script}\n${ask}`]);
  expect(stdout).toBe('--mem-quota');
  const unknown = await wavetankIn(tmpdir(), 'completion', 'tcsh');
  expect(unknown).toMatchObject({ exitCode: 2 });
});

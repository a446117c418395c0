import { readdirSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, test } from 'vitest';
import { packageRoot } from '../../package-root.ts';
import { findProgram } from '../../runner/settings/find-program.ts';
import { initialized, step, WORKFLOW } from '../../testing/commands/workflow-steps.ts';
import { systemProgram } from '../../testing/programs/system-package.ts';

test('all workflows pass actionlint, with ShellCheck', async () => {
  const tools = join(tmpdir(), 'wavetank-actionlint', 'bin');
  const [actionlint = '', shellcheck] = ['actionlint', 'shellcheck'].map(
    (name) => findProgram(join(tools, name)) ?? systemProgram(name, name),
  );
  const own = join(packageRoot(), '.github/workflows');
  const files = readdirSync(own).map((name) => join(own, name));
  for (const target of ['sim', 'local'])
    files.push(join((await initialized(target)).folder, WORKFLOW));
  const { stdout, exitCode } = await execa(actionlint, [`-shellcheck=${shellcheck}`, ...files], {
    reject: false,
  });
  expect([stdout, exitCode]).toEqual(['', 0]);
});

test('a night that passes updates the open issue, and opens none', async () => {
  const machine = await initialized('sim');
  const calls = async (OPEN_ISSUE: string): Promise<string> =>
    (await step(machine, 'report the night in an issue', { RESULT: 'success', OPEN_ISSUE })).stdout;
  expect(await calls('7')).toContain('issue comment 7 --body This night passed.');
  expect(await calls('')).toBe('');
});

test.each([
  [
    '✗ invalid: lost data in seed 7; causes: 2 new, 1 known',
    'Lost data in seed 7: ',
    ': 2 new, 1 known',
  ],
  ['✗ invalid: a leak in seed 12', 'A leak in seed 12: ', ''],
  ['? unknown: causes: 1 new, 0 known', '', ': 1 new, 0 known'],
])(
  'the title of the issue for "%s" begins with the worst harm and its seed',
  async (OVERVIEW, harm, counts) => {
    const night = { RESULT: 'failure', TITLE: 'The nightly Wavetank soak failed', OVERVIEW };
    const { stdout } = await step(await initialized('sim'), 'report the night in an issue', night);
    expect(stdout).toContain(`--title ${harm}The nightly Wavetank soak failed${counts} --body`);
  },
);

import { readdirSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, test } from 'vitest';
import { packageRoot } from '../../package-root.ts';
import { findProgram } from '../../runner/settings/find-program.ts';
import { initialized, WORKFLOW } from '../../testing/commands/workflow-steps.ts';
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

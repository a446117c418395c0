import { copyFileSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, test } from 'vitest';
import { packageRoot } from '../../package-root.ts';
import { TestMachine } from '../../testing/commands/machine.ts';
import { imitateTidb, initialized } from '../../testing/commands/workflow-steps.ts';
import { condaProgram } from '../../testing/programs/system-package.ts';

test('all workflows pass actionlint, with ShellCheck', async () => {
  const actionlint = condaProgram('actionlint');
  const shellcheck = condaProgram('shellcheck', 'actionlint');
  const [tidb, withCase] = [new TestMachine(), new TestMachine()];
  imitateTidb(tidb.folder);
  copyFileSync(join(packageRoot(), 'examples/tickets.mjs'), join(withCase.folder, "my case's.mjs"));
  const projects = [
    await initialized('sim'),
    await initialized('local'),
    await initialized('local', tidb),
    await initialized('sim', withCase),
  ];
  const files = [packageRoot(), ...projects.map(({ folder }) => folder)]
    .map((root) => join(root, '.github/workflows'))
    .flatMap((folder) => readdirSync(folder).map((name) => join(folder, name)));
  const { stdout, exitCode } = await execa(actionlint, [`-shellcheck=${shellcheck}`, ...files], {
    reject: false,
  });
  expect([stdout, exitCode]).toEqual(['', 0]);
});

import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, inject, test } from 'vitest';
import { packageRoot } from '../../package-root.ts';

const ROOT = packageRoot();
const path = (file: string): string => JSON.stringify(join(ROOT, file));

const CONFIG = `
  import { MissingProgramsReporter } from ${path('testing/setup/missing-programs.ts')};
  export default { test: {
    runner: ${path('testing/setup/skipping-runner.ts')},
    reporters: ['default', new MissingProgramsReporter()],
    globals: true,
    // Node 20 cannot load TypeScript itself.
    server: { deps: { inline: true } },
    isolate: false,
    maxWorkers: 1,
  } };`;

const NEED = `
  import { MissingProgram } from ${path('testing/programs/system-package.ts')};
  const need = (name) => { throw new MissingProgram('install ' + name); };`;

const FILES = {
  'vitest.config.mjs': CONFIG,
  'whole-file.test.js': `${NEED}
    let server;
    beforeAll(() => { server = need('server'); });
    afterAll(() => server.stop());
    test('needs a server', () => {});`,
  'mixed.test.js': `${NEED}
    test('needs a client', () => need('client'));
    test('passes', () => {});
    test('fails', () => { throw new Error('a real failure'); });`,
};

test('only tests that lack a program are skipped, and what to install is listed', async () => {
  const folder = join(inject('programs'), 'missing-programs');
  mkdirSync(folder);
  for (const [name, text] of Object.entries(FILES)) writeFileSync(join(folder, name), text);
  const vitest = join(ROOT, 'node_modules', 'vitest', 'vitest.mjs');
  const options = { cwd: folder, reject: false, env: { NO_COLOR: '1', GITHUB_ACTIONS: '' } };
  const { stdout, stderr } = await execa(process.execPath, [vitest, 'run'], options);
  expect(stdout, stderr).toMatch(/Test Files +1 failed \| 1 skipped/);
  expect(stdout).toMatch(/Tests +1 failed \| 1 passed \| 2 skipped/);
  expect(stdout).toMatch(/To run them, install:\n {2}install client\n {2}install server$/);
});

import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, test } from 'vitest';
import { PROGRAM } from '../../testing/commands/program.ts';
import { temporaryFolder } from '../../testing/commands/temporary-folder.ts';

/** Runs a case whose rule fails with this cause, as a step of GitHub Actions. */
async function inStep(cause: string, line: string, earlierSummary = '') {
  const cwd = temporaryFolder();
  writeFileSync(join(cwd, 'summary.md'), earlierSummary);
  writeFileSync(
    join(cwd, 'stock.mjs'),
    `console.log('::stop-commands::printed by the case');
    export default {
      name: 'stock',
      summary: 'a rule that quotes other text',
      concurrency: 1,
      tables: ['DROP TABLE IF EXISTS item', 'CREATE TABLE item (id INT PRIMARY KEY)'],
      client: () => () => ({
        f: 'read',
        value: {},
        perform: (db) => db.execute('SELECT id FROM item').then(() => ({})),
      }),
      rules: { sound: ([first]) => first && { cause: ${JSON.stringify(cause)}, ops: [first.index] } },
    };`,
  );
  const env = { GITHUB_ACTIONS: 'true', GITHUB_STEP_SUMMARY: 'summary.md' };
  const args = [PROGRAM, ...line.split(' '), '--run-time=1s', '--nemesis=none'];
  const { stdout, stderr, exitCode } = await execa(process.execPath, args, {
    cwd,
    env,
    reject: false,
  });
  expect(exitCode).toBe(1);
  return { output: `${stdout}\n${stderr}`, summary: readFileSync(join(cwd, 'summary.md'), 'utf8') };
}

const COMMANDS = ['run ./stock.mjs --seed=1', 'soak ./stock.mjs --seeds=1 --no-shrink'];

test.each(COMMANDS)('%s shortens a cause of megabytes', async (line) => {
  const { summary, output } = await inStep(`these rows are wrong: ${'_行 '.repeat(220_000)}`, line);
  expect(summary).toMatch(/^### ✗ invalid.*these rows are wrong: .*…/s);
  expect(Buffer.byteLength(summary)).toBeLessThan(64 * 1024);
  expect(/^::error .*/m.exec(output)?.[0].length).toBeLessThan(4096);
});

test.each(COMMANDS)("%s prints no workflow command but Wavetank's annotation", async (line) => {
  const { output } = await inStep('::error::the stock is negative ##[warning]twice', line);
  const commands = output.split('\n').filter((text) => /^\s*::|##\[/.test(text));
  expect(commands).toEqual([expect.stringMatching(/^::error title=.*the stock is negative/)]);
});

test('a step whose summary is nearly full gets only the heading of a further command', async () => {
  const earlier = 'x'.repeat(900 * 1024 - 200);
  const { summary } = await inStep('wrong '.repeat(100), COMMANDS[0] ?? '', earlier);
  expect(summary.slice(earlier.length)).toMatch(/^### ✗ invalid[^\n]*\n\n$/);
});

import { spawnSync } from 'node:child_process';
import { mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { runCommand } from './run-command.ts';

const folder = mkdtempSync(join(tmpdir(), 'wavetank-run-command-'));
afterAll(() => rmSync(folder, { recursive: true }));

const run = (words: readonly string[], limitMs = 10_000) =>
  runCommand({ words, limitMs, cwd: folder }, folder);

test('a command runs without a shell, and its output is returned', async () => {
  const name = '$(touch here); "x" `y` *';
  expect(await run(['printf', '%s\n', name, '--', name])).toEqual({ lines: [name, '--', name] });
  expect(readdirSync(folder)).toEqual([]);
});

test.each([
  [['sh', '-c', 'echo "no such container" >&2; exit 7'], 'sh: exit code 7: no such container'],
  [['no-such-program'], 'no-such-program: program not found'],
  [['sh', '-c', 'echo begun; sleep 60'], 'sh: timed out after 0.3 s: begun'],
])('a command that fails is quoted: %s', async (words, failure) => {
  expect((await run(words, words[2]?.includes('sleep') ? 300 : undefined)).failure).toBe(failure);
});

test.concurrent.each([
  ['a grandchild', 'sh -c "$0"; echo done'],
  ['a child that ignores SIGTERM', 'trap "" TERM; sh -c "$0"; echo done'],
  ['a child in another process group', 'timeout 100 sh -c "$0"; echo done'],
  ['an orphan in the background', '(sh -c "$0" &); sleep 60'],
])('a command that times out is killed with %s', async (_, script) => {
  const { lines, timeout } = await run(['sh', '-c', script, 'echo $$; exec sleep 60'], 1000);
  const { stdout } = spawnSync('ps', ['-o', 'stat=', '-p', lines[0] ?? ''], { encoding: 'utf8' });
  expect([timeout, lines[0], stdout.replace(/^Z.*\n/, '')]).toEqual([
    'killed',
    expect.stringMatching(/^\d+$/),
    '',
  ]);
});

test('a server that a command leaves behind is not waited for', async () => {
  const { lines } = await run(['sh', '-c', 'sleep 30 & echo $!']);
  process.kill(Number(lines[0]));
});

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { CommandLog } from './command-log.ts';

const folder = mkdtempSync(join(tmpdir(), 'wavetank-server-log-'));
afterAll(() => rmSync(folder, { recursive: true }));

const path = join(folder, 'server.log');

function logOf(words: readonly string[], limitMs = 20_000): CommandLog {
  return new CommandLog({ words: [...words, path], limitMs, cwd: folder }, folder);
}

const lines = (letters: string): string => [...letters].map((letter) => `${letter}\n`).join('');

test.each([
  ['grew', lines('abcdefg'), lines('abcdefghi'), 'hi', false],
  ['was empty', '', lines('ab'), 'ab', false],
  ['did not change', lines('ab'), lines('ab'), '', false],
  ['repeats its old lines', lines('ab'), lines('abab'), 'ab', false],
  ['ends without a newline', lines('a'), 'a\nb', 'b', false],
  ['has CRLF', 'a\r\n', 'a\r\nb\r\n', 'b', false],
  ['lost its first lines, as with tail -n', lines('abcdefg'), lines('cdefghi'), 'hi', false],
  ['was rotated', lines('abcdefg'), lines('xy'), 'xy', true],
  ['has its old lines in another order', lines('abc'), lines('acbd'), 'd', true],
])('only new lines are taken from a log that %s', async (_, before, after, added, hasGap) => {
  const log = logOf(['cat']);
  writeFileSync(path, before);
  await log.markStart();
  writeFileSync(path, after);
  expect(await log.newLines()).toEqual({ lines: [...added], hasGap });
});

test('a command that follows the log is refused', async () => {
  await expect(logOf(['tail', '-f'], 200).markStart()).rejects.toThrow(
    'tail: timed out after 0.2 s: it must print the log and exit, without -f or --follow',
  );
});

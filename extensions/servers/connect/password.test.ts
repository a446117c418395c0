import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { readPassword } from './password.ts';

const folder = mkdtempSync(join(tmpdir(), 'wavetank-password-'));
afterAll(() => rmSync(folder, { recursive: true }));

test('a password is the line of its file, as any editor saves it', () => {
  const file = join(folder, 'password');
  for (const [text, encoding] of [
    ['gehe\u00a0im\n', 'utf8'],
    ['\ufeffgehe\u00a0im\r\n', 'utf8'],
    ['\ufeffgehe\u00a0im\r\n', 'utf16le'],
  ] as const) {
    writeFileSync(file, text, encoding);
    expect(readPassword(file, { WAVETANK_PASSWORD: 'another' })).toBe('gehe\u00a0im');
  }
  expect(() => readPassword(folder)).toThrow(`--password-file: ${folder} is a folder`);
});

import { expect, test } from 'vitest';
import { LastWords } from './log-tail.ts';

function wordsOf(...lines: readonly string[]): string {
  const words = new LastWords();
  for (const line of lines) words.hear(line);
  return words.lines.join(' / ');
}

const AFTERWARDS = [...'abcdefgh'].map((letter) => `frame ${letter}`);

test('a quiet end is told by the last five lines', () => {
  expect(wordsOf(...AFTERWARDS, '')).toBe('frame d / frame e / frame f / frame g / frame h');
});

test('lines that differ in numbers only are told once', () => {
  expect(wordsOf('10:00 disk full', '10:01 disk full', '10:02 aborting')).toBe(
    '10:00 disk full / 10:02 aborting',
  );
});

test.each([
  'panic: runtime error: index out of range [3] with length 3',
  'fatal error: concurrent map writes',
  '[2026/01/01 00:00:00.000 +00:00] [FATAL] [lib.rs:509] ["assertion failed"]',
  '260101  0:00:00 [ERROR] mysqld got signal 11 ;',
  "server: list.c:7: push: Assertion `head' failed.",
])('a crash is told by how it begins: %s', (line) => {
  expect(wordsOf('all is well', line, '', ...AFTERWARDS)).toBe(`${line} / frame a`);
});

test('the stack of a crash is left out', () => {
  const log = ['panic: log lost', '[signal SIGSEGV]', 'goroutine 65 [running]:', 'main.main()'];
  expect(wordsOf(...log)).toBe('panic: log lost / [signal SIGSEGV]');
});

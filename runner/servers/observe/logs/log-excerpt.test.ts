import { expect, test } from 'vitest';
import { LogExcerpt } from './log-excerpt.ts';

function excerptOf(...lines: readonly string[]): string {
  const excerpt = new LogExcerpt();
  for (const line of lines) excerpt.add(line);
  return excerpt.summary.join(' / ');
}

const AFTERWARDS = [...'abcdefgh'].map((letter) => `frame ${letter}`);

test('without a crash report, the excerpt is the last five lines', () => {
  expect(excerptOf(...AFTERWARDS, '')).toBe('frame d / frame e / frame f / frame g / frame h');
});

test('lines that differ only in numbers appear once', () => {
  expect(excerptOf('10:00 disk full', '10:01 disk full', '10:02 aborting')).toBe(
    '10:00 disk full / 10:02 aborting',
  );
});

test.each([
  'panic: runtime error: index out of range [3] with length 3',
  'fatal error: concurrent map writes',

  '260101  0:00:00 [ERROR] mysqld got signal 11 ;',
  "server: list.c:7: push: Assertion `head' failed.",
])('the excerpt of a crash is its start: %s', (line) => {
  expect(excerptOf('all is well', line, '', ...AFTERWARDS)).toBe(line);
});

test('the stack trace of a crash is left out', () => {
  const log = ['panic: log lost', '[signal SIGSEGV]', 'goroutine 65 [running]:', 'main.main()'];
  expect(excerptOf(...log)).toBe('panic: log lost');
});

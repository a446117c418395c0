import { expect, test } from 'vitest';
import { fitLines } from './fit-lines.ts';
import { framed } from './framed.ts';
import { wrapCommand } from './wrap.ts';

const linesOf = (text: string, platform: NodeJS.Platform = 'linux'): string[] =>
  fitLines(text, { columns: 30 }, platform).split('\n');

test('a file or a pipe gets its lines unchanged', () => {
  const line = 'word '.repeat(50);
  expect(fitLines(line, {})).toBe(line);
});

test('prose breaks between words, and a column continues below itself', () => {
  expect(
    linesOf('trend: there is no clear difference\n  end  the client received an error'),
  ).toEqual([
    'trend: there is no clear',
    '  difference',
    '  end  the client received an',
    '       error',
  ]);
});

test('colours take no columns', () => {
  const line = `\u001b[1m${'a'.repeat(20)}\u001b[22m ${'b'.repeat(9)}`;
  expect(linesOf(line)).toEqual([line]);
});

test('a command gets its own lines, which a shell joins again', () => {
  expect(linesOf("Run it: npx wavetank run --seed=1 '--out=a b c d e f' --no-config")).toEqual([
    'Run it:',
    '  npx wavetank run --seed=1 \\',
    "    '--out=a b c d e f' \\",
    '    --no-config',
  ]);
});

test('on Windows, a command is never continued on another line', () => {
  const command = 'npx wavetank run --nemesis=loss,delay,random_kill "--out=a b" --no-config';
  for (const text of [command, wrapCommand(command, 28)])
    expect(linesOf(text, 'win32').map((line) => line.trim())).toEqual([command]);
});

test('an entry for the configuration stays one line', () => {
  const line = '  - "session panic: untyped cancellation"';
  expect(linesOf(line)).toEqual([line]);
});

test('a table that is too wide wraps its widest cells between words', () => {
  const cause = 'the failure needs this fault, and passes without it';
  const lines = framed(['fault', 'effect'], [['kill tikv-0', cause]], { columns: 40 }).split('\n');
  expect(Math.max(...lines.map(({ length }) => length))).toBe(40);
  expect(lines.join(' ').split(/[│ ]+/)).toEqual(expect.arrayContaining(cause.split(' ')));
});

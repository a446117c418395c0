import { expect, test } from 'vitest';
import { formatCommand, formatFlags, quoted, SHELL_WORD, unquoted } from './format-command.ts';

test('a command has its arguments, then its flags in order, each quoted for a shell', () => {
  const flags = { plan: "Ann's plan.yaml", seed: 7, quiet: false, 'no-config': true };
  expect(formatCommand('run', ['my case.ts'], flags)).toBe(
    `npx wavetank run "my case.ts" "--plan=Ann's plan.yaml" --seed=7 --no-config`,
  );
});

test.each([
  ['store\\bank\\1', '"store\\bank\\1"'],
  ['C:\\R&D (old)\\runs\\', '"C:\\R&D (old)\\runs\\\\"'],
  ['--out=\\\\server\\runs', '"--out=\\\\server\\runs"'],
  ["$HOME's", "'$HOME'\\''s'"],
  ['a "b"', `'a "b"'`],
  ['`date`!', "'`date`!'"],
  ['a\\\\b', "'a\\\\b'"],
])('%s is quoted as %s, and read back', (word, expected) => {
  expect(quoted(word)).toBe(expected);
  expect(`run ${expected} 1`.match(SHELL_WORD)?.map(unquoted)).toEqual(['run', word, '1']);
});

test('sizes and durations are not rounded', () => {
  expect(formatFlags({ from: { bytes: 1_153_434 }, 'up-to': { bytes: 2 ** 23 } })).toBe(
    '--from=1153434 --up-to=8MB',
  );
  expect(formatFlags({ 'run-time': { us: 90_000_001 } })).toBe('--run-time=1m30s1us');
});

test('a placeholder is not quoted', () => {
  const target = { placeholder: 'mysql://…' };
  expect(formatCommand('quota', [{ placeholder: '<file>' }], { target })).toBe(
    'npx wavetank quota <file> --target=mysql://…',
  );
});

test('the compiler refuses the flag of another command, and a value of another kind', () => {
  // @ts-expect-error Only `quota` has this flag.
  expect(formatCommand('run', [], { 'up-to': '1MB' })).toBe('npx wavetank run --up-to=1MB');
  // @ts-expect-error A bare number has no unit.
  expect(formatFlags({ for: 5 })).toBe('--for=5');
});

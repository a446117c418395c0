import fc from 'fast-check';
import { expect, test } from 'vitest';
import { commandEscaper } from './workflow-commands.ts';

test('no line is a workflow command, however its text is split into chunks', () => {
  const pieces = fc.constantFrom(':', '::', '#', '[', '##[', ' ', '\t', '\n', '\r', 'error');
  const chunks = fc.array(fc.array(pieces).map((parts) => parts.join('')));
  const property = fc.property(chunks, (given) => {
    const printed = given.map(commandEscaper()).join('');
    expect(printed).not.toMatch(/^\s*::|##\[/m);
    expect(printed.replaceAll(' ', '')).toBe(given.join('').replaceAll(' ', ''));
  });
  fc.assert(property, { seed: 1, numRuns: 500 });
});

test('other text is unchanged, and JSON keeps its values', () => {
  const plain = 'listening on [::1]:4000\nstd::vector #[derive]\n';
  expect(commandEscaper()(plain)).toBe(plain);
  const result = { cause: '::error::a ##[error]b' };
  const printed = commandEscaper()(`${JSON.stringify(result)}\n`);
  expect(printed).not.toContain('##[');
  expect(JSON.parse(printed)).toEqual(result);
});

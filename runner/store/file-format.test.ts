import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { temporaryFolder } from '../../testing/commands/temporary-folder.ts';
import { FileFormat } from './file-format.ts';

const FORMAT = new FileFormat<{ readonly names: readonly string[] }>({
  2: ({ name }: { name: string }) => ({ list: name.split(',') }),
  3: ({ list }: { list: string[] }) => ({ names: list }),
});

function read(text: string): object {
  const path = join(temporaryFolder(), 'names.json');
  writeFileSync(path, text);
  return FORMAT.read(path);
}

test.each([
  '{"name": "a,b"}',
  '{"format": 2, "list": ["a", "b"]}',
  JSON.stringify(FORMAT.stamp({ names: ['a', 'b'] })),
])('%s passes through the migrations after its format', (text) => {
  expect(read(text)).toEqual({ names: ['a', 'b'] });
});

test.each([
  ['{"format": 4}', 'has format 4, and this release reads formats up to 3: upgrade Wavetank'],
  ['{"format": "2"}', 'is damaged: its format is not a number'],
  ['{"name": "a', 'is damaged: it is not valid JSON'],
  ['null', 'is damaged: it is not a JSON object'],
  ['{}', 'is damaged: a required field is missing'],
])('%s is refused, with the name of its file', (text, message) => {
  expect(() => read(text)).toThrow(`names.json ${message}`);
});

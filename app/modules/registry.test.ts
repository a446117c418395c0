import { mkdirSync, mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { inProcess } from '../../testing/application.ts';

const root = realpathSync(mkdtempSync(join(tmpdir(), 'wavetank-modules-')));
afterAll(() => rmSync(root, { recursive: true }));

/** Writes a project, and returns the path of its first file. */
function project(name: string, files: Readonly<Record<string, string>>): string {
  const paths = Object.entries(files).map(([file, text]) => {
    const path = join(root, name, file);
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, text);
    return path;
  });
  return paths[0] ?? '';
}

async function resultOf(file: string, reload: string[] = []): Promise<unknown> {
  const { value } = await inProcess((host) => host.import<{ result: unknown }>(file), { reload });
  return value.result;
}

test('ES modules keep live bindings, cycles, top-level await and import.meta', async () => {
  const main = project('esm', {
    'main.mjs': `
      import { count, add } from './counter.mjs';
      import legacy, { named } from './legacy.cjs';
      import data from './data.json' with { type: 'json' };
      export const step = 2;
      await new Promise((resolve) => setTimeout(resolve, 5000));
      add();
      const again = await import('./counter.mjs');
      export const result = [count, again.count, legacy.named, named, data, import.meta.filename];`,
    'counter.mjs': `
      import { step } from './main.mjs';
      export let count = 0;
      export function add() { count += step; }`,
    'legacy.cjs': "exports.named = require('./data.json').a + require('node:path').sep;",
    'data.json': '\ufeff{ "a": 1 }',
  });
  const expected = [2, 2, '1/', '1/', { a: 1 }, main];
  expect([await resultOf(main), await resultOf(main)]).toEqual([expected, expected]);
});

test('TypeScript follows tsconfig.json, and a stack shows the lines of the source', async () => {
  const main = project('typescript', {
    'src/main.ts': `
      import { Colour } from '@/colour';
      import { type Unused, mark, marks } from './mark.js';

      class Shirt {
        @mark size: number = 3;
        constructor(readonly colour: Colour) {}
      }
      const [, frame] = String(new Error().stack).split('\\n');
      export const result = [new Shirt(Colour.Red), marks, /main\\.ts:\\d+/.exec(frame)?.[0]];`,
    'src/colour/index.ts': 'export enum Colour { Red = 7 }',
    'src/mark.ts': `
      export interface Unused {}
      export const marks: string[] = [];
      export const mark = (_: object, name: string) => void marks.push(name);`,
    'tsconfig.json': `{ // with a comment
      "compilerOptions": { "module": "commonjs", "experimentalDecorators": true, "paths": { "@/*": ["./src/*"] } } }`,
  });
  expect(await resultOf(main)).toEqual([{ size: 3, colour: 7 }, ['size'], 'main.ts:9']);
});

test('a syntax error names its file and line', async () => {
  const main = project('broken', { 'main.ts': '\nexport const = 1;' });
  await expect(resultOf(main)).rejects.toThrow(/setup failed: .*main\.ts:2: /);
});

test("a package is loaded once unless it is in reload; uuid's pool is reset", async () => {
  const main = project('packages', {
    'main.cjs': "exports.result = [require('counter').next(), require('orm').id()];",
    'node_modules/counter/index.js': 'let n = 0; exports.next = () => ++n;',
    'node_modules/orm/index.js': "exports.id = () => require('uuid').bytes().join();",
    'node_modules/uuid/index.js': `
      const pool = new Uint8Array(256);
      let used = pool.length;
      exports.bytes = () => {
        if (used > pool.length - 16) (require('crypto').randomFillSync(pool), (used = 0));
        return pool.slice(used, (used += 16));
      };`,
  });
  const [, id] = (await resultOf(main)) as unknown[];
  expect(await resultOf(main)).toEqual([2, id]);
  expect(await resultOf(main, ['counter'])).toEqual([1, id]);
});

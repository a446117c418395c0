import { expect, test } from 'vitest';
import { temporaryProjects } from '../../../testing/commands/projects.ts';
import { inProcess } from '../testing/application.ts';

const project = temporaryProjects();

async function resultOf(file: string): Promise<unknown> {
  const { value } = await inProcess(async (host) => {
    return JSON.stringify((await host.import<{ result: unknown }>(file)).result);
  });
  return JSON.parse(value);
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
      const again = await import('./legacy.cjs');
      export const result = [count, again.named, legacy.named, named, data, import.meta.filename];`,
    'counter.mjs': `
      import { step } from './main.mjs';
      export let count = 0;
      export function add() { count += step; }`,
    'legacy.cjs': "exports.named = require('./data.json').a + require('node:path').sep;",
    'data.json': '\ufeff{ "a": 1 }',
  });
  const expected = [2, '1/', '1/', '1/', { a: 1 }, main];
  expect(await resultOf(main)).toEqual(expected);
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

test('a TypeScript module may omit extensions and attributes, and use __dirname', async () => {
  const main = project('bundler', {
    'main.ts': `
      import data from './data.json';
      import { twice } from './twice';
      export const result = [twice(data.a as number), __dirname, require('node:path').sep];`,
    'twice.ts': 'export const twice = (n: number): number => 2 * n;',
    'data.json': '{ "a": 4 }',
  });
  expect(await resultOf(main)).toEqual([8, main.replace('/main.ts', ''), '/']);
});

test("CommonJS gets Node's own loader", async () => {
  const main = project('commonjs', {
    'main.cjs': `
      const first = require('./fresh.cjs');
      delete require.cache[require.resolve('./fresh.cjs')];
      const result = [first === require('./fresh.cjs'), module.paths.length > 0];
      module.exports = { result, get trap() { throw new Error('called'); } };`,
    'fresh.cjs': '',
  });
  expect(await resultOf(main)).toEqual([false, true]);
});

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { runInNewContext } from 'node:vm';
import { afterAll, expect, test } from 'vitest';
import { bundleForBrowser } from './browser-script.ts';

const folder = mkdtempSync(join(tmpdir(), 'wavetank-bundle-'));
afterAll(() => rmSync(folder, { recursive: true }));

/** Writes the files and bundles the first of them. */
function bundle(files: Readonly<Record<string, string>>): Promise<string> {
  for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text);
  return bundleForBrowser(join(folder, Object.keys(files)[0] ?? ''));
}

test('a module and its imports become one script that runs without Node', async () => {
  const script = await bundle({
    'good.ts': "import { two } from './two.ts';\nexport const three: number = two + 1;\n",
    'two.ts': 'export const two = 2;\n',
  });
  expect(runInNewContext(`${script}\nwavetank.three`)).toBe(3);
});

test.each(['node:fs', 'fs', 'node:timers/promises'])(
  'an import of %s is rejected',
  async (name) => {
    const bundled = bundle({
      'bad.ts': `import * as it from '${name}';\nexport const kept = it;\n`,
    });
    await expect(bundled).rejects.toThrow(`imports the Node built-in ${name}`);
  },
);

test('an indirect import is rejected, with the name of the importing file', async () => {
  const bundled = bundle({
    'entry.ts': "export * from './deep.ts';\n",
    'deep.ts': "import { join } from 'node:path';\nexport const path = join('a', 'b');\n",
  });
  await expect(bundled).rejects.toThrow(/deep\.ts imports the Node built-in node:path/);
});

test('a type-only import of a Node built-in is allowed', async () => {
  const script = await bundle({
    'types.ts':
      "import type { Stats } from 'node:fs';\nexport const size = (stats: Stats) => stats.size;\n",
  });
  expect(runInNewContext(`${script}\nwavetank.size({ size: 7 })`)).toBe(7);
});

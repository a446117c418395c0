import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterEach, expect, test } from 'vitest';
import { EXTENSIONS } from '../../extensions.ts';
import type { Cruise } from './cruise-imports.ts';
import { cruiseImports, OWN_PACKAGE } from './cruise-imports.ts';
import { MUTUAL_FOLDERS } from './import-rules.ts';
import { REPOSITORY, repositoryFiles } from './repository.ts';
import { isCode } from './rule.ts';

test('every import of the repository goes in an allowed direction', async () => {
  const code = repositoryFiles().filter((path) => isCode(path) && !path.startsWith(OWN_PACKAGE));
  const roots = new Set(code.map((path) => path.split('/')[0] ?? path));
  const { modules, violations, largestCycle, mutualFolders } = await cruiseImports(
    REPOSITORY,
    [...roots].sort(byName),
  );
  expect(modules).toBeGreaterThanOrEqual(code.length);
  expect.soft(violations).toEqual([]);
  // Files that import each other's types have to be read together.
  expect.soft(largestCycle.length, largestCycle.join('\n')).toBeLessThanOrEqual(10);
  expect(mutualFolders).toEqual(Object.keys(MUTUAL_FOLDERS));
  expect(mutualFolders.length).toBeLessThanOrEqual(5);
});

test('the table names every folder of extensions/', () => {
  const folders = repositoryFiles().flatMap(
    (path) => /^extensions\/([^/]+)\//.exec(path)?.[1] ?? [],
  );
  expect(new Set(folders)).toEqual(new Set(Object.keys(EXTENSIONS)));
});

test('no extension uses itself, directly or through others', () => {
  for (const [name, { uses }] of Object.entries(EXTENSIONS)) {
    const reached = new Set(uses);
    // Iteration over a set also visits the entries that are added meanwhile.
    for (const used of reached) for (const next of EXTENSIONS[used]?.uses ?? []) reached.add(next);
    expect([...reached]).not.toContain(name);
  }
});

const planted: string[] = [];
afterEach(() => {
  for (const folder of planted.splice(0)) rmSync(folder, { recursive: true });
});

/** Cruises a small repository of these files. */
async function cruised(files: Readonly<Record<string, string>>): Promise<Cruise> {
  const folder = mkdtempSync(join(tmpdir(), 'wavetank-imports-'));
  planted.push(folder);
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, path)), { recursive: true });
    writeFileSync(join(folder, path), text);
  }
  const roots = new Set(Object.keys(files).map((path) => path.split('/')[0] ?? path));
  return cruiseImports(folder, [...roots]);
}

async function violations(files: Readonly<Record<string, string>>): Promise<readonly string[]> {
  return (await cruised(files)).violations;
}

const VALUE = 'export const a = 1;\nexport type A = number;\n';
const use = (path: string): string => `import { a } from '${path}';\nexport const b = a;\n`;
const know = (path: string): string => `import type { A } from '${path}';\nexport type B = A;\n`;
const inline = (path: string): string => `import { type A } from '${path}';\nexport type B = A;\n`;

test.each([
  ['a store that uses a TiDB node', 'cluster/tikv/a.ts', 'cluster/tidb/b.ts', 'tikv-imports'],
  ['a check that uses a store', 'cluster/checks/a.ts', 'cluster/tikv/b.ts', 'checks-import-no'],
  ['a TiDB node that uses a store', 'cluster/tidb/a.ts', 'cluster/tikv/b.ts', 'tidb-knows-types'],
  [
    'a simulator that uses shared definitions',
    'cluster/sim/a.ts',
    'cluster/shared/key.ts',
    'sim-imports',
  ],
  [
    'MVCC that uses the simulator',
    'cluster/mvcc/a.ts',
    'cluster/sim/b.ts',
    'mvcc-knows-types-only',
  ],
  ['a command that uses a migration', 'commands/a.ts', 'runner/store/upgrade/b.ts', 'only-readers'],
  ['a module that uses the assembly', 'cluster/pd/a.ts', 'cluster/cluster.ts', 'pd-imports'],
  [
    'shared code that uses a module',
    'cluster/shared/key.ts',
    'cluster/mvcc/a.ts',
    'shared-knows-types',
  ],
  ['a protocol that uses a server', 'cluster/wire/a.ts', 'cluster/tidb/b.ts', 'wire-imports'],
  [
    'a checker that uses the cluster',
    'checker/a.ts',
    'cluster/shared/errors.ts',
    'checker-imports',
  ],
  ['a case that sees the cluster', 'cases/a.ts', 'cluster/cluster.ts', 'cases-imports'],
  ['a report that uses the runner', 'reports/a.ts', 'runner/b.ts', 'reports-imports'],
  [
    'a setting that loads the simulation',
    'runner/settings/a.ts',
    'runner/simulation/b.ts',
    'a-layer',
  ],
  [
    'a fault that uses a run',
    'extensions/servers/fault/a.ts',
    'extensions/servers/run/b.ts',
    'a-layer',
  ],
  ['a run that uses an extension', 'runner/run/a.ts', 'extensions/b/b.ts', 'the-core-imports-no'],
  ['a tool that uses an extension', 'tools/a.ts', 'extensions/b/b.ts', 'the-core-imports-no'],
  ['a test that uses an extension', 'runner/a.test.ts', 'extensions/b/b.ts', 'the-core-imports-no'],
  ['a static import in the table', 'extensions.ts', 'extensions/b/b.ts', 'the-table-loads'],
  ['a run that uses a worker', 'runner/run/a.ts', 'runner/worker/b.ts', 'a-layer-imports'],
  ['a runner that uses a command', 'runner/run/a.ts', 'commands/soak/b.ts', 'a-layer-imports'],
  ['a data model that uses a page', 'reports/model/a.ts', 'reports/html/b.ts', 'a-layer-imports'],
  ['a runner that reaches into TiDB', 'runner/a.ts', 'cluster/tidb/b.ts', 'tidb-is-imported'],
  ['a runner that uses the command line', 'runner/a.ts', 'cli.ts', 'nothing-imports-the-command'],
  ['a runner that uses test tools', 'runner/a.ts', 'testing/b.ts', 'only-tests-import-testing'],
])('%s is found', async (_, from, to, rule) => {
  const path = `./${'../'.repeat(from.split('/').length - 1)}${to}`;
  const found = await violations({ [from]: use(path), [to]: VALUE });
  expect(found).toEqual([expect.stringMatching(new RegExp(`^${rule}.*${from} → ${to}$`))]);
});

test('types may be imported where values may not, in either syntax', async () => {
  expect(
    await violations({
      'cluster/tidb/a.ts': know('../tikv/b.ts'),
      'cluster/tidb/c.ts': inline('../pd/b.ts'),
      'cluster/tikv/b.ts': VALUE,
      'cluster/pd/b.ts': VALUE,
    }),
  ).toEqual([]);
});

test('the core may not import even the types of an extension', async () => {
  const found = await violations({
    'runner/a.ts': know('../extensions/b/b.ts'),
    'extensions/b/b.ts': VALUE,
  });
  expect(found).toEqual([expect.stringMatching(/^the-core-imports-no-extension/)]);
});

test('an extension that imports one that it does not declare is found', async () => {
  const importers = Object.keys(EXTENSIONS).map((name) => [
    `extensions/${name}/a.ts`,
    use('../b/b.ts'),
  ]);
  const found = await violations({ ...Object.fromEntries(importers), 'extensions/b/b.ts': VALUE });
  expect(found).toEqual(importers.map(() => expect.stringMatching(/^an-extension-imports-only/)));
});

test('mutual imports of sibling folders are found at any depth, except of types', async () => {
  const files = (back: string) => ({
    'checker/x/deep/a.ts': use('../../y/b.ts'),
    'checker/x/b.ts': VALUE,
    'checker/y/a.ts': back,
    'checker/y/b.ts': VALUE,
  });
  expect((await cruised(files(use('../x/b.ts')))).mutualFolders).toEqual(['checker/x ↔ checker/y']);
  expect((await cruised(files(know('../x/b.ts')))).mutualFolders).toEqual([]);
});

test('a test may import from anywhere in the core', async () => {
  const files = { 'cluster/sim/a.test.ts': use('../../runner/b.ts'), 'runner/b.ts': VALUE };
  expect(await violations(files)).toEqual([]);
});

test('a Node built-in in deterministic code is found, with and without its prefix', async () => {
  const found = await violations({
    'checker/a.ts': "import { readFileSync } from 'node:fs';\nexport const b = readFileSync;\n",
    'nemesis/a.ts': "import { join } from 'path';\nexport const b = join;\n",
    'runner/a.ts': "import { join } from 'node:path';\nexport const b = join;\n",
  });
  expect(
    found.filter((line) => line.startsWith('deterministic-code-imports-no-node')),
  ).toHaveLength(2);
});

test('a cycle is found, unless it is one of types only', async () => {
  const types = { 'runner/a.ts': know('./b.ts'), 'runner/b.ts': inline('./a.ts') };
  expect(await violations(types)).toEqual([]);
  const found = await violations({ 'runner/a.ts': use('./b.ts'), 'runner/b.ts': use('./a.ts') });
  expect(found.length).toBeGreaterThan(0);
  expect(found[0]).toMatch(/^no-cycle: runner\/a\.ts → runner\/b\.ts → runner\/a\.ts$/);
});

test('an import that does not resolve is found', async () => {
  const found = await violations({ 'runner/a.ts': use('./none.ts') });
  expect(found).toEqual([expect.stringContaining('every-import-resolves')]);
});

function byName(a: string, b: string): number {
  return a < b ? -1 : 1;
}

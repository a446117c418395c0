import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { repositoryText } from '../../../testing/conventions/repository.ts';
import { APPS, supportedLibraries } from './supported.ts';

const MANUAL = repositoryText('docs/3-reference/drivers.md');
const LOCK = readFileSync(join(APPS, 'package-lock.json'), 'utf8');

test("the manual's table has one row for each library that is tested", () => {
  const [table = ''] = /^\| library \|.*?\n\n/ms.exec(MANUAL) ?? [];
  const rows = table.trim().split('\n').slice(2);
  // A library's file is named after its first package, or that package's scope.
  const names = rows.map((row) => /`@?([\w-]+)/.exec(row)?.[1]);
  expect(names.sort()).toEqual([...supportedLibraries().keys()].sort());
});

test('the manual names every tested package with the version that is installed', () => {
  const { packages } = JSON.parse(LOCK);
  const { dependencies } = JSON.parse(readFileSync(join(APPS, 'package.json'), 'utf8'));
  const installed = Object.keys(dependencies)
    .filter((name) => !name.startsWith('@types/'))
    .map((name) => `${name}@${packages[`node_modules/${name}`].version}`);
  const named = [...MANUAL.matchAll(/`(@?[\w/-]+@[\d.]+)`/g)].map(([, name]) => name);
  expect(named.sort()).toEqual(installed.sort());
});

test('the lock file of the libraries records no registry URL', () => {
  expect(LOCK).not.toContain('"resolved"');
});

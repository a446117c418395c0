/**
 * `npm run build`, which npm also runs on installation: builds the HTML templates, the bundle of
 * the program and the library, and the library's type declarations.
 *
 * With the argument `start` it builds for `npm start`, which installs only some of the packages.
 * That build has no type declarations, and a part that needs a missing package says how to get it.
 */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { packageRoot } from '../../package-root.ts';
import { buildPages } from './build-page.ts';
import { bundle, bundleStandalone } from './bundle.ts';
import { extensionBuilds } from './extension-builds.ts';
import { missingPackages, withoutPackages } from './missing-packages.ts';

const ROOT = packageRoot();
const DIST = join(ROOT, 'dist');

// esbuild is a Go program, which by default spends a fifth of this build collecting garbage.
Object.assign(process.env, { GOGC: '400' });

const [, , purpose] = process.argv;
const missing = purpose === 'start' ? missingPackages() : [];
const plugins = missing.length > 0 ? [withoutPackages(missing)] : [];
const added = await extensionBuilds();
const folder = join(DIST, 'bundle');
const entries = { cli: 'cli.ts', library: 'library/index.ts', ...added.entries };
const otherPackages = added.standalonePackages.filter((name) => !missing.includes(name));
await Promise.all([buildPages(), bundle(entries, folder, otherPackages, plugins)]);
await bundleStandalone(added.standalone, folder, plugins);
for (const [name, text] of Object.entries(added.texts)) writeFileSync(join(folder, name), text);
if (missing.length === 0) {
  // This module loads the TypeScript compiler, which may be missing.
  const { writeTypes } = await import('./write-types.ts');
  writeTypes(ROOT, join(DIST, 'types'), added);
}
// A TypeScript loader would distort the benchmarks.
if (purpose === 'bench') {
  const scenarios = Object.entries(added.benchmarks).map(([name, file]) => [
    `scenario-${name}`,
    file,
  ]);
  await bundle(
    { index: 'tools/bench/index.ts', ...Object.fromEntries(scenarios) },
    join(DIST, 'bench'),
  );
}

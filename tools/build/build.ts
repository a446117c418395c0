/**
 * `npm run build`, which npm also runs on installation: builds the HTML templates, the bundle of
 * the program and the library, and the library's type declarations.
 */
import { existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { packageRoot } from '../../package-root.ts';

const ROOT = packageRoot();
const DIST = join(ROOT, 'dist');

const { npm_command, npm_config_ignore_scripts, npm_lifecycle_event } = process.env;
// On first use in a checkout, npx links it into its cache and runs `prepare` again.
const isLinked = npm_command === 'exec' && existsSync(join(DIST, 'bundle', 'cli.js'));
// npm 10 runs `prepare` even for `npm pack --ignore-scripts`.
const isIgnored = npm_command === 'pack' && npm_config_ignore_scripts === 'true';

if (npm_lifecycle_event !== 'prepare' || !(isLinked || isIgnored)) {
  const { buildPages } = await import('./build-page.ts');
  const { bundle, bundleStandalone } = await import('./bundle.ts');
  const { extensionBuilds } = await import('./extension-builds.ts');
  const { writeTypes } = await import('./write-types.ts');
  const added = await extensionBuilds();
  const folder = join(DIST, 'bundle');
  const entries = { cli: 'cli.ts', library: 'library/index.ts', ...added.entries };
  await Promise.all([buildPages(), bundle(entries, folder, added.standalonePackages)]);
  await bundleStandalone(added.standalone, folder);
  for (const [name, text] of Object.entries(added.texts)) writeFileSync(join(folder, name), text);
  writeTypes(ROOT, join(DIST, 'types'), added);
  // A TypeScript loader would distort the benchmarks.
  if (process.argv[2] === 'bench') {
    const scenarios = Object.entries(added.benchmarks).map(([name, file]) => [
      `scenario-${name}`,
      file,
    ]);
    await bundle(
      { index: 'tools/bench/index.ts', ...Object.fromEntries(scenarios) },
      join(DIST, 'bench'),
    );
  }
}

/**
 * `npm run build`, which npm also runs on installation: builds the HTML templates, the bundle of
 * the program and the library, and the library's type declarations.
 */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { packageRoot } from '../../reports/template.ts';

const ROOT = packageRoot();
const DIST = join(ROOT, 'dist');

// On first use in a checkout, npx links it into its cache and runs `prepare` again.
const { npm_command: command } = process.env;
const isLinked = command === 'exec' && existsSync(join(DIST, 'bundle', 'cli.js'));

if (!isLinked) {
  const { buildPages } = await import('./build-page.ts');
  const { bundle } = await import('./bundle.ts');
  const { bundleApplicationFiles } = await import('./application-files.ts');
  const { writeTypes } = await import('./write-types.ts');
  const entries = {
    cli: 'cli.ts',
    library: 'library/index.ts',
    'app-core': 'app/core.ts',
  };
  await Promise.all([buildPages(), bundle(entries, join(DIST, 'bundle'))]);
  await bundleApplicationFiles(join(DIST, 'bundle'));
  writeTypes(ROOT, join(DIST, 'types'));
  // A TypeScript loader would distort the benchmarks.
  if (process.argv[2] === 'bench')
    await bundle({ index: 'tools/bench/index.ts' }, join(DIST, 'bench'));
}

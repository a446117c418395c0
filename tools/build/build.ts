/**
 * `npm run build`, which npm also runs when it installs the package: the pages of reports, the
 * program and the library as few files, and the types of the library.
 */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { packageRoot } from '../../reports/template.ts';

const ROOT = packageRoot();
const DIST = join(ROOT, 'dist');

// Before the first use in a checkout, npx links it into its own cache, and has it prepared again.
const { npm_command: command } = process.env;
const isLinked = command === 'exec' && existsSync(join(DIST, 'bundle', 'cli.js'));

if (!isLinked) {
  const { buildPages } = await import('./build-page.ts');
  const { bundle } = await import('./bundle.ts');
  const { writeTypes } = await import('./write-types.ts');
  const entries = { cli: 'cli.ts', library: 'library/index.ts' };
  await Promise.all([buildPages(), bundle(entries, join(DIST, 'bundle'))]);
  writeTypes(ROOT, join(DIST, 'types'));
  // A loader of TypeScript would slow the benchmarks down.
  if (process.argv[2] === 'bench')
    await bundle({ index: 'tools/bench/index.ts' }, join(DIST, 'bench'));
}

/** The files of `wavetank/app` that are not part of the main bundle. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { build } from 'esbuild';
import { packageRoot } from '../../package-root.ts';

/** Loaded by child processes and threads. CommonJS, because `--require` runs before all else. */
const STANDALONE = {
  'app-child': 'extensions/applications/child/main.ts',
  'app-supervisor': 'extensions/applications/link/supervisor.ts',
  'app-hooks': 'extensions/applications/typescript/import-hooks.ts',
  'app-compiler': 'extensions/applications/typescript/compiler.ts',
  'proxy-thread': 'extensions/servers/fault/network/proxy-thread.ts',
};

const EXPORTS = 'DATABASE_URL, ExploreError, defineApp, explore';

/**
 * Jest evaluates modules in a realm of its own, with copies of `process` and of Node's modules.
 * Wavetank has to replace the originals, so the entry points load it from outside that sandbox.
 */
const inNodeRealm = (file: string): string => `vm
  .runInThisContext('process')
  .getBuiltinModule('node:module')
  .createRequire(${file})('./app-core.js')`;

const COMMONJS = `const vm = require('node:vm');
const core = ${inNodeRealm('__filename')};
core.useRealm(globalThis);
`;

const MODULE = `import vm from 'node:vm';
const isSandboxed = vm.runInThisContext('globalThis') !== globalThis;
const core = isSandboxed ? ${inNodeRealm('import.meta.url')} : await import('./app-core.js');
core.useRealm(globalThis);
`;

const ENTRY_POINTS = {
  'app.js': `${MODULE}export const { ${EXPORTS} } = core;\n`,
  'app.cjs': `${COMMONJS}const { ${EXPORTS} } = core;\nmodule.exports = { ${EXPORTS} };\n`,
  'app-setup.js': `${MODULE}core.interceptEarly();\n`,
  'app-setup.cjs': `${COMMONJS}core.interceptEarly();\n`,
};

export async function bundleApplicationFiles(folder: string): Promise<void> {
  for (const [name, text] of Object.entries(ENTRY_POINTS)) writeFileSync(join(folder, name), text);
  await build({
    entryPoints: STANDALONE,
    outdir: folder,
    outExtension: { '.js': '.cjs' },
    bundle: true,
    platform: 'node',
    format: 'cjs',
    target: 'node20',
    banner: {
      js: "'use strict';\nconst ownUrl = require('node:url').pathToFileURL(__filename).href;",
    },
    define: { 'import.meta.url': 'ownUrl' },
    logLevel: 'error',
    absWorkingDir: packageRoot(),
  });
}

/** The entry points of `wavetank/app`, and the programs that its child processes load. */
import type { ExtensionBuild } from '../../tools/build/extension-builds.ts';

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

export const BUILD: ExtensionBuild = {
  entries: { 'app-core': 'extensions/applications/core.ts' },
  standalone: {
    'app-child': 'extensions/applications/child/main.ts',
    'app-supervisor': 'extensions/applications/link/supervisor.ts',
    'app-hooks': 'extensions/applications/typescript/import-hooks.ts',
    'app-compiler': 'extensions/applications/typescript/compiler.ts',
  },
  standalonePackages: ['typescript'],
  texts: ENTRY_POINTS,
  types: ['extensions/applications/index.ts', 'extensions/applications/setup.ts'],
  publishedPaths: { 'extensions/applications/': 'app/' },
};

/**
 * The program is bundled into a few files, and each command is loaded when it is used. Node 22 and
 * later cache the compiled code in `dist/bundle/.cache`, or in `NODE_COMPILE_CACHE`.
 */
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { build, type Plugin } from 'esbuild';
import { packageRoot } from '../../package-root.ts';
import { dynamicImports } from './dynamic-imports.ts';
import { licenceNotices } from './licences.ts';

/** CommonJS packages load Node's built-in modules with `require`, which an ES module lacks. */
const REQUIRE =
  "const require = process.getBuiltinModule('module').createRequire(import.meta.url);";

/** Packages that are bundled into the HTML pages. */
const IN_PAGES = ['preact', 'uplot'];

/** Dynamic imports that start without the simulator. */
const LIGHT = /^runner.settings|(-command|-options|command-line|report-soak|check-run)\.ts$/;
/** Commands that use so many parts of a run that they would split its chunk. */
const NEARLY_A_RUN = /(quota|report|reproduce)-command\.ts$/;

/**
 * esbuild emits a chunk for each set of entry points that share modules, so a run would open eighty
 * files. The command line stays in one chunk if every dynamic import also imports it. The same
 * holds for the simulator and the dynamic imports that need it.
 */
const FEW_FILES: Plugin = {
  name: 'entry',
  setup({ onResolve, onLoad }) {
    onResolve({ filter: dynamicImports() }, ({ kind, path, resolveDir }) => {
      if (kind !== 'dynamic-import') return undefined;
      return { path: relative(packageRoot(), join(resolveDir, path)), namespace: 'entry' };
    });
    onLoad({ filter: /./, namespace: 'entry' }, ({ path }) => {
      const isLight = LIGHT.test(path) && !NEARLY_A_RUN.test(path);
      const contents = `import './commands/command-line.ts';
        ${isLight ? '' : "import './runner/run/run.ts';"}
        export * from ${JSON.stringify(`./${path}`)};`;
      return { contents, resolveDir: packageRoot() };
    });
  },
};

/**
 * Loads Node's built-in modules on first use. An `import` would load them at startup, including the
 * parts that Node itself loads lazily. The proxy is a prototype because esbuild copies own keys.
 */
const LAZY_BUILT_INS: Plugin = {
  name: 'lazy',
  setup({ onResolve, onLoad }) {
    onResolve({ filter: /^node:/ }, ({ path, importer }) =>
      /\.ts$|node_modules.(chalk|commander)\b/.test(importer)
        ? { path, namespace: 'lazy' }
        : undefined,
    );
    onLoad({ filter: /./, namespace: 'lazy' }, ({ path }) => ({
      contents: `let loaded;
        const get = (_, name) => (loaded ??= process.getBuiltinModule('${path}'))[name];
        module.exports = Object.create(new Proxy({}, { get }));`,
    }));
  },
};

/**
 * Bundles the program and the library into a few files: loading some six hundred modules takes Node
 * longer than a short run. Each command has its own chunk, so that help and usage errors appear at
 * once. Nothing is minified, so that stack traces stay readable. `LICENCES.txt` has the licences of
 * the bundled packages.
 *
 * @param entries entry points, by their names in `folder`
 * @param otherPackages those in other files of the folder, which also need their notices
 */
export async function bundle(
  entries: Record<string, string>,
  folder: string,
  otherPackages: readonly string[] = [],
  plugins: readonly Plugin[] = [],
): Promise<void> {
  rmSync(folder, { recursive: true, force: true });
  const { metafile } = await build({
    entryPoints: entries,
    outdir: folder,
    bundle: true,
    splitting: true,
    platform: 'node',
    format: 'esm',
    target: 'node20',
    banner: { js: REQUIRE },
    define: { __filename: 'import.meta.filename', __dirname: 'import.meta.dirname' },
    plugins: [FEW_FILES, LAZY_BUILT_INS, ...plugins],
    // Its Node build is CommonJS, which cannot be tree-shaken.
    alias: { yaml: './node_modules/yaml/browser/index.js' },
    logLevel: 'error',
    metafile: true,
    absWorkingDir: packageRoot(),
  });
  for (const output of Object.keys(metafile.outputs)) {
    const path = join(packageRoot(), output);
    writeFileSync(path, escapeNonAscii(restoreConstants(readFileSync(path, 'utf8'))));
  }
  const elsewhere = [...IN_PAGES, ...otherPackages].map((name) => `node_modules/${name}/`);
  const files = [...Object.keys(metafile.inputs), ...elsewhere];
  writeFileSync(join(folder, 'LICENCES.txt'), licenceNotices(packageRoot(), files));
}

/** Bundles each entry into one CommonJS file, because `--require` runs before all else. */
export async function bundleStandalone(
  entries: Record<string, string>,
  folder: string,
  plugins: Plugin[],
): Promise<void> {
  await build({
    entryPoints: entries,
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
    plugins,
    logLevel: 'error',
    absWorkingDir: packageRoot(),
  });
}

/** A single non-ASCII character makes Node store the whole source at two bytes a character. */
function escapeNonAscii(text: string): string {
  const hex = (letter: string): string => letter.charCodeAt(0).toString(16).padStart(4, '0');
  return text.replace(/[\u0080-\uffff]/g, (letter) => `\\u${hex(letter)}`);
}

/**
 * esbuild turns top-level `const` into `var`, which V8 cannot inline: reading a history then takes
 * a sixth longer. This restores `const` for the constants and classes of our own modules.
 */
function restoreConstants(text: string): string {
  return text
    .split(/^(?=\/\/ \S+\.[cm]?[jt]s$)/m)
    .map((part) =>
      /^\/\/ (?!node_modules)\S+\.ts$/m.test(part)
        ? part.replace(/^var (?=[A-Z][A-Z\d_]* = |[A-Z]\w* = class )/gm, 'const ')
        : part,
    )
    .join('');
}

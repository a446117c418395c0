import { readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { build, type Plugin } from 'esbuild';
import { packageRoot } from '../../reports/template.ts';

const PACKAGE = /^(.*node_modules\/(?:@[^/]+\/)?[^/]+)\//;
const LICENCE = /^(licen[cs]e|copying|notice)/i;

/**
 * The licences of all packages that files come from, as one text. Licences ask that they travel
 * along with each copy, and a bundle is one.
 *
 * @param files paths from `root`, with `/`
 */
function noticesOf(root: string, files: readonly string[]): string {
  const folders = files.map((file) => PACKAGE.exec(file)?.[1] ?? '').filter((path) => path !== '');
  return [...new Set(folders)]
    .sort()
    .map((folder) => notice(join(root, folder)))
    .join('\n');
}

function notice(folder: string): string {
  type Manifest = Readonly<{ name: string; version: string; license?: string }>;
  const manifest: Manifest = JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8'));
  const { name, version, license = 'see below' } = manifest;
  const texts = readdirSync(folder)
    .filter((file) => LICENCE.test(file))
    .map((file) => readFileSync(join(folder, file), 'utf8').trim());
  return `${'-'.repeat(80)}\n${name} ${version}, licence: ${license}\n\n${texts.join('\n\n')}\n`;
}

/** CommonJS packages ask for Node's own modules by `require`, which a module has not of itself. */
const REQUIRE =
  "const require = process.getBuiltinModule('module').createRequire(import.meta.url);";

/** Packages whose code is in the pages of reports. */
const IN_PAGES = ['node_modules/preact/', 'node_modules/uplot/'];

/**
 * The bundler makes a file for each set of entries that share modules: a run would open eighty.
 * The command line stays in one piece if all that is loaded later imports it, and so does the
 * simulator for the parts of the runner.
 */
const FEW_FILES: Plugin = {
  name: 'entry',
  setup({ onResolve, onLoad }) {
    onResolve({ filter: /\.ts$/ }, ({ kind, path, resolveDir }) => {
      if (kind !== 'dynamic-import') return undefined;
      return { path: relative(packageRoot(), join(resolveDir, path)), namespace: 'entry' };
    });
    onLoad({ filter: /./, namespace: 'entry' }, ({ path }) => {
      const isLight = /^runner.settings|(-command|command-line|report-soak|check-run)\.ts$/.test(
        path,
      );
      const contents = `import './commands/command-line.ts';
        ${isLight ? '' : "import './runner/run/run.ts';"}
        export * from ${JSON.stringify(`./${path}`)};`;
      return { contents, resolveDir: packageRoot() };
    });
  },
};

/**
 * Our modules load one of Node's when they first use it. An `import` loads it at once, with all
 * its parts that Node itself puts off. The proxy is a prototype, since the bundler copies the rest.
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
 * The program and the library as few files: Node opens and links some six hundred modules
 * for longer than a short run lasts, and a soak starts a worker for each seed. The modules of a
 * command stay in files of their own, so that help and mistakes are answered at once. Function
 * names and the program's text stay as they are, so that the trace of a crash can be read. The
 * licences of the bundled packages lie beside the files.
 *
 * @param entries the files that others start or import, by their names in `folder`
 */
export async function bundle(entries: Record<string, string>, folder: string): Promise<void> {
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
    plugins: [FEW_FILES, LAZY_BUILT_INS],
    // Its other build is CommonJS, of which nothing can be left out.
    alias: { yaml: './node_modules/yaml/browser/index.js' },
    logLevel: 'error',
    metafile: true,
    absWorkingDir: packageRoot(),
  });
  for (const output of Object.keys(metafile.outputs)) {
    const path = join(packageRoot(), output);
    writeFileSync(path, inAscii(withConstants(readFileSync(path, 'utf8'))));
  }
  const files = [...Object.keys(metafile.inputs), ...IN_PAGES];
  const unicode = join(packageRoot(), 'cluster/shared/collations/unicode-licence.txt');
  const notices = noticesOf(packageRoot(), files) + readFileSync(unicode, 'utf8');
  writeFileSync(join(folder, 'LICENCES.txt'), notices);
}

/** One `µ` in a comment or a pattern has Node decode the whole file, into two bytes a letter. */
function inAscii(text: string): string {
  const hex = (letter: string): string => letter.charCodeAt(0).toString(16).padStart(4, '0');
  return text.replace(/[\u0080-\uffff]/g, (letter) => `\\u${hex(letter)}`);
}

/**
 * The bundler declares constants of modules as variables, which Node cannot compile into the code
 * that uses them: reading a history then takes a sixth longer. Only our own modules are changed.
 */
function withConstants(text: string): string {
  return text
    .split(/^(?=\/\/ \S+\.[cm]?[jt]s$)/m)
    .map((part) =>
      /^\/\/ (?!node_modules)\S+\.ts$/m.test(part)
        ? part.replace(/^var ([A-Z][A-Z\d_]*) = /gm, 'const $1 = ')
        : part,
    )
    .join('');
}

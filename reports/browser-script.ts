/**
 * The core as one script for a browser. That it can be made proves that nothing in it needs Node;
 * that it leaves the same trace there proves that it is deterministic on another platform too.
 */
import { isBuiltin } from 'node:module';
import { build, type Plugin } from 'esbuild';
import { packageRoot } from './template.ts';

/** Refuses every import of Node's own modules, and names the importing file. */
const NO_BUILTINS: Plugin = {
  name: 'no-builtins',
  setup({ onResolve }) {
    onResolve({ filter: /.*/ }, ({ path, importer }) =>
      isBuiltin(path) ? { errors: [{ text: `${path} is Node's; ${importer} imports it` }] } : null,
    );
  },
};

/**
 * Bundles a module and all it imports into one classic script, which leaves the module's exports in
 * the global variable `wavetank`. Rejects if anything in it imports a module of Node's own.
 */
export async function bundleForBrowser(entry: string, minify = false): Promise<string> {
  return (await buildForBrowser(entry, minify)).script;
}

/** Like `bundleForBrowser`, and also lists the source files, relative to the package. */
export async function buildForBrowser(
  entry: string,
  minify: boolean,
): Promise<{ script: string; inputs: string[] }> {
  const { outputFiles, metafile } = await build({
    metafile: true,
    absWorkingDir: packageRoot(),
    entryPoints: [entry],
    bundle: true,
    minify,
    write: false,
    platform: 'browser',
    format: 'iife',
    globalName: 'wavetank',
    target: 'es2023',
    plugins: [NO_BUILTINS],
    logLevel: 'silent',
  });
  const script = outputFiles[0]?.text;
  if (script === undefined) throw new Error(`${entry} gave no script`);
  return { script, inputs: Object.keys(metafile.inputs) };
}

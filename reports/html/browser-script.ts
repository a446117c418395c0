/**
 * Bundles the simulation core for a browser. A successful build proves that the core does not need
 * Node, and an equal trace hash there proves that it is deterministic across platforms.
 */
import { builtinModules } from 'node:module';
import { build, type Plugin } from 'esbuild';
import { packageRoot } from '../../package-root.ts';

/** Rejects imports of Node built-in modules, and names the importing file. */
const NO_BUILTINS: Plugin = {
  name: 'no-builtins',
  setup({ onResolve }) {
    const filter = new RegExp(`^node:|^(?:${builtinModules.join('|')})$`);
    onResolve({ filter }, ({ path, importer }) => ({
      errors: [{ text: `${importer} imports the Node built-in ${path}` }],
    }));
  },
};

/**
 * Bundles a module into one classic script that exposes its exports as the global `wavetank`.
 * Rejects if the module imports a Node built-in, directly or indirectly.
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
  if (script === undefined) throw new Error(`bundling ${entry} produced no output`);
  return { script, inputs: Object.keys(metafile.inputs) };
}

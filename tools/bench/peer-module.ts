import { createRequire } from 'node:module';
import { fileURLToPath, pathToFileURL } from 'node:url';

/** The manifest of the peers' packages, relative to the built code. */
const MANIFEST = new URL('../../tools/bench/peers/package.json', import.meta.url);

/**
 * Imports a package that only the benchmark needs; undefined if it is not installed, as after a
 * plain `npm install`.
 */
export async function importPeer(name: string): Promise<unknown> {
  let path: string;
  try {
    path = createRequire(fileURLToPath(MANIFEST)).resolve(name);
  } catch {
    return undefined;
  }
  return import(pathToFileURL(path).href);
}

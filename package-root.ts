import { existsSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';

/**
 * The root folder of the package: the nearest one with a package.json, whether this file runs from
 * source or from `dist`.
 */
export function packageRoot(): string {
  let folder = dirname(fileURLToPath(import.meta.url));
  while (!existsSync(join(folder, 'package.json'))) {
    const parent = dirname(folder);
    if (parent === folder) throw new Error('package.json is missing: install Wavetank again');
    folder = parent;
  }
  return folder;
}

/** The path of a file of the bundle, which other processes and threads load even from source. */
export function builtFile(name: string): string {
  return join(packageRoot(), 'dist', 'bundle', name);
}

import { join } from 'node:path';
import { packageRoot } from '../../package-root.ts';

/** The path of a file of the bundle, which other processes and threads load even from source. */
export function builtFile(name: string): string {
  return join(packageRoot(), 'dist', 'bundle', name);
}

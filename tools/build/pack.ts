import { join } from 'node:path';
import { execa } from 'execa';
import { packageRoot } from '../../package-root.ts';

/** Packs the existing build, and returns the path of the tarball. */
export async function packInto(folder: string): Promise<string> {
  const pack = ['pack', '--ignore-scripts', '--json', '--pack-destination', folder];
  const { stdout } = await execa('npm', pack, { cwd: packageRoot() });
  const [{ filename }] = JSON.parse(stdout) as [{ filename: string }];
  return join(folder, filename);
}

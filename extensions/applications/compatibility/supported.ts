import { readdirSync } from 'node:fs';
import { basename, join } from 'node:path';
import { packageRoot } from '../../../package-root.ts';

/** A package of its own, so that the default installation has none of the libraries. */
export const APPS = join(packageRoot(), 'extensions', 'applications', 'compatibility', 'apps');

/** The file of each supported library's bank, by the library's name. */
export function supportedLibraries(): Map<string, string> {
  const folder = join(APPS, 'libraries');
  return new Map(readdirSync(folder).map((file) => [basename(file, '.ts'), join(folder, file)]));
}

/** The case of each third-party program, by the program's name. */
export function programs(): Map<string, string> {
  const folder = join(APPS, 'programs');
  const names = readdirSync(folder).filter((name) => !name.endsWith('.ts'));
  return new Map(names.map((name) => [name, join(folder, name, 'case.ts')]));
}

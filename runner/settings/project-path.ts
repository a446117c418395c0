/**
 * Paths of the user's files are absolute in memory. Saved files and printed commands have them
 * relative to the working directory, so that they work in any checkout of the project.
 */
import { existsSync } from 'node:fs';
import { dirname, isAbsolute, join, relative, resolve, sep } from 'node:path';
import { isCodeFile } from './case-name.ts';
import type { RunOptions } from './options.ts';

/** A path as it is saved and printed. One outside the project is absolute. */
export function portablePath(path: string): string {
  return isInProject(path) ? relative('', path).replaceAll(sep, '/') : resolve(path);
}

/** The options as they are saved and printed. */
export function portable(options: RunOptions): RunOptions {
  return withSources(options, (file) => {
    const path = portablePath(file);
    return isAbsolute(path) || path.startsWith('../') ? path : `./${path}`;
  });
}

/** Renames the files that define the case and the nemeses. */
export function withSources(options: RunOptions, rename: (file: string) => string): RunOptions {
  const renamed = (name: string): string => (isCodeFile(name) ? rename(name) : name);
  return { ...options, case: renamed(options.case), nemeses: options.nemeses.map(renamed) };
}

/**
 * The absolute path of a saved file name, preferably in the current project. If a saved
 * absolute path is gone, the longest end of it that exists here is taken.
 *
 * @param folder where the name was saved
 * @param origin the working directory at that time
 */
export function findSource(file: string, folder: string, origin = ''): string {
  if (isAbsolute(file) && existsSync(file)) return file;
  const bases = [...(isInProject(origin) ? [origin, ''] : ['', origin]), ...ancestorsOf(folder)];
  const parts = file.split(/[\\/]/);
  const ends = isAbsolute(file)
    ? parts.slice(1).map((_, i) => join(...parts.slice(i + 1)))
    : [file];
  const candidates = ends.flatMap((end) => bases.map((base) => resolve(base, end)));
  return candidates.find((path) => existsSync(path)) ?? resolve(file);
}

/** The project is the repository or else the package around the working directory. */
function isInProject(path: string): boolean {
  const around = ancestorsOf('');
  const having = (name: string) => around.find((folder) => existsSync(join(folder, name)));
  return ancestorsOf(path).includes(having('.git') ?? having('package.json') ?? process.cwd());
}

/** Beginning with the path itself. */
function ancestorsOf(given: string): string[] {
  const path = resolve(given);
  return dirname(path) === path ? [path] : [path, ...ancestorsOf(dirname(path))];
}

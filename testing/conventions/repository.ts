import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

/** Path of the repository on this machine. */
export const REPOSITORY = fileURLToPath(new URL('../../', import.meta.url));

/** Ignored only at the root; a nested folder may be called `store`. */
const IGNORED = new Set([
  '.git',
  'dist',
  'store',
  '.bench',
  'extensions/applications/compatibility/apps/generated',
]);

/** The sorted paths of all files of the repository, relative to its root and with `/`. */
export function repositoryFiles(): string[] {
  return walk('').sort((a, b) => (a < b ? -1 : 1));
}

/** The text of a file of the repository. */
export function repositoryText(path: string): string {
  return readFileSync(join(REPOSITORY, path), 'utf8');
}

function walk(folder: string): string[] {
  return readdirSync(join(REPOSITORY, folder), { withFileTypes: true }).flatMap((entry) => {
    const path = folder === '' ? entry.name : `${folder}/${entry.name}`;
    if (IGNORED.has(path) || /^node_modules$|\.tgz$/.test(entry.name)) return [];
    return entry.isDirectory() ? walk(path) : [path];
  });
}

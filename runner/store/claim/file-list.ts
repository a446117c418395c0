/**
 * The list of the files that Wavetank has written in a folder. Several processes may share a
 * folder, so lines are only appended: `wrote <name>`, `deleted <name>`, and for each version of a
 * file that a person may edit, `sha256:<checksum> <name>`.
 */
import { appendFileSync, lstatSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { FILE_LIST } from '../../../base/file-list-name.ts';
import { ifPossible } from '../../../base/if-possible.ts';
import { StoreError } from '../store-error.ts';

export { FILE_LIST };

export const NOT_OURS = 'Wavetank did not make it: move it, or name another folder';

export const LIST_HEADER =
  '# Wavetank replaces and deletes only the files that it has written here.';
const ENTRY = /^(wrote|deleted|sha256:([\da-f]{64})) (.+)$/gm;

export type Change = 'wrote' | 'deleted' | `sha256:${string}`;

/** The checksums of each file by its name, which is relative to the folder and separated by `/`. */
export type FileList = Map<string, Set<string>>;

/** Undefined if the folder has no list. */
export function readFileList(folder: string): FileList | undefined {
  const text = textOfList(folder);
  if (!text) return undefined;
  const files: FileList = new Map();
  for (const [, change, checksum, name = ''] of text.matchAll(ENTRY)) {
    if (checksum !== undefined) files.get(name)?.add(checksum);
    else if (change === 'deleted') files.delete(name);
    else if (!files.has(name)) files.set(name, new Set());
  }
  return files;
}

/** Starts the list if the folder has none. Throws a `StoreError` if its name is the user's. */
export function addToFileList(folder: string, change: Change, names: readonly string[]): void {
  const path = join(folder, FILE_LIST);
  const text = textOfList(folder);
  if (text === undefined) throw new StoreError(path, new Error(NOT_OURS));
  // A full disk may have cut the last line short.
  const start = text.endsWith('\n') ? '' : `${text === '' ? LIST_HEADER : ''}\n`;
  appendFileSync(path, start + names.map((name) => `${change} ${name}\n`).join(''));
}

/** Empty if there is no list yet, and undefined if something else has its name. */
function textOfList(folder: string): string | undefined {
  const path = join(folder, FILE_LIST);
  const stats = ifPossible(() => lstatSync(path, { throwIfNoEntry: false }));
  if (stats === undefined) return '';
  const text = stats.isFile() ? ifPossible(() => readFileSync(path, 'utf8')) : undefined;
  // Another process may have created the file, and not yet written to it.
  return text === '' || text?.trimStart().startsWith(LIST_HEADER) ? text : undefined;
}

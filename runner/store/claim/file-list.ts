/**
 * The list of the files that Wavetank has written in a folder. Several processes may share a
 * folder, so lines are only appended, and the last line of a name counts.
 */
import { appendFileSync, lstatSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { ifPossible } from '../../../base/if-possible.ts';
import { StoreError } from '../store-error.ts';

/** The file is not hidden, because CI servers leave hidden files out of an artifact. */
export const FILE_LIST = 'wavetank-files.txt';

export const NOT_OURS = 'Wavetank did not make it: move it, or name another folder';

export const LIST_HEADER =
  '# Wavetank replaces and deletes only the files that it has written here.';
const ENTRY = /^(wrote|deleted) (.+)$/gm;

export type Change = 'wrote' | 'deleted';

/** The names are relative to the folder, with `/` as separator. Undefined if it has no list. */
export function readFileList(folder: string): Set<string> | undefined {
  const text = textOfList(folder);
  if (!text) return undefined;
  const names = new Set<string>();
  for (const [, change, name = ''] of text.matchAll(ENTRY)) {
    if (change === 'wrote') names.add(name);
    else names.delete(name);
  }
  return names;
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

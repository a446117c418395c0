import { renameSync } from 'node:fs';
import { basename } from 'node:path';
import { StoreError } from '../store-error.ts';
import { FILE_LIST } from './file-list.ts';
import { below, Ownership } from './ownership.ts';

/** Renames a folder with its lists. Returns false, and moves nothing, if it has a file of the user. */
export function moveOwnFolder(from: string, to: string): boolean {
  const ownership = new Ownership();
  const isOwn = (path: string): boolean => basename(path) === FILE_LIST || ownership.isOwn(path);
  if (!below(from).files.every(isOwn)) return false;
  StoreError.guard(from, () => renameSync(from, to));
  return true;
}

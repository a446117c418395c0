import { closeSync, mkdirSync, openSync, readFileSync, writeFileSync, writeSync } from 'node:fs';
import { dirname } from 'node:path';
import { StoreError } from '../store-error.ts';
import { createFile } from './own-files.ts';

/**
 * Saves a file of the user to which a flag has asked Wavetank to add. It is written in place, so
 * that its permissions and the links to it stay. Returns false, and writes nothing, if someone has
 * saved the file since it was read.
 *
 * @param before what was read; undefined if there was no file
 * @param after at least as long
 */
export function saveEditedFile(
  path: string,
  before: Uint8Array | undefined,
  after: Uint8Array,
): boolean {
  if (before === undefined) return createFile(path, after);
  return StoreError.guard(path, () => {
    const file = openSync(path, 'r+');
    try {
      if (!readFileSync(file).equals(before)) return false;
      // The file grows first, so that a full disk costs none of its lines.
      writeFileSync(file, after.subarray(before.length));
      writeSync(file, after, 0, before.length, 0);
      return true;
    } finally {
      closeSync(file);
    }
  });
}

/** Adds a file to the user's project, with its folder. It never replaces one. */
export function saveNewFile(path: string, content: string): void {
  StoreError.guard(path, () => {
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, content, { flag: 'wx' });
  });
}

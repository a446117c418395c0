import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { StoreError } from '../store-error.ts';

/**
 * Saves a file of the user that a flag has asked Wavetank to change. It is written in place, so
 * that its permissions and the links to it stay.
 */
export function saveEditedFile(path: string, content: Uint8Array): void {
  StoreError.guard(path, () => writeFileSync(path, content));
}

/** Adds a file to the user's project, with its folder. It never replaces one. */
export function saveNewFile(path: string, content: string): void {
  StoreError.guard(path, () => {
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, content, { flag: 'wx' });
  });
}

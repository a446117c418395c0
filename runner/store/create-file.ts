import { writeFileSync } from 'node:fs';
import { StoreError } from './store-error.ts';

/** Writes a new file. Returns false if the path exists, even as a broken link. */
export function createFile(path: string, text: string): boolean {
  try {
    writeFileSync(path, text, { flag: 'wx' });
    return true;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'EEXIST') return false;
    throw new StoreError(path, error);
  }
}

import { readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { isInUse } from '../store-error.ts';

/** A virus scanner, or a browser that reloads a page, holds a file only briefly; wall ms. */
const PAUSES_MS = [10, 30, 100];

/**
 * Gives a draft the name of the file that it replaces. Windows refuses that while another program
 * has the file open, so after a few attempts the file is overwritten in place.
 */
export function renameOver(draft: string, path: string): void {
  for (const pauseMs of PAUSES_MS) {
    try {
      renameSync(draft, path);
      return;
    } catch (error) {
      if (!isInUse(error)) throw error;
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, pauseMs);
    }
  }
  writeFileSync(path, new Uint8Array(readFileSync(draft)));
  rmSync(draft, { force: true });
}

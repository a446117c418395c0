import { closeSync, fstatSync, openSync, readSync } from 'node:fs';
import { StoreError } from '../store-error.ts';

/** Pages of 0.1.0 end with a closing tag and ignore anything appended to them. */
export function isClosedPage(path: string): boolean {
  const file = StoreError.guard(path, () => openSync(path, 'r'));
  try {
    const end = new Uint8Array(16);
    readSync(file, end, 0, end.length, Math.max(0, fstatSync(file).size - end.length));
    return Buffer.from(end).includes('</html>');
  } finally {
    closeSync(file);
  }
}

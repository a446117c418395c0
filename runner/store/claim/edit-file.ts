import { writeFileSync } from 'node:fs';
import { StoreError } from '../store-error.ts';

/**
 * Saves a file of the user that a flag has asked Wavetank to change. It is written in place, so
 * that its permissions and the links to it stay.
 */
export function saveEditedFile(path: string, content: Uint8Array): void {
  StoreError.guard(path, () => writeFileSync(path, content));
}

import { renameSync, rmSync, writeFileSync } from 'node:fs';
import { StoreError } from './store-error.ts';

/** Replaces a file atomically: even on a full disk, it has either the old or the new text. */
export function replaceFile(path: string, text: string): void {
  const draft = `${path}.new`;
  StoreError.guard(path, () => {
    try {
      writeFileSync(draft, text);
      renameSync(draft, path);
    } catch (error) {
      rmSync(draft, { force: true });
      throw error;
    }
  });
}

import { randomUUID } from 'node:crypto';
import { renameSync, rmSync, writeFileSync } from 'node:fs';
import { StoreError } from './store-error.ts';

/**
 * Replaces a file atomically: even on a full disk, or with several writers, it has either the old
 * text or one new text.
 */
export function replaceFile(path: string, text: string): void {
  const draft = `${path}.${randomUUID()}.new`;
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

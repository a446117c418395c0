import { randomUUID } from 'node:crypto';
import { renameSync, rmSync } from 'node:fs';
import { AppendFile } from './append-file.ts';
import { StoreError } from './store-error.ts';

/** A text, or the pieces of one that is too large to hold in memory. */
export type FileContent = string | Iterable<string>;

/**
 * Replaces a file atomically: even on a full disk, or with several writers, it has either the old
 * text or one new text.
 */
export function replaceFile(path: string, content: FileContent): void {
  const draft = `${path}.${randomUUID()}.new`;
  StoreError.guard(path, () => {
    try {
      writeDraft(draft, typeof content === 'string' ? [content] : content);
      renameSync(draft, path);
    } catch (error) {
      rmSync(draft, { force: true });
      throw error instanceof StoreError ? error.cause : error;
    }
  });
}

function writeDraft(path: string, pieces: Iterable<string>): void {
  const file = new AppendFile(path);
  try {
    for (const piece of pieces) file.append(piece);
  } finally {
    file.close();
  }
}

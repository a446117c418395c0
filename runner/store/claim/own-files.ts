/**
 * Wavetank changes only what it has made. No other file of the product replaces, moves or deletes
 * anything, and each function here refuses a path that `ownership.ts` does not recognise.
 *
 * All of them throw a `StoreError`.
 */
import { randomUUID } from 'node:crypto';
import {
  cpSync,
  lstatSync,
  mkdtempSync,
  renameSync,
  rmdirSync,
  rmSync,
  truncateSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { ifPossible } from '../../../base/if-possible.ts';
import { AppendFile } from '../append-file.ts';
import { StoreError } from '../store-error.ts';
import { isOwn } from './ownership.ts';

/** A text, or the pieces of one that is too large to hold in memory. */
export type FileContent = string | Iterable<string>;

/** A server that has just been killed may still be writing into its folder. */
const REMOVAL = { recursive: true, force: true, maxRetries: 10 };

/** Whether the path exists, even as a broken link. */
export function isTaken(path: string): boolean {
  return ifPossible(() => lstatSync(path, { throwIfNoEntry: false })) !== undefined;
}

/** Whether something is at this path that Wavetank has not made. */
export function isForeign(path: string): boolean {
  // Another process of ours may delete the file between the first two questions.
  return isTaken(path) && !isOwn(path) && isTaken(path);
}

/** Throws unless the path is free or Wavetank's own. */
export function claim(path: string): void {
  if (!isForeign(path)) return;
  throw new StoreError(
    path,
    new Error('Wavetank did not make it: move it, or name another folder'),
  );
}

/** A path that was free when this process claimed it, so whatever appears there is its own. */
export class NewPath {
  constructor(readonly path: string) {
    if (isTaken(path)) throw new StoreError(path, new Error('it already exists'));
  }

  write(text: string): void {
    StoreError.guard(this.path, () => writeFileSync(this.path, text));
  }

  remove(): void {
    StoreError.guard(this.path, () => rmSync(this.path, REMOVAL));
  }
}

/** Makes a folder in the system's temporary folder, which `removeOwn` deletes. */
export function temporaryFolder(
  use: 'seed' | 'repetition' | 'bench' | `servers-${number}`,
): string {
  return StoreError.guard(tmpdir(), () => mkdtempSync(join(tmpdir(), `wavetank-${use}-`)));
}

/** Writes a new file, whole or not at all. Returns false if the path is taken. */
export function createFile(path: string, content: string | Uint8Array): boolean {
  try {
    writeFileSync(path, content, { flag: 'wx' });
    return true;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'EEXIST') return false;
    ifPossible(() => rmSync(path, { force: true }));
    throw new StoreError(path, error);
  }
}

/**
 * Writes a file atomically: even on a full disk, or with several writers, it has either the old
 * text or one new text.
 */
export function replaceFile(path: string, content: FileContent): void {
  claim(path);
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

/** Overwrites the start of a file, which also succeeds on a full disk. */
export function overwriteOwn(path: string, text: string): void {
  claim(path);
  StoreError.guard(path, () => writeFileSync(path, text, { flag: 'r+' }));
}

export function truncateOwn(path: string, bytes: number): void {
  claim(path);
  StoreError.guard(path, () => truncateSync(path, bytes));
}

/** Deletes a file, or a folder with all its content, if it exists. */
export function removeOwn(path: string): void {
  claim(path);
  StoreError.guard(path, () => rmSync(path, REMOVAL));
}

/** Deletes each of these folders that is empty, in this order. */
export function removeIfEmpty(...folders: readonly string[]): void {
  for (const folder of folders) ifPossible(() => rmdirSync(folder));
}

/** Moves a file or a folder within its file system. Returns false if it no longer exists. */
export function moveOwn(from: string, to: string): boolean {
  claim(from);
  claim(to);
  try {
    renameSync(from, to);
    return true;
  } catch (error) {
    if (!isTaken(from)) return false;
    throw new StoreError(from, error);
  }
}

/** Copies a folder, except for the files that already exist at the destination. */
export function copyFolder(from: string, to: string): void {
  StoreError.guard(to, () => cpSync(from, to, { recursive: true, force: false }));
}

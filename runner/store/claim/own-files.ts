/**
 * Wavetank changes only what it has made. No other file of the product replaces, moves or deletes
 * anything, and each function here refuses a path that `ownership.ts` has not recorded. A file that
 * someone has edited since is neither replaced nor deleted.
 *
 * All of them throw a `StoreError`.
 */
import { randomUUID } from 'node:crypto';
import {
  cpSync,
  lstatSync,
  renameSync,
  rmdirSync,
  rmSync,
  truncateSync,
  writeFileSync,
} from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { ifPossible } from '../../../base/if-possible.ts';
import { AppendFile } from '../append-file.ts';
import { StoreError } from '../store-error.ts';
import { checksumOf, isEditable, newVersionOf } from './edits.ts';
import { FILE_LIST, NOT_OURS, readFileList } from './file-list.ts';
import { sayKept } from './kept-notice.ts';
import { below, Ownership, withoutLinks } from './ownership.ts';
import { renameOver } from './rename-over.ts';
import { isTemporary } from './temporary-folders.ts';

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
  return isTaken(path) && !new Ownership().isOwn(path) && isTaken(path);
}

/** Whether someone else has changed a file of Wavetank's. */
export function isEdited(path: string): boolean {
  return new Ownership().isEdited(path);
}

/** Records a content as one that Wavetank has written, or is about to write, to a listed file. */
export function recordContent(path: string, content: string | Uint8Array): void {
  if (!isEditable(path)) return;
  StoreError.guard(path, () => new Ownership().recordChecksum(path, checksumOf(content)));
}

/** Throws unless the path is free or Wavetank's own. */
export function claim(path: string): void {
  if (isForeign(path)) throw new StoreError(path, new Error(NOT_OURS));
}

/** Claims a file that is about to be written, and records it as Wavetank's. */
export function reserve(path: string): void {
  claim(path);
  record([path]);
}

function record(paths: readonly string[]): void {
  try {
    new Ownership().record('wrote', paths);
  } catch (error) {
    throw error instanceof StoreError ? error : new StoreError(paths[0] ?? '', error);
  }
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

/** Like `createFile`, for a file that Wavetank replaces or deletes later. */
export function createOwn(path: string, content: string | Uint8Array): boolean {
  if (isTaken(path)) return false;
  record([path]);
  recordContent(path, content);
  return createFile(path, content);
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
 * text or one new text. If the file was edited, the text goes into one beside it. Returns the path
 * that has the text.
 */
export function replaceFile(path: string, content: FileContent): string {
  reserve(path);
  if (!isEditable(path)) {
    writeAtomically(path, content);
    return path;
  }
  const text = typeof content === 'string' ? content : [...content].join('');
  let target = path;
  while (mustStay(target, text)) target = newVersionOf(target);
  reserve(target);
  recordContent(target, text);
  writeAtomically(target, text);
  // An earlier new version is now out of date.
  if (isTaken(newVersionOf(target))) removeOwn(newVersionOf(target));
  if (target !== path) sayKept(path, target);
  return target;
}

function mustStay(path: string, text: string): boolean {
  if (!isEdited(path)) return isForeign(path);
  // The file may already have this text, or the user may later move the new version over it.
  recordContent(path, text);
  return isEdited(path);
}

function writeAtomically(path: string, content: FileContent): void {
  const draft = `${path}.${randomUUID()}.new`;
  StoreError.guard(path, () => {
    try {
      writeDraft(draft, typeof content === 'string' ? [content] : content);
      renameOver(draft, path);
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

/** Opens a file for appending, and creates it if necessary. */
export function appendOwn(path: string, beforeWrite?: () => void): AppendFile {
  reserve(path);
  return new AppendFile(path, beforeWrite);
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

/**
 * Deletes a file of Wavetank's, or its files in a folder, and the folders that are then empty.
 * Anything else stays, also an edited file, and another result inside that folder.
 */
export function removeOwn(path: string): void {
  const real = withoutLinks(path);
  if (real === undefined) return;
  if (isTemporary(real)) {
    StoreError.guard(path, () => rmSync(path, REMOVAL));
    return;
  }
  const ownership = new Ownership();
  if (isEditable(path) && isTaken(newVersionOf(path))) removeOwn(newVersionOf(path));
  const own = ownership.isOwn(path) ? [path] : ownership.filesIn(path);
  const edited = own.filter((file) => ownership.isEdited(file));
  for (const file of edited) sayKept(file);
  const files = own.filter((file) => !edited.includes(file));
  for (const file of files) StoreError.guard(file, () => rmSync(file, { force: true }));
  // The user may take the names from now on. A full disk must not fail the deletion.
  ifPossible(() => ownership.record('deleted', files));
  for (const folder of new Set([path, dirname(path)])) removeListIfUnused(folder);
  removeIfEmpty(...below(path).folders, path);
}

/** A list may still name a file that a kill has prevented, or that the user has deleted. */
function removeListIfUnused(folder: string): void {
  const names = readFileList(folder);
  if (names === undefined || [...names.keys()].some((name) => isTaken(join(folder, name)))) return;
  ifPossible(() => rmSync(join(folder, FILE_LIST)));
}

/** Deletes each of these folders that is empty, in this order. */
export function removeIfEmpty(...folders: readonly string[]): void {
  for (const folder of folders) ifPossible(() => rmdirSync(folder));
}

/**
 * Moves a file, or a temporary folder, within its file system. Returns false if it no longer exists.
 */
export function moveOwn(from: string, to: string): boolean {
  claim(from);
  claim(to);
  const { files } = below(from);
  if (!ifPossible(() => lstatSync(from).isDirectory())) record([to]);
  try {
    renameSync(from, to);
  } catch (error) {
    if (!isTaken(from)) return false;
    throw new StoreError(from, error);
  }
  record(files.map((file) => join(to, relative(from, file))));
  return true;
}

/**
 * Copies a folder, except for the files that already exist at the destination. The copy of a file
 * is Wavetank's only if the original is, and counts as edited if the original does.
 */
export function copyFolder(from: string, to: string): void {
  const ownership = new Ownership();
  const copyOf = (file: string): string => join(to, relative(from, file));
  const files = below(from).files.filter((file) => ownership.isOwn(file) && !isTaken(copyOf(file)));
  StoreError.guard(to, () => cpSync(from, to, { recursive: true, force: false }));
  record(files.map(copyOf));
  for (const file of files) {
    for (const checksum of ownership.checksumsOf(file) ?? [])
      StoreError.guard(to, () => new Ownership().recordChecksum(copyOf(file), checksum));
  }
}

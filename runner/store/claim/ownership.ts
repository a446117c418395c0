/**
 * Knows which files Wavetank has written. Each folder lists them (`file-list.ts`), and a file is
 * listed before it is written, so a kill leaves none behind. No file makes another one Wavetank's.
 */
import { lstatSync, readdirSync, realpathSync } from 'node:fs';
import { basename, dirname, join, relative, resolve } from 'node:path';
import { cached } from '../../../base/cached.ts';
import { groupBy } from '../../../base/group-by.ts';
import { ifPossible } from '../../../base/if-possible.ts';
import { hasEdits, isEditable } from './edits.ts';
import { addToFileList, type Change, type FileList, readFileList } from './file-list.ts';
import { isIndexPage, startOf } from './file-start.ts';
import { olderFilesIn } from './older-results.ts';
import { isTemporary } from './temporary-folders.ts';

/** The files in these subfolders of a run or a sweep are in the list of that result. */
const PART = /^(?:(?:logs|findings|server-data|\.replay)\/.+|shrunk\/[^/]+)$/;
const RECORDS = ['run.json', 'report.json'];

/** The ending of an unfinished write, which belongs to the file that it was to replace. */
const DRAFT = /\.[\da-f-]{36}\.new$/;

/** CI restores this file alone, and Wavetank then reads it as its own. */
const LAST_PASSED = {
  name: 'last-passed.json',
  start: /^\{("format":\d+,)?"commit":"[^"]*","startedAt":/,
};

/** The folder whose list is responsible for a file, and the name of the file in that list. */
interface Entry {
  readonly folder: string;
  readonly name: string;
}

interface List {
  readonly names: FileList;
  /** False while the names are those of an older result. */
  readonly isSaved: boolean;
}

/** Reads each list once. Other processes add to the lists, so use one instance for one operation. */
export class Ownership {
  private readonly lists = new Map<string, List>();

  /** Whether Wavetank has made what is at this path. */
  isOwn(path: string): boolean {
    const real = withoutLinks(path);
    if (real === undefined) return false;
    if (isTemporary(real)) return true;
    const stats = ifPossible(() => lstatSync(real));
    if (stats === undefined || stats.isDirectory() || stats.isSymbolicLink()) return false;
    const { folder, name } = this.entryOf(real);
    if (name === LAST_PASSED.name) return LAST_PASSED.start.test(startOf(real));
    // The results folder is shared with the user, who may have saved a page over the index.
    if (name === 'index.html' && !isIndexPage(real)) return false;
    return this.listOf(folder).names.has(name.replace(DRAFT, ''));
  }

  /** Whether someone else has changed a file of Wavetank's, which must then stay as it is. */
  isEdited(path: string): boolean {
    const checksums = this.checksumsOf(path);
    return checksums !== undefined && this.isOwn(path) && hasEdits(path, checksums);
  }

  /** Undefined unless the file is listed, and is one that a person may edit. */
  checksumsOf(path: string): ReadonlySet<string> | undefined {
    const real = isEditable(path) ? withoutLinks(path) : undefined;
    if (real === undefined || isTemporary(real)) return undefined;
    const { folder, name } = this.entryOf(real);
    return isEditable(name) ? this.listOf(folder).names.get(name) : undefined;
  }

  /** Records a content of a listed file as Wavetank's. */
  recordChecksum(path: string, checksum: string): void {
    if (this.checksumsOf(path)?.has(checksum) !== false) return;
    const { folder, name } = this.entryOf(withoutLinks(path) ?? path);
    this.append(folder, `sha256:${checksum}`, [name]);
  }

  /** Wavetank's files in the folder of a result, or in one of its parts, with the records last. */
  filesIn(folder: string): string[] {
    const isRecord = (path: string): number => Number(RECORDS.includes(basename(path)));
    const own = withoutLinks(folder) ?? '';
    const isListedHere = (path: string): boolean =>
      this.entryOf(withoutLinks(path) ?? '').folder.length <= own.length;
    return below(folder)
      .files.filter((path) => isListedHere(path) && this.isOwn(path))
      .sort((a, b) => isRecord(a) - isRecord(b));
  }

  /** Records a change of files whose folders exist. */
  record(change: 'wrote' | 'deleted', paths: readonly string[]): void {
    const entries = paths
      .flatMap((path) => withoutLinks(path) ?? [])
      .filter((real) => !isTemporary(real))
      .map((real) => this.entryOf(real))
      .filter(({ folder, name }) => this.listOf(folder).names.has(name) !== (change === 'wrote'));
    for (const [folder, changed] of groupBy(entries, (entry) => entry.folder)) {
      this.append(
        folder,
        change,
        changed.map(({ name }) => name),
      );
    }
  }

  private append(folder: string, change: Change, names: readonly string[]): void {
    const list = this.listOf(folder);
    if (!list.isSaved && list.names.size > 0)
      addToFileList(folder, 'wrote', [...list.names.keys()]);
    addToFileList(folder, change, names);
    this.lists.delete(folder);
  }

  private entryOf(real: string): Entry {
    let name = basename(real);
    for (let folder = dirname(real); folder !== dirname(folder); folder = dirname(folder)) {
      if (PART.test(name) && RECORDS.some((record) => this.listOf(folder).names.has(record)))
        return { folder, name };
      name = `${basename(folder)}/${name}`;
    }
    return { folder: dirname(real), name: basename(real) };
  }

  private listOf(folder: string): List {
    return cached(this.lists, folder, () => {
      const saved = readFileList(folder);
      const names = saved ?? new Map(olderFilesIn(folder).map((name) => [name, new Set<string>()]));
      return { names, isSaved: saved !== undefined };
    });
  }
}

/** A link in the path must not lead from one of Wavetank's folders into one of the user's. */
export function withoutLinks(path: string): string | undefined {
  const absolute = resolve(path);
  return ifPossible(() => join(realpathSync(dirname(absolute)), basename(absolute)));
}

/** What is below a folder at any depth, the deepest folders first. Links are not followed. */
export function below(folder: string): { files: string[]; folders: string[] } {
  const [files, folders]: [string[], string[]] = [[], []];
  const visit = (parent: string): void => {
    for (const entry of ifPossible(() => readdirSync(parent, { withFileTypes: true })) ?? []) {
      const path = join(parent, entry.name);
      if (entry.isDirectory()) visit(path);
      (entry.isDirectory() ? folders : files).push(path);
    }
  };
  if (ifPossible(() => lstatSync(folder).isDirectory())) visit(folder);
  return { files, folders };
}

/** Whether no link leads from `parent` to `path`. */
export function isReallyIn(parent: string, path: string): boolean {
  const expected = (): string => join(realpathSync(parent), relative(parent, path));
  return ifPossible(() => realpathSync(path) === expected()) ?? false;
}

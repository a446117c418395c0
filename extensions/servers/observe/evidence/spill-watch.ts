import { type Dirent, existsSync, readdirSync, statSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { ifPossible } from '../../../../base/if-possible.ts';
import { UsageError } from '../../../../base/usage-error.ts';

/** TiDB keeps this file in the folder that it spills to. */
const LOCK_FILE = '_dir.lock';
/** That folder is `<uid>_tidb/<encoded address>/tmp-storage` below the configured path. */
const APPENDED_LEVELS = 3;

/** Lists the files in a server's temporary storage. */
export class SpillWatch {
  readonly folder: string;
  /** Why leaked files may have been missed. */
  gap: string | undefined = undefined;
  private readonly modifiedMs: number | undefined;

  /** Throws a `UsageError` unless the path leads to exactly one folder that a TiDB spills to. */
  constructor(path: string) {
    const [folder, other] = storageFoldersIn(path, APPENDED_LEVELS);
    if (folder === undefined) {
      throw new UsageError(
        `--tmp-storage-path: ${path} has no readable folder with TiDB's ${LOCK_FILE}: ` +
          'name the tmp-storage-path that SELECT @@tidb_config shows',
      );
    }
    if (other !== undefined) {
      const both = `${folder} and ${other}`;
      throw new UsageError(`--tmp-storage-path: ${both} are of different servers: name one`);
    }
    this.folder = resolve(folder);
    this.modifiedMs = this.readModifiedMs();
  }

  files(): string[] {
    try {
      const entries = readdirSync(this.folder, { withFileTypes: true });
      return entries.flatMap((entry) => (entry.isFile() ? entry.name : []));
    } catch (error) {
      // A folder that is gone has no files.
      const { code } = error as NodeJS.ErrnoException;
      if (code !== 'ENOENT') this.gap ??= `${this.folder} could not be listed: ${code}`;
      return [];
    }
  }

  /** Undefined if the file is gone. */
  lastWriteMs(name: string): number | undefined {
    return ifPossible(() => statSync(join(this.folder, name)).mtimeMs);
  }

  /** Whether it is the server's folder: the server names it, or it has changed since. */
  belongsTo(configuredPath: string | undefined): boolean {
    return (
      this.folder === configuredPath ||
      (this.readModifiedMs() ?? this.modifiedMs) !== this.modifiedMs
    );
  }

  private readModifiedMs(): number | undefined {
    return statSync(this.folder, { throwIfNoEntry: false })?.mtimeMs;
  }
}

function storageFoldersIn(folder: string, levels: number): string[] {
  const entries = entriesOf(folder);
  if (entries.length > 0 && existsSync(join(folder, LOCK_FILE))) return [folder];
  const below = levels === 0 ? [] : entries.filter((entry) => entry.isDirectory());
  return below.flatMap(({ name }) => storageFoldersIn(join(folder, name), levels - 1));
}

/** None if the folder is missing or belongs to another user. */
function entriesOf(folder: string): Dirent[] {
  return ifPossible(() => readdirSync(folder, { withFileTypes: true })) ?? [];
}

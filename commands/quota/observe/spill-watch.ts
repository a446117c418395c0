import { type Dirent, existsSync, readdirSync, statSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { UsageError } from '../../../base/usage-error.ts';

/** TiDB keeps this file in the folder that it spills to. */
const LOCK_FILE = '_dir.lock';
/** That folder is `<uid>_tidb/<encoded address>/tmp-storage` below the configured path. */
const APPENDED_LEVELS = 3;

/** Workers may still be removing files when their statement has already returned. */
const CLEANUP_MS = 3_000;
const POLL_MS = 100;

/** Finds the files that executions leave in a server's temporary storage. */
export class SpillWatch {
  readonly folder: string;
  /** For each file, the number of the execution that left it; -1 if it is older than the sweep. */
  private readonly origins = new Map<string, number>();
  private executions = 0;
  private modifiedMs: number | undefined = undefined;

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
  }

  /** Files from before the first execution do not count. */
  beforeExecution(): void {
    if (this.executions === 0) this.modifiedMs = this.readModifiedMs();
    this.attributeNewFiles();
    this.executions++;
  }

  /** For each execution, the number of its files that remain. Call it after disconnecting. */
  async leaks(): Promise<number[]> {
    const deadlineMs = performance.now() + CLEANUP_MS;
    for (;;) {
      const counts = new Array<number>(this.executions).fill(0);
      for (const origin of this.attributeNewFiles()) {
        if (origin >= 0) counts[origin] = (counts[origin] ?? 0) + 1;
      }
      if (counts.every((count) => count === 0) || performance.now() > deadlineMs) return counts;
      await sleep(POLL_MS);
    }
  }

  /** Whether it is the server's folder: the server names it, or it changed during the sweep. */
  belongsTo(configuredPath: string | undefined): boolean {
    const modifiedMs = this.readModifiedMs();
    if (modifiedMs === undefined) return false;
    return this.folder === configuredPath || modifiedMs !== this.modifiedMs;
  }

  /** Attributes new files to the latest execution, and returns the origins of all files. */
  private attributeNewFiles(): number[] {
    const files = entriesOf(this.folder).filter((entry) => entry.isFile());
    return files.map(({ name }) => {
      const origin = this.origins.get(name) ?? this.executions - 1;
      this.origins.set(name, origin);
      return origin;
    });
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
  try {
    return readdirSync(folder, { withFileTypes: true });
  } catch {
    return [];
  }
}

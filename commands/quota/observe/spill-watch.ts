import { type Dirent, readdirSync, statSync } from 'node:fs';
import { join, resolve, sep } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { whyUnread } from '../../../runner/settings/read-text.ts';
import { UsageError } from '../../../runner/settings/usage-error.ts';

/** TiDB's own files there: the lock on the folder, and the records of memory alarms. */
const NOT_SPILLED = new Set(['_dir.lock', 'record']);
/** TiDB appends two levels to the configured path. */
const MAX_DEPTH = 3;

/** Workers may still be removing files when their statement has already returned. */
const CLEANUP_MS = 3_000;
const POLL_MS = 100;

/** Finds the files that executions leave in a server's `tmp-storage-path`. */
export class SpillWatch {
  private readonly known = new Set<string>();
  private readonly modifiedMs = new Map<string, number>();
  /** The files that each execution left at its end. */
  private readonly left: string[][] = [];
  private hasChanged = false;

  /** Throws a `UsageError` if the folder cannot be read. */
  constructor(readonly folder: string) {
    try {
      readdirSync(folder);
    } catch (error) {
      const isFile = statSync(folder, { throwIfNoEntry: false })?.isFile() === true;
      const reason = isFile ? `${folder} is a file, expected a folder` : whyUnread(folder, error);
      throw new UsageError(`--tmp-storage-path: ${reason.replace(/^no file/, 'no folder')}`);
    }
  }

  /** Excludes the files that exist now. */
  beforeExecution(): void {
    for (const file of this.filesIn(this.folder)) this.known.add(file);
  }

  afterExecution(): void {
    this.left.push(this.filesIn(this.folder, true).filter((file) => !this.known.has(file)));
  }

  /** For each execution, the number of its files that remain. Call it after disconnecting. */
  async leaks(): Promise<number[]> {
    const deadlineMs = performance.now() + CLEANUP_MS;
    for (;;) {
      const present = new Set(this.filesIn(this.folder));
      const counts = this.left.map((files) => files.filter((file) => present.has(file)).length);
      if (counts.every((count) => count === 0) || performance.now() > deadlineMs) return counts;
      await sleep(POLL_MS);
    }
  }

  /** Whether it is the server's folder: it contains the configured path, or a spill changed it. */
  belongsTo(configuredPath: string | undefined): boolean {
    return this.hasChanged || `${configuredPath}${sep}`.startsWith(resolve(this.folder) + sep);
  }

  private filesIn(folder: string, notesChanges = false, depth = 1): string[] {
    let entries: Dirent[];
    try {
      entries = readdirSync(folder, { withFileTypes: true });
      const { mtimeMs } = statSync(folder);
      this.hasChanged ||= notesChanges && mtimeMs !== this.modifiedMs.get(folder);
      this.modifiedMs.set(folder, mtimeMs);
    } catch {
      // It was removed just now, or belongs to another user.
      return [];
    }
    return entries.flatMap((entry) => {
      const path = join(folder, entry.name);
      if (NOT_SPILLED.has(entry.name)) return [];
      if (!entry.isDirectory()) return path;
      return depth < MAX_DEPTH ? this.filesIn(path, notesChanges, depth + 1) : [];
    });
  }
}

import { appendFileSync, mkdirSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { cached } from '../../base/cached.ts';
import { isTaken, NewPath, removeIfEmpty } from '../../runner/store/claim/own-files.ts';
import { newFolder } from '../../runner/store/make-folder.ts';
import { StoreError } from '../../runner/store/store-error.ts';

/**
 * Files of the TiDB nodes of a served cluster: `<node>/tidb.log`, the records of their alarms, and
 * their spill files. If they cannot be written, the server warns once and continues.
 */
export class DataFolder {
  /** Undefined before `open`, and when nothing can be written. */
  path: string | undefined = undefined;
  private readonly files = new Map<string, NewPath>();

  constructor(private readonly warn: (message: string) => void) {}

  /** Makes `<out>/serve/<time>-<seed>/`. */
  open(out: string, seed: string): void {
    this.attempt(() => {
      this.path = resolve(newFolder(join(out, 'serve'), seed, new Date().toISOString()));
    });
  }

  log(node: string, line: string): void {
    this.inside(node, 'tidb.log', (path) => appendFileSync(path, `${line}\n`));
  }

  /** Writes a file. Without text, removes it, and its folder if that is then empty. */
  record(node: string, file: string, text: string | undefined): void {
    // A node writes its first file at startup. From then on its log can be followed, even if empty.
    this.inside(node, 'tidb.log', (path) => appendFileSync(path, ''));
    this.inside(node, file, (path) => {
      // The configuration may put these files anywhere, so one that exists already is left alone.
      if (!this.files.has(path) && isTaken(path)) return;
      const own = cached(this.files, path, () => new NewPath(path));
      // A short-lived file appears too: `quota` recognizes a server's folder by its changes.
      own.write(text ?? '');
      if (text !== undefined) return;
      own.remove();
      this.files.delete(path);
      removeIfEmpty(dirname(path));
    });
  }

  /** `file` is relative to the node's folder, or absolute. */
  private inside(node: string, file: string, write: (path: string) => void): void {
    if (this.path === undefined) return;
    const path = resolve(this.path, node, file);
    this.attempt(() =>
      StoreError.guard(path, () => {
        mkdirSync(dirname(path), { recursive: true });
        write(path);
      }),
    );
  }

  private attempt(write: () => void): void {
    try {
      write();
    } catch (error) {
      if (!(error instanceof StoreError)) throw error;
      this.path = undefined;
      this.warn(`${error.message}; the nodes' logs are not saved`);
    }
  }
}

import { closeSync, existsSync, fstatSync, openSync, readSync } from 'node:fs';
import { join } from 'node:path';
import { renderAddedRun, renderStoreHtml } from '../../reports/html.ts';
import { AppendFile } from '../../runner/store/append-file.ts';
import { makeFolder } from '../../runner/store/make-folder.ts';
import { replaceFile } from '../../runner/store/replace-file.ts';
import { StoreError } from '../../runner/store/store-error.ts';
import { indexRun, readStore } from './read-store.ts';

/** The page over all runs and soaks of a store. */
export const INDEX = 'index.html';

/**
 * Writes the index page of a store, with soaks that may lie outside of it. A rendering that fails
 * is told, not thrown: the folders have everything to make it again. A full disk is thrown.
 */
export function writeIndex(
  out: string,
  soaks: readonly string[],
  tell: (text: string) => void,
): void {
  const path = join(out, INDEX);
  let text: string;
  try {
    text = renderStoreHtml(readStore(out, soaks));
  } catch (error) {
    tell(`${path} could not be written: ${error instanceof Error ? error.message : String(error)}`);
    return;
  }
  StoreError.guard(out, () => makeFolder(out));
  replaceFile(path, text);
}

/**
 * Puts a finished run behind the index page of its store, which costs the same however many runs
 * there are. Where there is no page, or one of 0.1.0, it is written. A full disk is told: the run
 * has its verdict.
 */
export function addToIndex(out: string, run: string, tell: (text: string) => void): void {
  const path = join(out, INDEX);
  try {
    if (existsSync(path) && !isClosed(path)) {
      const page = new AppendFile(path);
      page.append(indexRun(out, run, '').map(renderAddedRun).join(''));
      page.close();
    } else writeIndex(out, [], tell);
  } catch (error) {
    if (!(error instanceof StoreError)) throw error;
    tell(error.message);
  }
}

/** Whether the page has its last tag: those of 0.1.0 do, and show nothing that is put behind it. */
function isClosed(path: string): boolean {
  const file = StoreError.guard(path, () => openSync(path, 'r'));
  try {
    const end = new Uint8Array(16);
    readSync(file, end, 0, end.length, Math.max(0, fstatSync(file).size - end.length));
    return Buffer.from(end).includes('</html>');
  } finally {
    closeSync(file);
  }
}

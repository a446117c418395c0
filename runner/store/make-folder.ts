import { existsSync, mkdirSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { StoreError } from './store-error.ts';

/** Like `mkdir -p`. Node's recursive option reports a read-only folder as missing. */
export function makeFolder(path: string): void {
  if (existsSync(path)) return;
  makeFolder(dirname(path));
  try {
    mkdirSync(path);
  } catch (error) {
    if (!existsSync(path)) throw error;
  }
}

/**
 * Makes a folder `<parent>/<time>-<label>` that nobody else has, with a numeric suffix if that name
 * is taken. `mkdir` itself claims the name, so processes that share a results folder never get
 * the same one.
 *
 * @param label may be empty
 * @param startedAt ISO 8601
 */
export function newFolder(parent: string, label: string, startedAt: string): string {
  const time = startedAt.replace(/[-:]|\.\d+/g, '');
  const wanted = join(parent, label === '' ? time : `${time}-${label}`);
  return StoreError.guard(parent, () => {
    makeFolder(parent);
    let path = wanted;
    for (let n = 2; !claim(path); n++) path = `${wanted}-${n}`;
    return path;
  });
}

function claim(path: string): boolean {
  try {
    mkdirSync(path);
    return true;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'EEXIST') return false;
    throw error;
  }
}

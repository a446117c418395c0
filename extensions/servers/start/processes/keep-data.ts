import { lstatSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { formatSize } from '../../../../base/size.ts';
import { copyFolder, moveOwn, NewPath } from '../../../../runner/store/claim/own-files.ts';

const MAX_KEPT_BYTES = 2 * 2 ** 30;

/** Moves the folder of stopped servers, and returns a line that says where to, or why not. */
export function keepData(from: string, to: string, limitBytes = MAX_KEPT_BYTES): string {
  let kept: NewPath | undefined;
  try {
    kept = new NewPath(to);
    const bytes = readdirSync(from, { recursive: true, encoding: 'utf8' }).reduce(
      (sum, name) => sum + lstatSync(join(from, name)).size,
      0,
    );
    if (bytes > limitBytes)
      return `not kept: ${formatSize(bytes)} is more than the limit of ${formatSize(limitBytes)}`;
    move(from, to);
    return `${to} (${formatSize(bytes)})`;
  } catch (error) {
    // The report needs the space more.
    kept?.remove();
    return `not kept: ${(error as Error).message}`;
  }
}

function move(from: string, to: string): void {
  try {
    moveOwn(from, to);
  } catch {
    // The temporary folder is often another file system.
    copyFolder(from, to);
  }
}

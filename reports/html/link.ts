import { relative, sep } from 'node:path';

/** The URL of a file, for a page in the folder `from`. */
export function linkTo(path: string, from: string): string {
  return relative(from, path).split(sep).map(encodeURIComponent).join('/');
}

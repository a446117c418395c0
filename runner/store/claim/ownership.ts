/**
 * Decides whether Wavetank has made a file or a folder. The answer comes from the files alone, so it
 * also holds for the results of earlier releases, and for those that were moved or downloaded.
 */
import { closeSync, lstatSync, openSync, readFileSync, readSync, realpathSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, dirname, join, relative, resolve } from 'node:path';
import { ifPossible } from '../../../base/if-possible.ts';

/** How the files begin that Wavetank writes into folders that are not its own. */
const SIGNATURES: readonly (readonly [name: RegExp, start: RegExp])[] = [
  [
    /\.html$/,
    /^<!doctype html>\s+<html lang="en">\s+<head>\s+<meta charset="utf-8">\s+<meta http-equiv="Content-Security-Policy" content="default-src 'none'; script-src 'unsafe-inline'; style-src 'unsafe-inline'/,
  ],
  [/^last-passed\.json$/, /^\{("format":\d+,)?"commit":"[^"]*","startedAt":/],
];
const SIGNATURE_BYTES = 512;

/** The uses of temporary folders, which are part of their names. */
const TEMPORARY = /^wavetank-(?:servers-\d+|seed|repetition|bench)-\w{6}$/;

/** Whether Wavetank may replace or delete what is at this path. */
export function isOwn(path: string): boolean {
  // A link in the path must not lead from one of our folders into one of the user's.
  const folder = ifPossible(() => realpathSync(dirname(resolve(path))));
  if (folder === undefined) return false;
  const name = basename(path);
  const real = join(folder, name);
  const stats = lstatSync(real, { throwIfNoEntry: false });
  if (stats?.isDirectory() ? isOwnTree(real) : stats?.isFile() && hasSignature(real)) return true;
  // `--folder` may name a folder that has other content, so a soak owns no subfolder.
  if (!stats?.isDirectory() && hasRecord(folder, 'soak.json')) return true;
  // A report may have been copied next to a page of the user's.
  const mayBeOfReport = !name.endsWith('.html');
  for (let above = folder; above !== dirname(above); above = dirname(above))
    if (isOwnTree(above) || (mayBeOfReport && hasRecord(above, 'report.json'))) return true;
  return isSeedLog(real);
}

/** Whether a folder is that of a run. */
export function isOwnRun(folder: string): boolean {
  return hasRecord(folder, 'run.json');
}

/** The folder of a run, or a temporary one. */
function isOwnTree(folder: string): boolean {
  if (!TEMPORARY.test(basename(folder))) return isOwnRun(folder);
  return dirname(folder) === ifPossible(() => realpathSync(tmpdir()));
}

/** A soak keeps the output of a dead worker in `runs/<seed>/`. */
function isSeedLog(path: string): boolean {
  const soak = resolve(path, '../../..');
  return /[/\\]runs[/\\]\d+[/\\]worker\.log$/.test(path) && hasRecord(soak, 'soak.json');
}

/** The text is not parsed, so that a truncated record still counts. */
function hasRecord(folder: string, name: string): boolean {
  const path = join(folder, name);
  const isFile = ifPossible(() => lstatSync(path, { throwIfNoEntry: false })?.isFile());
  const text = isFile ? ifPossible(() => readFileSync(path, 'utf8')) : undefined;
  return text !== undefined && /"schema":\s*"wavetank\./.test(text);
}

function hasSignature(path: string): boolean {
  const [, start] = SIGNATURES.find(([name]) => name.test(basename(path))) ?? [];
  return start?.test(ifPossible(() => startOf(path)) ?? '') ?? false;
}

function startOf(path: string): string {
  const file = openSync(path, 'r');
  try {
    const bytes = new Uint8Array(SIGNATURE_BYTES);
    return new TextDecoder().decode(bytes.subarray(0, readSync(file, bytes)));
  } finally {
    closeSync(file);
  }
}

/** Whether no link leads from `parent` to `path`. */
export function isReallyIn(parent: string, path: string): boolean {
  const expected = (): string => join(realpathSync(parent), relative(parent, path));
  return ifPossible(() => realpathSync(path) === expected()) ?? false;
}

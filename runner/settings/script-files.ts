/** Decides for each file that `--scripts` names whether it is read, or why it is not. */
import { readdirSync, realpathSync, statSync } from 'node:fs';
import { basename, join, relative, sep } from 'node:path';
import { FILE_LIST } from '../../base/file-list-name.ts';
import { ifPossible } from '../../base/if-possible.ts';
import { UsageError } from '../../base/usage-error.ts';
import { dumpedTableOf } from '../../cases/memory/scripts/dumped-csv.ts';
import { type SkippedFile, withoutGzip } from '../../cases/memory/scripts/source-file.ts';
import { isThere, whyUnread } from './read-text.ts';

export const MAX_FILES = 10_000;

const SCRIPT = /\.(?:sql|test)$/i;

/** A file with any other ending is read as SQL if the user names it. */
const OTHER_FORMAT =
  /\.(?:csv|tsv|parquet|json|xml|ya?ml|xlsx?|zst|zstd|snappy|lz4|bz2|xz|zip|7z|tar|tgz)$/i;

/** Only these are known to have neither rows nor a schema. Any other file of a folder may. */
const WITHOUT_DATA = [
  // Documentation.
  /\/(?:readme|license|changelog|notice)(?:\.txt)?$|\.(?:md|rst|adoc|pdf|png|jpe?g|svg)$/i,
  // The files of version control, editors and file managers.
  /\/(?:\.git\w*|\.keep|\.editorconfig|\.DS_Store|Thumbs\.db|desktop\.ini|\._[^/]*)$|\.swp$/i,
  // Settings, logs and checksums, and the recorded output of mysqltest.
  /\.(?:toml|conf|cnf|ini|properties|opt|log|sum|md5|sha256|result)$|\/harness\.config\.ya?ml$/i,
  // The position of a dump in the binlog, and Drizzle's record of its migrations.
  /\/metadata$|\/meta\/(?:_journal|\d+_snapshot)\.json$/,
];

export interface FoundFiles {
  readonly files: string[];
  readonly skipped: SkippedFile[];
}

/** Follows symbolic links. Throws a `UsageError` for a folder without any script. */
export function scriptFilesAt(path: string): FoundFiles {
  const found: FoundFiles = { files: [], skipped: [] };
  if (isFolder(path)) addFolder(found, path, new Set());
  else if (isReadable(path) || !OTHER_FORMAT.test(withoutGzip(path))) found.files.push(path);
  else throw new UsageError(`--scripts: ${path}: ${UNREAD_FORMAT}: convert it to SQL`);
  if (found.files.length > 0) return { ...found, files: found.files.sort() };
  throw new UsageError(
    `--scripts: ${path} has no .sql or .test file, plain or in gzip: name a folder that does`,
  );
}

/** The path by which a result refers to a file. */
export function shownPath(file: string): string {
  return relative('', file).replaceAll(sep, '/');
}

export function tooManyFiles(): UsageError {
  return new UsageError(`--scripts: more than ${MAX_FILES} files: name a smaller folder`);
}

const UNREAD_FORMAT = "Wavetank reads only SQL and Dumpling's CSV, plain or in gzip";

function addFolder(found: FoundFiles, folder: string, visited: Set<string>): void {
  visited.add(realpathSync(folder));
  for (const name of namesIn(folder)) {
    const path = join(folder, name);
    const stats = ifPossible(() => statSync(path));
    const skip = (reason: string, mayHoldData: boolean): void => {
      found.skipped.push({ name: shownPath(path), reason, mayHoldData });
    };
    const hasNoData = WITHOUT_DATA.some((pattern) => pattern.test(`/${basename(folder)}/${name}`));
    if (stats?.isDirectory() && name !== '.git') {
      if (visited.has(realpathSync(path))) skip('its files are read under another path', false);
      else if (isThere(join(path, FILE_LIST))) skip("it holds Wavetank's results", false);
      else addFolder(found, path, visited);
    } else if (hasNoData && (!isReadable(name) || name.startsWith('._')))
      skip('it is not a script', false);
    else if (stats === undefined) skip('it is a broken link', true);
    else if (!stats.isFile()) skip('it is not a regular file', true);
    else if (isReadable(name)) found.files.push(path);
    else if (stats.size === 0) skip('it is empty', false);
    else skip(UNREAD_FORMAT, true);
    if (found.files.length + found.skipped.length > MAX_FILES) throw tooManyFiles();
  }
}

function namesIn(folder: string): string[] {
  try {
    return readdirSync(folder).sort();
  } catch (error) {
    throw new UsageError(`--scripts: ${whyUnread(folder, error)}`);
  }
}

function isFolder(path: string): boolean {
  return ifPossible(() => statSync(path))?.isDirectory() === true;
}

function isReadable(path: string): boolean {
  return SCRIPT.test(withoutGzip(path)) || dumpedTableOf(basename(path)) !== undefined;
}

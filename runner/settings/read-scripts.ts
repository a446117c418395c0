import { parse, resolve, sep } from 'node:path';
import { UsageError } from '../../base/usage-error.ts';
import { parseScripts, type SqlScript } from '../../cases/memory/scripts/parse-script.ts';
import {
  type SkippedFile,
  type SourceFile,
  withoutGzip,
} from '../../cases/memory/scripts/source-file.ts';
import { isWellEncoded } from './decode-text.ts';
import { NONE } from './options.ts';
import { decodeAtMost, inflated, readBytes } from './read-text.ts';
import { MAX_FILES, scriptFilesAt, shownPath, tooManyFiles } from './script-files.ts';

const LIMITS = { fileBytes: 8 * 2 ** 20, allBytes: 64 * 2 ** 20 };
const MAX_NAME_CHARACTERS = 64;

/** The ending of the file of a kept finding, which `--scripts` takes too. */
export const FINDING_SUFFIX = '.finding.yaml';

/** The scripts that `--scripts` names. Throws a `UsageError`. */
export function readScripts(paths: readonly string[]): SqlScript[] {
  const { sources, skipped } = readSources(paths);
  return parseScripts(sources, skipped);
}

/** Their files, in an order that is the same on every machine. Throws a `UsageError`. */
export function readSources(paths: readonly string[]): {
  sources: SourceFile[];
  skipped: SkippedFile[];
} {
  const finding = paths.find((path) => path.endsWith(FINDING_SUFFIX));
  if (finding !== undefined)
    throw new UsageError(`--scripts: ${finding} is a finding of a real TiDB: use --target=local`);
  const found = paths.flatMap((path) => (path === NONE ? [] : { path, ...scriptFilesAt(path) }));
  const files = new Map(
    found.flatMap(({ path, files }) =>
      files.map((file) => [resolve(file), { file, path }] as const),
    ),
  );
  if (files.size > MAX_FILES) throw tooManyFiles();
  let characters = 0;
  const sources = [...files.values()].map(({ file, path }) => {
    const saved = readBytes('--scripts', file, LIMITS.fileBytes);
    const bytes = inflated('--scripts', file, saved, LIMITS.fileBytes);
    const text = decodeAtMost('--scripts', file, bytes, LIMITS.fileBytes).replaceAll(
      /\r\n?/g,
      '\n',
    );
    characters += text.length;
    if (characters > LIMITS.allBytes)
      throw new UsageError(
        `--scripts: more than ${LIMITS.allBytes / 2 ** 20} MiB in all: name fewer files`,
      );
    return {
      name: shownPath(file),
      database: databaseOf(file),
      text,
      isDamaged: text.includes('\ufffd') && !isWellEncoded(bytes),
      foundIn: file === path ? undefined : path,
    };
  });
  // A file that the user has also named itself is read.
  const skipped = found
    .flatMap((one) => one.skipped)
    .filter(({ name }) => !files.has(resolve(name)));
  return { sources, skipped };
}

/** mysql-tester runs `t/executor/delete.test` in the database `executor__delete`. */
function databaseOf(file: string): string {
  const { dir, name, ext } = parse(withoutGzip(file));
  if (ext !== '.test') return 'script';
  const folders = dir.split(sep);
  const below = folders.includes('t') ? folders.slice(folders.lastIndexOf('t') + 1) : [];
  const database = [...below, name].join('__').replaceAll(/\W/g, '_').slice(0, MAX_NAME_CHARACTERS);
  return /^(?:mysql|sys|test|wavetank|\w+_schema)$/i.test(database) ? 'script' : database;
}

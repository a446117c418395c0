import { readdirSync, statSync } from 'node:fs';
import { join, parse, relative, resolve, sep } from 'node:path';
import { UsageError } from '../../base/usage-error.ts';
import { parseScripts, type SqlScript } from '../../cases/memory/scripts/parse-script.ts';
import type { SourceFile } from '../../cases/memory/scripts/source-file.ts';
import { isWellEncoded } from './decode-text.ts';
import { NONE } from './options.ts';
import { decodeAtMost, readBytes } from './read-text.ts';

const LIMITS = { fileBytes: 8 * 2 ** 20, allBytes: 64 * 2 ** 20, files: 10_000 };
const MAX_NAME_CHARACTERS = 64;

/** The ending of the file of a kept finding, which `--scripts` takes too. */
export const FINDING_SUFFIX = '.finding.yaml';

/** The scripts that `--scripts` names. Throws a `UsageError`. */
export function readScripts(paths: readonly string[]): SqlScript[] {
  return parseScripts(readSources(paths));
}

/** Their files, in an order that is the same on every machine. Throws a `UsageError`. */
export function readSources(paths: readonly string[]): SourceFile[] {
  const files = new Map(
    paths.flatMap((path) =>
      (path === NONE ? [] : scriptFilesAt(path)).map(
        (file) => [resolve(file), { file, path }] as const,
      ),
    ),
  );
  if (files.size > LIMITS.files)
    throw new UsageError(`--scripts: more than ${LIMITS.files} files: name a smaller folder`);
  let characters = 0;
  return [...files.values()].map(({ file, path }) => {
    const bytes = readBytes('--scripts', file, LIMITS.fileBytes);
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
      name: relative('', file).replaceAll(sep, '/'),
      database: databaseOf(file),
      text,
      isDamaged: text.includes('\ufffd') && !isWellEncoded(bytes),
      foundIn: file === path ? undefined : path,
    };
  });
}

function scriptFilesAt(path: string): string[] {
  if (path.endsWith(FINDING_SUFFIX))
    throw new UsageError(`--scripts: ${path} is a finding of a real TiDB: use --target=local`);
  if (!statSync(path, { throwIfNoEntry: false })?.isDirectory()) return [path];
  const files = readdirSync(path, { recursive: true, encoding: 'utf8' })
    .filter((name) => /\.(?:sql|test)$/i.test(name))
    .map((name) => join(path, name))
    .filter((file) => statSync(file, { throwIfNoEntry: false })?.isFile());
  if (files.length > 0) return files.sort();
  throw new UsageError(`--scripts: ${path} has no .sql or .test file: name a folder that does`);
}

/** mysql-tester runs `t/executor/delete.test` in the database `executor__delete`. */
function databaseOf(file: string): string {
  const { dir, name, ext } = parse(file);
  if (ext !== '.test') return 'script';
  const folders = dir.split(sep);
  const below = folders.includes('t') ? folders.slice(folders.lastIndexOf('t') + 1) : [];
  const database = [...below, name].join('__').replaceAll(/\W/g, '_').slice(0, MAX_NAME_CHARACTERS);
  return /^(?:mysql|sys|test|wavetank|\w+_schema)$/i.test(database) ? 'script' : database;
}

/** A result has no copy of a user's scripts, so whatever repeats its run reads the files again. */
import { createHash } from 'node:crypto';
import { basename } from 'node:path';
import { UsageError } from '../../base/usage-error.ts';
import { parseScripts } from '../../cases/memory/scripts/parse-script.ts';
import type { SkippedFile, SourceFile } from '../../cases/memory/scripts/source-file.ts';
import { NONE, type RunOptions, type ScriptChecksum } from './options.ts';
import { FINDING_SUFFIX, readSources } from './read-scripts.ts';
import { isThere } from './read-text.ts';
import { targetOf } from './target.ts';

/** Throws a `UsageError` if the files cannot be read, or are not those that the options record. */
export function withScripts(options: RunOptions): RunOptions {
  const { scriptFiles: recorded, caseOverrides } = options;
  const { scripts: paths = [] } = caseOverrides;
  // Real servers read a kept finding themselves.
  const isFinding = paths.some((path) => path.endsWith(FINDING_SUFFIX));
  if (options.sqlScripts || (isFinding && !targetOf(options).isSimulated)) return options;
  const { sources, skipped, found } = readUnchanged(paths, recorded);
  if (sources.length === 0) return options;
  const scriptFiles = recorded ?? found;
  // The history names the files, and must be the same from another working directory.
  const named = sources.map((source, at) => ({
    ...source,
    name: scriptFiles[at]?.path ?? source.name,
  }));
  const { skippedFiles = skipped } = options;
  return { ...options, scriptFiles, skippedFiles, sqlScripts: parseScripts(named, skippedFiles) };
}

/** Throws a `UsageError` if checksums were recorded, and the files no longer have them. */
export function readUnchanged(
  paths: readonly string[],
  recorded: readonly ScriptChecksum[] | undefined,
): { sources: SourceFile[]; skipped: SkippedFile[]; found: ScriptChecksum[] } {
  const missing = recorded && paths.find((path) => path !== NONE && !isThere(path));
  if (missing !== undefined) throw notRepeatable(`${missing} is missing`);
  const { sources, skipped } = readSources(paths);
  const found = sources.map(({ name, text }) => ({
    path: name,
    sha256: createHash('sha256').update(text).digest('hex'),
  }));
  const change = recorded && changeBetween(recorded, found);
  if (change !== undefined) throw notRepeatable(change);
  return { sources, skipped, found };
}

function changeBetween(
  recorded: readonly ScriptChecksum[],
  found: readonly ScriptChecksum[],
): string | undefined {
  const nameOf = (file?: ScriptChecksum): string => basename(file?.path ?? '');
  for (let at = 0; at < Math.max(recorded.length, found.length); at++) {
    const [then, now] = [recorded[at], found[at]];
    if (nameOf(then) !== nameOf(now))
      return found.length > recorded.length ? `${now?.path} is new` : `${then?.path} is missing`;
    if (then?.sha256 !== now?.sha256) return `${now?.path} has changed`;
  }
  return undefined;
}

function notRepeatable(change: string): UsageError {
  return new UsageError(
    `the script ${change}, and Wavetank keeps no copy: restore the scripts, or start a new run`,
  );
}

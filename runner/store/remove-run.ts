/** Deletes a saved run. Any file that the user has added to its folder stays. */
import { readdirSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { ifPossible } from '../../base/if-possible.ts';
import { PROGRAM_FILE } from '../../reports/bug-report/repro-commands.ts';
import { isForeign, removeIfEmpty, removeOwn } from './claim/own-files.ts';
import { isOwnRun } from './claim/ownership.ts';
import { FILES, foldersIn, runsIn } from './run-folder.ts';
import { SHRUNK_FILES, shrunkFolder } from './shrunk-files.ts';

/** What a run has besides `FILES`: its history, its marker, a replay, and unfinished writes. */
const OTHER_FILES =
  /^(?:history-\d+\.ndjson(?:\.gz)?|invocations\.ndjson|report-current\.html|\.running|\.replay|.+\.[\da-f-]{36}\.new)$/;
const LOG_FILE = /\.log(?:\.gz)?$/;
const FINDING_FILES = ['repro.sql', FILES.issue, PROGRAM_FILE];

/** Does nothing unless the folder has the record of a run. Throws a `StoreError`. */
export function removeRun(folder: string): void {
  if (!isOwnRun(folder)) return;
  const { run: record, logs: _, findings, ...files } = FILES;
  const shrunk = shrunkFolder(folder);
  for (const run of runsIn(shrunk)) removeRun(run);
  removeFrom(shrunk, (name) => Object.values<string>(SHRUNK_FILES).includes(name));
  for (const finding of foldersIn(join(folder, findings)))
    removeFrom(finding, (name) => FINDING_FILES.includes(name));
  removeIfEmpty(join(folder, findings));
  removeLogs(folder);
  removeFrom(
    folder,
    (name) => Object.values<string>(files).includes(name) || OTHER_FILES.test(name),
  );
  // The record goes last, so that an interrupted deletion is completed by the next one.
  removeOwn(join(folder, record));
  removeIfEmpty(folder, dirname(folder));
}

export function removeLogs(run: string): void {
  removeFrom(join(run, FILES.logs), (name) => LOG_FILE.test(name));
}

function removeFrom(folder: string, isOurs: (name: string) => boolean): void {
  const paths = (ifPossible(() => readdirSync(folder)) ?? [])
    .filter(isOurs)
    .map((name) => join(folder, name));
  // The folder may be a link to one of the user's.
  for (const path of paths) if (!isForeign(path)) removeOwn(path);
  removeIfEmpty(folder);
}

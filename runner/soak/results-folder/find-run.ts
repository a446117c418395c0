/** Finds saved runs by what users call them, among the runs of a store and those of its soaks. */

import { existsSync, statSync } from 'node:fs';
import { basename, join } from 'node:path';
import { formatCommand } from '../../../base/format-command.ts';
import { ifPossible } from '../../../base/if-possible.ts';
import { UsageError } from '../../../base/usage-error.ts';
import { FILES, foldersIn, isSeed, RunFolder, runsIn } from '../../store/run-folder.ts';
import { ResultsLog } from '../folder/results-log.ts';
import { SOAK_FILES, SoakFolder } from '../folder/soak-folder.ts';

const SEE_RUNS = `see: ${formatCommand('list', ['runs'])}`;

export const LAST = 'last';

/**
 * Finds a run by the path or the name of its folder, or as `last`. A seed, a soak or a results
 * folder stands for its last run. Throws a `UsageError`.
 *
 * @param out the results folder
 */
export function findRun(out: string, name: string): RunFolder {
  if (existsSync(join(name, FILES.run))) return new RunFolder(name);
  const soaks = soaksOf(out);
  const all = [...runsIn(out), ...soaks.flatMap(finishedRunsOf)];
  const found = newest(name === LAST ? all : all.filter((path) => basename(path) === name));
  if (found !== undefined) return found;
  const isFolder = existsSync(name) && statSync(name).isDirectory();
  const folder = isFolder ? name : soaks.find((path) => basename(path) === name);
  const inside = folder && newest([...runsIn(folder), ...soaksIn(folder).flatMap(finishedRunsOf)]);
  if (inside) return inside;
  if (folder !== undefined && SoakFolder.isOne(folder)) {
    throw new UsageError(
      `the soak in ${folder} has saved no run: it saves valid runs only with --keep-passing`,
    );
  }
  if (isSeed(name)) {
    const ofSeed = newest(all.filter((path) => basename(path).split('-')[1] === name));
    if (ofSeed !== undefined) return ofSeed;
    throw new UsageError(`no saved run of seed ${name} in ${out}/: ${adviceOn(name, soaks)}`);
  }
  const known = all.length === 0 ? `no runs in ${out}/` : SEE_RUNS;
  throw new UsageError(
    `no run "${name}": expected a run folder, its name, its seed, or last (${known})`,
  );
}

/** `run --seed` alone would lack the settings that a soak has generated for the seed. */
function adviceOn(seed: string, soaks: readonly string[]): string {
  for (const path of soaks.toReversed()) {
    const command = commandOf(seed, path);
    if (command !== undefined) return `to run it as the soak ${basename(path)} did: ${command}`;
  }
  return SEE_RUNS;
}

/** Undefined also if the soak is damaged. Of earlier nights, CI restores only the summaries. */
function commandOf(seed: string, path: string): string | undefined {
  return ifPossible(() => {
    const soak = SoakFolder.open(path);
    const failure = soak.readSummary()?.failures.find(({ seeds }) => seeds[0] === seed);
    if (failure !== undefined) return failure.command;
    return new ResultsLog(soak.file(SOAK_FILES.results)).get(seed)?.command;
  });
}

/** The soaks of a store. Without a store, those of the working directory: a download from CI. */
export function soaksOf(out: string): string[] {
  return soaksIn(existsSync(out) ? out : '.');
}

/** `--folder` puts a soak anywhere, so the folder itself and its subfolders may be soaks, too. */
function soaksIn(folder: string): string[] {
  const near = [folder, ...foldersIn(folder)].filter(SoakFolder.isOne);
  return [...near, ...SoakFolder.all(folder)];
}

/**
 * A running soak also has folders for its current seeds, and deletes most of them. The soak's own
 * files are not read, so that a damaged one hides no run.
 */
function finishedRunsOf(soak: string): string[] {
  return foldersIn(join(soak, SOAK_FILES.runs))
    .flatMap(runsIn)
    .filter((run) => existsSync(join(run, FILES.report)));
}

/** Names begin with the second in which a run began; only the records of a tie are read. */
function newest(paths: readonly string[]): RunFolder | undefined {
  const secondOf = (path: string): string => basename(path).split('-')[0] ?? '';
  const latest = paths.map(secondOf).sort().at(-1);
  const tied = paths.filter((path) => secondOf(path) === latest).map((path) => new RunFolder(path));
  return tied.sort((a, b) => (a.readRecord().startedAt < b.readRecord().startedAt ? -1 : 1)).at(-1);
}

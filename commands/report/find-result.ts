import { existsSync, readdirSync, statSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import type { Reproduction } from '../../reports/model/reproduction.ts';
import { readReportFile } from '../../runner/report/stored-report.ts';
import { UsageError } from '../../runner/settings/usage-error.ts';
import { FILES, RunFolder, runsIn } from '../../runner/store/run-folder.ts';
import { type OutFlags, outOf } from '../flags/resolve.ts';
import { REPRODUCTIONS } from '../reproduce/write-reproduction.ts';
import { SoakFolder } from '../soak/soak-folder.ts';

/** A saved result that has a page. That of a soak is the index of a store. */
export type SavedResult =
  | { readonly kind: 'run'; readonly folder: string }
  | { readonly kind: 'reproduction'; readonly folder: string; readonly report: Reproduction }
  | { readonly kind: 'store'; readonly folder: string; readonly soaks: readonly string[] };

/**
 * Finds a result by the path of its folder or of a file in it, by the folder's name, or as `last`.
 * Without a name it is the newest of the store. Throws a `UsageError`.
 */
export async function findResult(name: string | undefined, flags: OutFlags): Promise<SavedResult> {
  if (name === undefined) return newestIn(await outOf(flags));
  const isFile = existsSync(name) && !statSync(name).isDirectory();
  const folder = isFile ? dirname(name) : name;
  if (hasReport(folder) || existsSync(join(folder, FILES.run))) return resultIn(folder);
  if (!isFile && runsIn(name).length + SoakFolder.all(name).length > 0 && !SoakFolder.isOne(name)) {
    return { kind: 'store', folder, soaks: [] };
  }
  const out = await outOf(flags);
  if (SoakFolder.isOne(folder)) return { kind: 'store', folder: out, soaks: [folder] };
  const isNamed = (path: string): boolean => basename(path) === name;
  if (SoakFolder.all(out).some(isNamed)) return { kind: 'store', folder: out, soaks: [] };
  return resultIn(reproductionsIn(out).find(isNamed) ?? RunFolder.find(out, name).path);
}

function hasReport(folder: string): boolean {
  return existsSync(join(folder, FILES.report));
}

function resultIn(folder: string): SavedResult {
  if (!hasReport(folder)) {
    throw new UsageError(
      `${folder} has no ${FILES.report}: the run is still in progress, or was killed\n` +
        `to check the history that it has written: npx wavetank check ${folder}`,
    );
  }
  if (existsSync(join(folder, FILES.run))) return { kind: 'run', folder };
  const report = readReportFile(folder) as Reproduction | null;
  if (report?.schema === 'wavetank.reproduce/1') return { kind: 'reproduction', folder, report };
  return { kind: 'run', folder };
}

function reproductionsIn(out: string): string[] {
  const parent = join(out, REPRODUCTIONS);
  const names = existsSync(parent) ? readdirSync(parent).sort() : [];
  return names.map((name) => join(parent, name)).filter(hasReport);
}

/** The newest finished run, unless a soak began after it, or it is part of a reproduction. */
function newestIn(out: string): SavedResult {
  const run = runsIn(out).findLast(hasReport);
  const runAt = run === undefined ? '' : new RunFolder(run).readRecord().startedAt;
  const soaks = SoakFolder.all(out).map((path) => SoakFolder.open(path).record);
  if (soaks.some(({ startedAt }) => startedAt > runAt)) {
    return { kind: 'store', folder: out, soaks: [] };
  }
  if (run === undefined) {
    throw new UsageError(
      `no finished run in ${out}/: name a run's folder, give the store with --out, or make a ` +
        'run with: npx wavetank run ledger',
    );
  }
  const [last] = reproductionsIn(out).slice(-1).map(resultIn);
  const columns = last?.kind === 'reproduction' ? last.report.columns : [];
  const isPart = columns.some(({ summary }) => basename(summary?.runDir ?? '') === basename(run));
  return isPart && last !== undefined ? last : resultIn(run);
}

import { existsSync, readdirSync, statSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { formatCommand } from '../../base/format-command.ts';
import { UsageError } from '../../base/usage-error.ts';
import type { QuotaReport } from '../../reports/model/quota-sweep.ts';
import type { Reproduction } from '../../reports/model/reproduction.ts';
import { oneLine } from '../../reports/terminal/terminal.ts';
import { readSweep, sweepsIn } from '../../runner/report/saved-sweep.ts';
import { type OutFlags, outOf } from '../../runner/request/resolve.ts';
import { SoakFolder } from '../../runner/soak/folder/soak-folder.ts';
import { findRun } from '../../runner/soak/results-folder/find-run.ts';
import { readAnyReport } from '../../runner/store/read/report.ts';
import { FILES, RunFolder, runsIn } from '../../runner/store/run-folder.ts';
import { readRunStatus } from '../../runner/store/run-status.ts';
import { REPRODUCTIONS } from '../reproduce/write-reproduction.ts';
import { type WorstSoak, worstOfNight } from './nights/last-night.ts';

/** A saved result that has a page. That of a store is its index. */
export type SavedResult =
  | { readonly kind: 'run'; readonly folder: string }
  | { readonly kind: 'reproduction'; readonly folder: string; readonly report: Reproduction }
  | { readonly kind: 'sweep'; readonly folder: string; readonly report: QuotaReport }
  | ({ readonly kind: 'soak' } & WorstSoak)
  | { readonly kind: 'store'; readonly folder: string };

/**
 * Finds a result by the path of its folder or of a file in it, by the folder's name, or as `last`.
 * Without a name it is the newest of the store. Throws a `UsageError`.
 */
export async function findResult(name: string | undefined, flags: OutFlags): Promise<SavedResult> {
  if (name === undefined) return newestIn(await outOf(flags));
  const isFile = existsSync(name) && !statSync(name).isDirectory();
  const folder = isFile ? dirname(name) : name;
  if (hasReport(folder) || existsSync(join(folder, FILES.run))) return resultIn(folder);
  if (SoakFolder.isOne(folder) || SoakFolder.openAny(folder)) return { kind: 'soak', folder };
  if (!isFile && runsIn(name).length + SoakFolder.all(name).length > 0) {
    return { kind: 'store', folder };
  }
  const out = await outOf(flags);
  const isNamed = (path: string): boolean => basename(path) === name;
  const soak = SoakFolder.all(out).find(isNamed);
  if (soak !== undefined) return { kind: 'soak', folder: soak };
  return resultIn(
    [...reproductionsIn(out), ...sweepsIn(out)].find(isNamed) ?? findRun(out, name).path,
  );
}

function hasReport(folder: string): boolean {
  return existsSync(join(folder, FILES.report));
}

function resultIn(folder: string): SavedResult {
  if (!hasReport(folder)) {
    const { state, verdict, cause } = readRunStatus(new RunFolder(folder));
    const result = state === 'finished' ? `the run is ${verdict}: ${oneLine(cause)}` : cause;
    throw new UsageError(
      `${folder} has no ${FILES.report}: ${result}\n` +
        `to check the history that it has written: ${formatCommand('check', [folder])}`,
    );
  }
  if (existsSync(join(folder, FILES.run))) return { kind: 'run', folder };
  const sweep = readSweep(folder);
  if (sweep !== undefined) return { kind: 'sweep', folder, report: sweep };
  const { kind, report } = readAnyReport(join(folder, FILES.report));
  return kind === 'reproduction' ? { kind, folder, report } : { kind: 'run', folder };
}

function reproductionsIn(out: string): string[] {
  const parent = join(out, REPRODUCTIONS);
  const names = existsSync(parent) ? readdirSync(parent).sort() : [];
  return names.map((name) => join(parent, name)).filter(hasReport);
}

/**
 * The run, soak or sweep that began last, whether or not it has ended or has a page: an older one
 * would be mistaken for it. A run that is part of a reproduction stands for that, and a soak for
 * the worst of its night.
 */
function newestIn(out: string): SavedResult {
  const run = runsIn(out).at(-1);
  const runAt = run === undefined ? '' : new RunFolder(run).readRecord().startedAt;
  const soak = SoakFolder.openAll(out)
    .sort((a, b) => (a.record.startedAt < b.record.startedAt ? -1 : 1))
    .at(-1);
  const [sweep] = sweepsIn(out).slice(-1).map(resultIn);
  const sweepAt = sweep?.kind === 'sweep' ? sweep.report.startedAt : '';
  if (sweep && sweepAt > runAt && sweepAt > (soak?.record.startedAt ?? '')) return sweep;
  if (soak !== undefined && soak.record.startedAt > runAt) {
    return { kind: 'soak', ...worstOfNight(out, soak) };
  }
  if (run === undefined) {
    throw new UsageError(
      `no run in ${out}/: name a run's folder, give the results folder with --out, or make a ` +
        `run with: ${formatCommand('run', ['ledger'])}`,
    );
  }
  const [last] = reproductionsIn(out).slice(-1).map(resultIn);
  const columns = last?.kind === 'reproduction' ? last.report.columns : [];
  const isPart = columns.some(({ summary }) => basename(summary?.runDir ?? '') === basename(run));
  return isPart && last !== undefined ? last : resultIn(run);
}

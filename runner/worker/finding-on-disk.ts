import { ifPossible } from '../../base/if-possible.ts';
import type { RunSummary } from '../../reports/model/run-summary.ts';
import type { RunOptions } from '../settings/options.ts';
import { RunFolder, runsIn } from '../store/run-folder.ts';
import { readRunStatus } from '../store/run-status.ts';

/** The latest violation that a dead process left in `out`, in its record, report or history. */
export async function findingOnDisk(
  out: string,
  { since = '', options }: { readonly since?: string; readonly options?: RunOptions } = {},
): Promise<{ options: RunOptions; summary: RunSummary } | undefined> {
  const wanted = options === undefined ? undefined : textOf(options);
  for (const path of runsIn(out).reverse()) {
    const folder = new RunFolder(path);
    const record = ifPossible(() => readRunStatus(folder));
    if (record === undefined || record.startedAt < since) continue;
    if (wanted !== undefined && textOf(record.options) !== wanted) continue;
    const isDecided = record.state === 'finished' || record.verdict === 'invalid';
    const summary = isDecided ? record.summary : await checkHistory(folder);
    if (summary?.verdict === 'invalid') return { options: record.options, summary };
  }
  return undefined;
}

/** A run that ended early has added its end to its options, and one with scripts their checksums. */
function textOf(all: RunOptions): string {
  const { stopAtUs: _, scriptFiles: __, skippedFiles: ___, ...options } = all;
  return JSON.stringify(options);
}

/** Imported lazily: workers rarely die, and the checkers are large. */
async function checkHistory(folder: RunFolder): Promise<RunSummary | undefined> {
  const { checkPartialRun } = await import('../run/check-partial-run.ts');
  return (await checkPartialRun(folder))?.summary;
}

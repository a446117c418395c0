import { formatCommand } from '../../base/format-command.ts';
import { ifPossible } from '../../base/if-possible.ts';
import { UsageError } from '../../base/usage-error.ts';
import { type ComparedResult, compareResults } from '../../reports/comparison/compare.ts';
import { type ChartedRun, chartedRun } from '../../reports/comparison/comparison-data.ts';
import type { ResultComparison } from '../../reports/model/comparison.ts';
import { comparedRun } from '../../runner/compare/compared-run.ts';
import { comparisonPage, comparisonPath } from '../../runner/compare/comparison-page.ts';
import { readStoredReport } from '../../runner/report/stored-report.ts';
import { type OutFlags, outOf } from '../../runner/request/resolve.ts';
import { SoakFolder } from '../../runner/soak/folder/soak-folder.ts';
import { comparedSoak } from '../../runner/soak/nights/compared-soak.ts';
import { readFigures, sampledSeeds } from '../../runner/soak/nights/soak-figures.ts';
import { writeIndex } from '../../runner/soak/results-folder/write-index.ts';
import { readSoak } from '../../runner/soak/state/read-soak.ts';
import { findResult, type SavedResult } from './find-result.ts';
import { type Notify, savePage } from './write-page.ts';

const KINDS: Readonly<Record<SavedResult['kind'], string>> = {
  run: 'a run',
  soak: 'a soak',
  reproduction: 'a reproduction',
  sweep: 'a quota sweep',
  store: 'a results folder',
};

/** `wavetank report A B`: compares two saved results, and writes their page. */
export async function compareSaved(
  names: readonly [string, string],
  flags: OutFlags,
  notify: Notify,
): Promise<ResultComparison & { readonly page: string }> {
  const first = await findResult(names[0], flags);
  const second = await findResult(names[1], flags);
  if (first.kind !== second.kind || (first.kind !== 'run' && first.kind !== 'soak')) {
    throw new UsageError(
      `${first.folder} is ${KINDS[first.kind]}, and ${second.folder} is ${KINDS[second.kind]}: ` +
        `name two runs or two soaks. To open one of them: ${formatCommand('report', [first.folder])}`,
    );
  }
  const [a, b] = [readSide(first, notify), readSide(second, notify)];
  const comparison = compareResults(a.result, b.result);
  const out = await outOf(flags);
  const path = comparisonPath(out, comparison);
  const runs = a.charts && b.charts && ([a.charts, b.charts] as const);
  const html = comparisonPage(path, { comparison, ...(runs && { runs }) });
  const page = savePage(path, html, notify);
  // The index links to the new page. A read-only store has neither.
  if (page === path) ifPossible(() => writeIndex(out, [], notify));
  return { ...comparison, page };
}

function readSide(
  { kind, folder: path }: SavedResult,
  notify: Notify,
): { readonly result: ComparedResult; readonly charts?: ChartedRun } {
  const unfinished = `${path} has not ended; comparing its results so far`;
  if (kind === 'run') {
    const report = readStoredReport(path);
    if (report.running !== undefined) notify(unfinished);
    return { result: comparedRun(report), charts: chartedRun(report) };
  }
  const folder = SoakFolder.open(path);
  const { status, report, log } = readSoak(folder);
  if (status === 'running' || status === 'killed') notify(unfinished);
  // The history of a workflow has the summaries of a soak, but not its results log.
  const results = log();
  const runs =
    results.size > 0 ? sampledSeeds(results, folder.record.plan) : (readFigures(folder) ?? []);
  return { result: comparedSoak(folder, report, runs) };
}

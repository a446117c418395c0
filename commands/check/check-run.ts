import { UsageError } from '../../base/usage-error.ts';
import { compose, type HistoryChecker } from '../../checker/checker.ts';
import { WorkloadChecker } from '../../checker/workload-checker.ts';
import { outOf } from '../../runner/request/resolve.ts';
import { kindOf } from '../../runner/run/load-definitions.ts';
import { isForeign, labelOf } from '../../runner/settings/case-name.ts';
import type { RunOptions } from '../../runner/settings/options.ts';
import { findRun } from '../../runner/soak/find-run.ts';
import { readHistory } from '../../runner/store/history-files.ts';
import { type CheckedHistory, type CheckRequest, checkHistory } from './check-history.ts';
import { historyChunks } from './history-files.ts';

/**
 * Checks a saved run again, against its isolation level or the rules of its case.
 *
 * @param name a run folder, or `last`
 * @param request overrides the workload or model of the run
 */
export async function checkRun(name: string, request: CheckRequest): Promise<CheckedHistory> {
  const folder = findRun(await outOf({}), name);
  const { options, summary } = folder.readRecord();
  const checked = await checkAgain(folder.path, options, request);
  if (summary?.verdict !== 'invalid' || checked.verdict === 'invalid') return checked;
  const note = `the run itself was invalid, for a reason outside its history: ${summary.cause}`;
  return { ...checked, runVerdict: 'invalid', notes: [...checked.notes, note] };
}

async function checkAgain(
  path: string,
  options: RunOptions,
  request: CheckRequest,
): Promise<CheckedHistory> {
  if (isForeign(options.case) && request.workload !== undefined) {
    return checkHistory(path, historyChunks(path), request);
  }
  const checker = (await kindOf(options.case)).make(options).checker();
  if (!(checker instanceof WorkloadChecker)) return checkWith(checker, path, labelOf(options.case));
  // The model depends on the SQL dialect, which the first operation records.
  for await (const op of readHistory(path)) {
    checker.observe(op);
    break;
  }
  const { workload, model, hints } = checker;
  return checkHistory(path, historyChunks(path), {
    workload,
    model,
    // The tables of a case start empty.
    initialValue: { value: null },
    ...hints,
    ...request,
  });
}

async function checkWith(
  checker: HistoryChecker,
  file: string,
  workload: string,
): Promise<CheckedHistory> {
  const operations = { all: 0, ok: 0 };
  for await (const op of readHistory(file)) {
    checker.observe(op);
    operations.all++;
    if (op.outcome === 'ok') operations.ok++;
  }
  if (operations.all === 0) throw new UsageError(`${file}: no operations found`);
  const results = checker.conclude();
  const { verdict, cause } = compose(results);
  const invalid = results.filter((result) => result.verdict === 'invalid');
  return {
    file,
    workload,
    verdict,
    operations,
    problem: verdict === 'unknown' ? cause : '',
    anomalies: invalid.map(({ name, cause: text, ops }) => ({
      name,
      count: 1,
      text,
      reasons: [],
      witnesses: ops.map((position) => ({ position, process: -1, text: 'see the history' })),
    })),
    allowed: [],
    ruledOut: { weakest: [], stronger: [] },
    notes: [],
  };
}

import { compose, type HistoryChecker } from '../../checker/checker.ts';
import { WorkloadChecker } from '../../checker/workload-checker.ts';
import { kindOf } from '../../runner/run/load-definitions.ts';
import { isForeign, labelOf } from '../../runner/settings/case-name.ts';
import type { RunOptions } from '../../runner/settings/options.ts';
import { UsageError } from '../../runner/settings/usage-error.ts';
import { readHistory } from '../../runner/store/history-files.ts';
import { RunFolder } from '../../runner/store/run-folder.ts';
import { outOf } from '../flags/resolve.ts';
import { piecesOf } from './check-files.ts';
import { type CheckedHistory, type CheckRequest, checkHistory } from './check-history.ts';

/**
 * Judges a kept run anew, by the contract that its options give it, or by the rules of its case.
 *
 * @param name of a run folder, or `last`
 * @param request overrules the contract where it names a workload or a model
 */
export async function checkRun(name: string, request: CheckRequest): Promise<CheckedHistory> {
  const folder = RunFolder.find(await outOf({}), name);
  const { options, summary } = folder.readRecord();
  const checked = await judgeAnew(folder.path, options, request);
  if (summary?.verdict !== 'invalid' || checked.verdict === 'invalid') return checked;
  const note = `the run itself was invalid, by more than its history tells: ${summary.cause}`;
  return { ...checked, notes: [...checked.notes, note] };
}

async function judgeAnew(
  path: string,
  options: RunOptions,
  request: CheckRequest,
): Promise<CheckedHistory> {
  if (isForeign(options.case) && request.workload !== undefined) {
    return checkHistory(path, piecesOf(path), request);
  }
  const judge = (await kindOf(options.case)).make(options).checker();
  if (!(judge instanceof WorkloadChecker)) return judgedBy(judge, path, labelOf(options.case));
  // The model depends on whose SQL the servers spoke, which the first operation says.
  for await (const op of readHistory(path)) {
    judge.observe(op);
    break;
  }
  const { workload, model, hints } = judge;
  return checkHistory(path, piecesOf(path), { workload, model, ...hints, ...request });
}

async function judgedBy(
  judge: HistoryChecker,
  file: string,
  workload: string,
): Promise<CheckedHistory> {
  const operations = { all: 0, ok: 0 };
  for await (const op of readHistory(file)) {
    judge.observe(op);
    operations.all++;
    if (op.outcome === 'ok') operations.ok++;
  }
  if (operations.all === 0) throw new UsageError(`${file}: no operations found`);
  const results = judge.conclude();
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

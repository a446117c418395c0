import { count, counted } from '../../base/counted.ts';
import { formatCommand } from '../../base/format-command.ts';
import { UsageError } from '../../base/usage-error.ts';
import { type CheckResult, compose, type HistoryChecker } from '../../checker/checker.ts';
import { totalOf } from '../../checker/counters.ts';
import { GuardedChecker } from '../../checker/guarded-checker.ts';
import type { Op } from '../../checker/history.ts';
import { MAY_EXPLAIN } from '../../checker/missing-writes.ts';
import { anomaliesOf } from '../../checker/recorded/with-timestamps.ts';
import { COMPLETE_CHECK } from '../../checker/run-checks.ts';
import { TimestampChecker } from '../../checker/timestamps/of-run.ts';
import { SETUP, WorkloadChecker } from '../../checker/workload/workload-checker.ts';
import { caseFor } from '../../runner/phases/case-for.ts';
import type { OutFlags } from '../../runner/request/resolve.ts';
import { kindOf } from '../../runner/run/load-definitions.ts';
import { isForeign, labelOfRun } from '../../runner/settings/case-name.ts';
import type { RunOptions } from '../../runner/settings/options.ts';
import { targetOf } from '../../runner/settings/target.ts';
import { readHistory } from '../../runner/store/history-files.ts';
import { loggedLength } from '../../runner/store/invocation-log.ts';
import { PartialHistory } from '../../runner/store/partial-history.ts';
import { type RunStatus, readRunStatus, whyUnfinished } from '../../runner/store/run-status.ts';
import { runNamed } from '../shared/saved-run.ts';
import { type CheckedHistory, type CheckRequest, checkHistory } from './check-history.ts';
import { historyChunks } from './history-files.ts';

/**
 * Checks a saved run again, against its isolation level or the rules of its case.
 *
 * @param name a run folder, or `last`
 * @param request overrides the workload or model of the run
 */
export async function checkRun(
  name: string,
  request: CheckRequest,
  flags: OutFlags = {},
): Promise<CheckedHistory> {
  const folder = await runNamed(name, flags);
  const status = readRunStatus(folder);
  if (status.partialHistory) {
    const problem = `the history is incomplete: ${whyUnfinished(status) ?? 'its end was not saved'}`;
    return checkPart(folder.path, status, request, problem);
  }
  const truncation = await truncationOf(folder.path, status);
  if (truncation !== undefined) return checkPart(folder.path, status, request, truncation);
  const part = wasAborted(status) ? new PartialHistory(folder.path) : undefined;
  const checked = await checkAgain(folder.path, status.options, request, part);
  if (status.verdict !== 'invalid' || checked.verdict === 'invalid') return checked;
  const note = `the run itself was invalid, for a reason outside its history: ${status.cause}`;
  return { ...checked, runVerdict: 'invalid', notes: [...checked.notes, note] };
}

/** Undefined if the history has as many operations as the run's other files say it had. */
async function truncationOf(path: string, { summary }: RunStatus): Promise<string | undefined> {
  const least = Math.max(await loggedLength(path), totalOf(summary?.operations));
  let length = 0;
  for await (const _ of readHistory(path)) length++;
  if (length >= least) return undefined;
  return `the history is truncated: it has ${count(length)} of at least ${counted(least, 'operation')}`;
}

/** A partial history is never valid, and the violation that its run has saved decides. */
async function checkPart(
  path: string,
  status: RunStatus,
  request: CheckRequest,
  problem: string,
): Promise<CheckedHistory> {
  const { options } = status;
  const isEmpty = !(await hasWorkload(path));
  const checked = isEmpty
    ? historyOf([], { all: 0, ok: 0 }, path, labelOfRun(options))
    : await checkAgain(path, options, request, new PartialHistory(path));
  const invalid = { ...checked, verdict: 'invalid', problem: '' } as const;
  if (status.verdict === 'invalid') {
    return { ...invalid, notes: [...checked.notes, problem, `the run found: ${status.cause}`] };
  }
  if (checked.verdict === 'invalid') return { ...invalid, notes: [...checked.notes, problem] };
  if (!checked.problem.includes(MAY_EXPLAIN)) return { ...checked, verdict: 'unknown', problem };
  const { isSimulated } = targetOf(options);
  const advice = isSimulated ? [`to decide: ${formatCommand('replay', [path])}`] : [];
  return { ...checked, problem, notes: [...checked.notes, checked.problem, ...advice] };
}

/** A run that is aborted saves its verdict, but does not wait for its operations. */
function wasAborted({ summary }: RunStatus): boolean {
  if (summary === undefined) return false;
  const complete = summary.checks.find(({ name }) => name === COMPLETE_CHECK.name);
  return summary.aborted === true || (complete?.verdict === 'unknown' && !summary.endedEarly);
}

async function checkerOf(options: RunOptions): Promise<HistoryChecker> {
  return caseFor(options, await kindOf(options.case)).checker();
}

async function hasWorkload(path: string): Promise<boolean> {
  for await (const { f } of readHistory(path)) if (f !== SETUP) return true;
  return false;
}

async function firstOperation(path: string): Promise<Op | undefined> {
  for await (const op of readHistory(path)) return op;
  return undefined;
}

async function checkAgain(
  path: string,
  options: RunOptions,
  request: CheckRequest,
  part: PartialHistory | undefined,
): Promise<CheckedHistory> {
  const checked = await checkValues(path, options, request, part);
  // The rules on timestamps are those of the run's own workload and isolation level.
  if (isForeign(options.case) || request.workload || request.model) return checked;
  const { keys } = caseFor(options, await kindOf(options.case));
  if (keys === undefined) return checked;
  const timestamps = new TimestampChecker(keys);
  for await (const op of readHistory(path)) timestamps.observe(op);
  const found = anomaliesOf(timestamps.replay);
  if (found.length === 0) return checked;
  return {
    ...checked,
    verdict: 'invalid',
    problem: '',
    anomalies: [...checked.anomalies, ...found],
  };
}

async function checkValues(
  path: string,
  options: RunOptions,
  request: CheckRequest,
  part: PartialHistory | undefined,
): Promise<CheckedHistory> {
  const chunks = part ? linesOf(part.all()) : historyChunks(path);
  if (isForeign(options.case) && request.workload !== undefined) {
    return checkHistory(path, chunks, request, part);
  }
  const checker = await checkerOf(options);
  if (!(checker instanceof WorkloadChecker))
    return checkWith(new GuardedChecker(checker, options.case), path, labelOfRun(options), part);
  // The model depends on the SQL dialect, which the first operation records.
  const first = await firstOperation(path);
  if (first !== undefined) checker.observe(first);
  const { workload, model, hints } = checker;
  // The tables of a case start empty.
  const ofCase = { workload, model, initialValue: { value: null }, ...hints };
  return checkHistory(path, chunks, { ...ofCase, ...request }, part);
}

async function* linesOf(history: AsyncIterable<Op>): AsyncGenerator<Uint8Array> {
  for await (const op of history) yield Buffer.from(`${JSON.stringify(op)}\n`);
}

async function checkWith(
  checker: HistoryChecker,
  file: string,
  workload: string,
  part: PartialHistory | undefined,
): Promise<CheckedHistory> {
  const operations = { all: 0, ok: 0 };
  for await (const op of part?.all() ?? readHistory(file)) {
    checker.observe(op);
    operations.all++;
    if (op.outcome === 'ok') operations.ok++;
  }
  if (operations.all === 0) throw new UsageError(`${file}: no operations found`);
  return historyOf(checker.conclude(part), operations, file, workload);
}

function historyOf(
  results: readonly CheckResult[],
  operations: CheckedHistory['operations'],
  file: string,
  workload: string,
): CheckedHistory {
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

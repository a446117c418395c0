import { runCheck } from '../../checker/check.ts';
import { type CheckResult, compose } from '../../checker/checker.ts';
import { GuardedChecker } from '../../checker/guarded-checker.ts';
import type { Op } from '../../checker/history.ts';
import { comparisonIn, failureIn } from '../../checker/quota/from-history.ts';
import { RunContract } from '../../checker/quota/run-contract.ts';
import { CatalogueChecks } from '../../checker/rows/catalogue-checks.ts';
import { COMPLETE_CHECK } from '../../checker/run-checks.ts';
import { TimestampChecker } from '../../checker/timestamps/of-run.ts';
import type { FaultPlan } from '../../nemesis/plan/plan.ts';
import type { RunReport } from '../../reports/model/run-report.ts';
import { caseFor } from '../phases/case-for.ts';
import { acceptExpected } from '../phases/expected-violations.ts';
import type { PhasesResult } from '../phases/input-and-result.ts';
import { bucketLengthUs, SeriesCollector, Tally } from '../phases/series.ts';
import { composeReport } from '../report/compose-report.ts';
import { render, withExistingPage } from '../report/render.ts';
import { planUntil } from '../settings/decide-plan.ts';
import type { RunOptions } from '../settings/options.ts';
import { isOpenEnded, withEnd } from '../settings/run-length.ts';
import { targetOf } from '../settings/target.ts';
import { writePlan } from '../settings/write-yaml.ts';
import { formerNames } from '../signatures/former-names.ts';
import { type LogStore, windowOf } from '../store/log-files.ts';
import { LogSample } from '../store/log-sample.ts';
import { PartialHistory } from '../store/partial-history.ts';
import { FILES, type RunFolder } from '../store/run-folder.ts';
import { latestReport, plannedIn } from '../store/run-status.ts';
import { StoreError } from '../store/store-error.ts';
import { type Loaded, loadDefinitions } from './load-definitions.ts';

const PROCESS_DIED = 'the process died before the run ended';
const LEFT_OPEN =
  'the run was killed, so only its stored history was checked; that leaves open what the ' +
  'final reads and audits show, such as a lost write or a cluster that does not recover';

/** The log files survive, but the virtual times of their lines were lost with the process. */
const NO_LOGS: LogStore = { add() {}, sample: new LogSample(), window: () => windowOf([], 0) };

/**
 * Checks the history of a run whose process died. A violation in it gets a report in the run's
 * folder. Returns undefined if there is none.
 */
export async function checkPartialRun(folder: RunFolder): Promise<RunReport | undefined> {
  const loaded = await definitionsOf(folder);
  const workload = caseFor(loaded.options, loaded.kind);
  const result = await checkHistory(folder, workload, loaded.options, PROCESS_DIED);
  if (compose(result.checks).verdict !== 'invalid') return undefined;
  return saveResult(folder, loaded.options, workload, result);
}

/**
 * Gives a killed run on real servers the verdict of its stored history. What its latest report has
 * found stays, also if only the servers' logs or exits have shown it.
 */
export async function concludeKilledRun(folder: RunFolder): Promise<RunReport> {
  const { options, kind } = await definitionsOf(folder);
  const workload = caseFor(options, kind);
  const result = await checkHistory(folder, workload, options, LEFT_OPEN);
  const latest = latestReport(folder);
  if (latest === undefined) return saveResult(folder, options, workload, result);
  const { nodes, phases, faults, contract = result.contract } = latest;
  const violated = latest.checks.filter(({ verdict }) => verdict === 'invalid') as CheckResult[];
  const others = result.checks.filter(({ name }) => !violated.some((one) => one.name === name));
  return saveResult(folder, options, workload, {
    ...result,
    nodes,
    phases,
    faults,
    ...(contract && { contract }),
    planStartUs: phases[0]?.untilUs ?? 0,
    checks: [...others, ...violated],
  });
}

/** A history is checked without its scripts, which may have changed since. */
function definitionsOf(folder: RunFolder): Promise<Loaded> {
  const { options } = folder.readRecord();
  return loadDefinitions(options.scriptFiles ? { ...options, sqlScripts: [] } : options);
}

async function saveResult(
  folder: RunFolder,
  options: RunOptions,
  workload: ReturnType<typeof caseFor>,
  result: Omit<PhasesResult, 'plan'>,
): Promise<RunReport> {
  const { options: recorded, versions } = folder.readRecord();
  const { isSimulated, product } = targetOf(options);
  const latest = latestReport(folder);
  // Only open servers tell which faults can aim at them, so their plan is not generated again.
  const plan = isSimulated ? planUntil(options, result.simulatedUs) : plannedIn(latest);
  const report = await composeReport({
    options,
    result: { ...result, plan },
    versions,
    case: workload,
    logs: NO_LOGS,
    wallSeconds: 0,
    peakMemoryBytes: 0,
    version: latest?.summary.profile ?? (isSimulated ? options.profile : product),
    find: (indices) => operations(folder, new Set(indices)),
    paths: { folder: folder.path, html: folder.file(FILES.html), plan: folder.file(FILES.plan) },
  });
  const ended = withEnd(recorded, result.simulatedUs);
  return save(
    folder,
    report,
    ended,
    isOpenEnded(options) && options.plan === undefined ? plan : undefined,
  );
}

/**
 * Writes the report if it can: a full disk may have ended the run, but the violation counts.
 *
 * @param plan only of an open-ended run, which would have saved it at its end
 */
function save(
  folder: RunFolder,
  report: RunReport,
  options: RunOptions,
  plan?: FaultPlan,
): RunReport {
  try {
    folder.writeRecord({
      ...folder.readRecord(),
      options,
      summary: report.summary,
      partialHistory: true,
    });
    if (plan !== undefined) folder.write(FILES.plan, writePlan(plan));
    return render(folder, report);
  } catch (error) {
    if (!(error instanceof StoreError)) throw error;
    return withExistingPage(folder, report);
  }
}

async function checkHistory(
  folder: RunFolder,
  workload: ReturnType<typeof caseFor>,
  { runTimeUs, expectedFindings, memory }: RunOptions,
  abortReason: string,
): Promise<Omit<PhasesResult, 'plan'>> {
  const checker = new GuardedChecker(workload.checker(), workload.name);
  const timestamps = workload.keys && new TimestampChecker(workload.keys);
  const catalogue = new CatalogueChecks();
  const tally = new Tally(workload.name);
  const series = new SeriesCollector(bucketLengthUs(runTimeUs));
  const quota = new RunContract({
    version: latestReport(folder)?.summary.profile,
    expectedFindings,
    aliasesOf: formerNames,
    expectsKnownPanic: memory.knownPanic === 'expect',
  });
  let simulatedUs = 0;
  const history = new PartialHistory(folder.path);
  for await (const op of history.completed()) {
    checker.observe(op);
    timestamps?.observe(op);
    const record = comparisonIn(workload.name, op) ?? failureIn(op);
    if (record !== undefined) quota.observe(record, op.invokedAtUs, op.completedAtUs);
    catalogue.observe(op);
    tally.add(op);
    series.add(op);
    simulatedUs = op.completedAtUs;
  }
  for (const op of history.inFlight) checker.observe(op);
  return {
    phases: [],
    nodes: [],
    faults: [],
    planStartUs: 0,
    tally,
    catalogue,
    simulatedUs,
    events: 0,
    hash: '',
    crashed: false,
    series: series.until(simulatedUs),
    pressure: quota.pressure,
    contract: quota.summary(undefined),
    checks: [
      runCheck(COMPLETE_CHECK, { phases: 0, abortReason }),
      // The faults were not recorded, so only a violation can be trusted.
      ...[...quota.results(), ...catalogue.judge([])].filter(
        ({ verdict }) => verdict === 'invalid',
      ),
      ...checker.conclude(history),
      ...(timestamps?.conclude() ?? []),
    ].map((check) => acceptExpected(check, expectedFindings)),
  };
}

async function operations({ path }: RunFolder, wanted: ReadonlySet<number>): Promise<Op[]> {
  const found: Op[] = [];
  for await (const op of new PartialHistory(path).all()) if (wanted.has(op.index)) found.push(op);
  return found;
}

import { compose, type VerdictKind } from '../../checker/checker.ts';
import type { LogLine, RunReport } from '../../reports/model/run-report.ts';
import type { RunSummary } from '../../reports/model/run-summary.ts';
import { stoppedAt } from '../phases/early-end.ts';
import type { PhasesInput, PhasesResult } from '../phases/input-and-result.ts';
import { composeReport } from '../report/compose-report.ts';
import { render, withExistingPage } from '../report/render.ts';
import type { RunOptions } from '../settings/options.ts';
import { writePlan } from '../settings/write-yaml.ts';
import { HISTORY } from '../store/read/history.ts';
import type { RunRecord } from '../store/read/record.ts';
import { FILES, RunFolder } from '../store/run-folder.ts';
import { RunMarker } from '../store/run-marker.ts';
import { StoreError } from '../store/store-error.ts';
import { versions } from '../store/version.ts';
import { type ExplainRequest, isInterrupted } from './explain-failure.ts';
import { rejectOversizedLedger } from './ledger-size.ts';
import { LiveReport } from './live-report.ts';
import { type Loaded, loadDefinitions } from './load-definitions.ts';
import { openRun, type RunPlacement } from './open-run.ts';
import { RunObserver } from './run-observer.ts';

/**
 * The runner brings a case, a nemesis and a cluster together.
 *
 * ```
 *   flags ─┐                          ┌─ cluster ─┐
 *   file  ─┼─▶ options ─▶ assemble ───┼─ case     ├─▶  phases  ─▶ report ─▶ files, page, terminal
 *   preset ┘                          └─ plan    ─┘       │
 *                                                         └─▶ history, logs, as they come
 * ```
 *
 * 1. `settings.ts` is the table of all settings; the flags and the keys of the file are derived from it.
 * 2. `options.ts` resolves every default: equal options give equal runs.
 * 3. `assemble.ts` builds a cluster, a case and a plan from them, `run-phases.ts` runs the phases,
 *    and `inject.ts` executes the plan. Nothing up to here uses files or wall time.
 * 4. `run-observer.ts` saves the history and the logs during the run, and ends it on wall time or
 *    when resources run short. This file saves the report; `run-folder.ts` has the layout.
 * 5. `replay.ts` repeats a run, and compares the two. It saves only the verdict of a killed one.
 */

/** A run on Node: its options, its folder and its listeners. */
export interface NodeRunRequest extends ExplainRequest, RunPlacement {
  readonly options: RunOptions;
  /** Rewrites the report every few seconds while the run goes on, not only after a violation. */
  readonly isLive?: boolean;
  /** Writes no report if the run is valid, for a caller that then deletes the folder. */
  readonly discardsValid?: boolean;
  /** Called once the verdict is on disk, before the report is rendered. */
  onVerdict?(summary: RunSummary): void;
  /** Called with a write error that is not thrown because the run is invalid. */
  unwritable?(error: StoreError): void;
}

/**
 * Runs a case and saves everything in a new folder. The verdict is on disk before anything
 * is rendered. Throws a `StoreError` when the folder cannot be written, unless the run is invalid:
 * a violation counts even if it cannot be saved.
 */
export async function run(request: NodeRunRequest): Promise<RunReport> {
  const startedMs = performance.now();
  rejectOversizedLedger(request.options);
  const loaded = await loadDefinitions(request.options, request.given);
  const record = newRecord(loaded.options);
  const folder = RunFolder.create(request.out, record.options, record.startedAt);
  const marker = new RunMarker(folder);
  try {
    folder.writeRecord(record);
    return await runInFolder(request, { loaded, record, folder, marker, startedMs });
  } finally {
    marker.remove();
  }
}

/** A run that has its folder. */
interface Started {
  readonly loaded: Loaded;
  readonly record: RunRecord;
  readonly folder: RunFolder;
  readonly marker: RunMarker;
  readonly startedMs: number;
}

async function runInFolder(request: NodeRunRequest, started: Started): Promise<RunReport> {
  const { loaded, folder, marker } = started;

  const observer = new RunObserver(folder, request);
  const { input, options, execute, explain, compare } = await openRun(
    loaded,
    folder,
    observer,
    request,
  );
  let record = { ...started.record, options };
  const reportOf = (result: PhasesResult): Promise<RunReport> =>
    reportIn({ ...started, record }, observer, input, result);
  const { isLive = false, isBrief, progress } = request;
  if (!isBrief) observer.liveReport = new LiveReport(folder, reportOf, progress.say, isLive);
  observer.onEarlyEnd = (end) => {
    record = { ...record, options: stoppedAt(record.options, end) };
  };
  const executed = await execute((...late) =>
    saveLate(request, { ...started, record }, input, ...late),
  );
  if (input.rate) {
    const caseOverrides = { ...options.caseOverrides, transfersPerSecond: input.rate.settled };
    record = { ...record, options: { ...record.options, caseOverrides } };
  }
  const write = tolerantWriter(compose(executed.checks).verdict, request);
  await write(() => observer.close());
  if (observer.hasFailed) record = { ...record, partialHistory: true };
  const saveSoFar = async (soFar: PhasesResult): Promise<void> => {
    const draft = await reportOf(soFar);
    await write(() => folder.writeRecord({ ...record, summary: draft.summary }));
    request.onVerdict?.(draft.summary);
    await write(() => render(folder, draft));
  };
  const say = progress.comparing ?? progress.say;
  const control = {
    say,
    stopping: () => isInterrupted(request),
    save: saveSoFar,
    timeLimit: request.timeLimit,
  };
  const result = (await compare?.(executed, { options: record.options, ...control })) ?? executed;
  const report = await reportOf(result);
  marker.releaseSpace();
  // A given plan keeps its `every`, with which the printed command gives the same trace.
  if (input.generator && !record.options.plan)
    await write(() => folder.write(FILES.plan, writePlan(result.plan)));
  await write(() => folder.writeRecord({ ...record, summary: report.summary }));
  request.onVerdict?.(report.summary);
  const hasLabels = report.summary.violations?.some(({ label }) => label);
  if (request.discardsValid && report.summary.verdict === 'valid' && !hasLabels) {
    return withExistingPage(folder, report);
  }
  await write(() => {
    if (result.checkpoints !== undefined) folder.writeCheckpoints(result.checkpoints);
    folder.writeJson(FILES.metrics, report.series);
  });
  const save = async (draft: RunReport): Promise<RunReport> =>
    (await write(() => render(folder, draft))) ?? withExistingPage(folder, draft);
  const saved = await save(report);
  const explained = await explain(report, record.options, request);
  if (explained === undefined) return saved;
  await write(() => folder.writeRecord({ ...folder.readRecord(), summary: explained.summary }));
  return save(explained);
}

function reportIn(
  { record, folder, startedMs }: Started,
  observer: RunObserver,
  input: PhasesInput,
  result: PhasesResult,
): Promise<RunReport> {
  const { history, logs } = observer;
  return composeReport({
    options: record.options,
    result,
    logs,
    case: input.case,
    version: input.version,
    versions: record.versions,
    wallSeconds: (performance.now() - startedMs) / 1000,
    peakMemoryBytes: observer.peakMemoryBytes(),
    find: (indices) => history.find(indices),
    paths: { folder: folder.path, html: folder.file(FILES.html), plan: folder.file(FILES.plan) },
  });
}

/** The soak may have deleted the folder of the valid run, so its new result gets another. */
async function saveLate(
  request: NodeRunRequest,
  started: Started,
  input: PhasesInput,
  result: PhasesResult,
  lines: readonly LogLine[],
): Promise<void> {
  const record: RunRecord = { ...newRecord(started.record.options), partialHistory: true };
  const folder = RunFolder.create(request.out, record.options, record.startedAt);
  // The record makes the folder Wavetank's own, so that its logs can be rotated.
  folder.writeRecord(record);
  const observer = new RunObserver(folder, request);
  for (const line of lines) observer.log(line);
  await observer.close();
  const report = await reportIn({ ...started, folder }, observer, input, result);
  folder.write(FILES.plan, writePlan(input.plan));
  folder.writeRecord({ ...record, summary: report.summary });
  await render(folder, report);
}

/** Wraps the writes of a finished run. For an invalid run, the first error is only reported. */
function tolerantWriter(verdict: VerdictKind, request: NodeRunRequest) {
  let isReported = false;
  return async <T>(action: () => Promise<T> | T): Promise<T | undefined> => {
    try {
      return await action();
    } catch (error) {
      if (verdict !== 'invalid' || !(error instanceof StoreError)) throw error;
      if (!isReported) request.unwritable?.(error);
      isReported = true;
      return undefined;
    }
  };
}

/** The record of a run before it starts. */
function newRecord(options: RunOptions): RunRecord {
  return {
    schema: 'wavetank.record/1',
    historyFormat: HISTORY.current,
    startedAt: new Date().toISOString(),
    versions: versions(),
    platform: `${process.platform} ${process.arch}`,
    options,
  };
}

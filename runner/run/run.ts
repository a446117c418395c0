import { setImmediate } from 'node:timers/promises';
import { compose, type VerdictKind } from '../../checker/checker.ts';
import type { RunReport, RunSummary } from '../../reports/model/run-report.ts';
import { composeReport } from '../report/compose-report.ts';
import { render, withExistingPage } from '../report/render.ts';
import { retrace, suspectsOf } from '../report/retrace.ts';
import type { RunOptions } from '../settings/options.ts';
import { writePlan } from '../settings/write-yaml.ts';
import { HistoryFiles } from '../store/history-files.ts';
import { LogFiles } from '../store/log-files.ts';
import { FILES, RunFolder, type RunRecord } from '../store/run-folder.ts';
import { StoreError } from '../store/store-error.ts';
import { versions } from '../store/version.ts';
import { assemble } from './assemble.ts';
import { checkPartialRun } from './check-partial-run.ts';
import { spareMemory } from './compiler.ts';
import { type Given, type Loaded, loadDefinitions } from './load-definitions.ts';
import type { Progress } from './progress.ts';
import { simulateOnNode } from './simulate-on-node.ts';
import type { Observer, SimulationInput, SimulationResult } from './simulation.ts';

/**
 * The runner brings a case, a nemesis and a cluster together.
 *
 * ```
 *   flags ─┐                          ┌─ cluster ─┐
 *   file  ─┼─▶ options ─▶ assemble ───┼─ case     ├─▶ simulate ─▶ report ─▶ files, page, terminal
 *   preset ┘                          └─ plan    ─┘       │
 *                                                         └─▶ history, logs, as they come
 * ```
 *
 * 1. `settings.ts` is the table of everything that can be set; flags and `config.ts` read by it.
 * 2. `options.ts` leaves nothing open: equal options are equal runs.
 * 3. `assemble.ts` makes a cluster, a case and a plan of them, `simulate.ts` runs these through the
 *    phases, and `inject.ts` carries out the plan. Nothing up to here knows files or wall time.
 * 4. This file keeps the output: `history-files.ts` and `log-files.ts` while it runs,
 *    `compose-report.ts` at the end, `run-folder.ts` for where it all lies.
 * 5. `replay.ts` does the same again without keeping anything, and compares the traces.
 */

/** Time that a second run may take; wall ms. */
const RETRACE_MS = 60_000;

/** Time between two flushes of buffered output to the operating system; wall ms. */
const FLUSH_MS = 100;

/** A run on Node: its options, its folder and its listeners. */
export interface RunRequest {
  readonly options: RunOptions;
  /** A case and nemeses that a program defines, instead of names or files in the options. */
  readonly given?: Given;
  readonly out: string;
  readonly progress: Progress;
  /** A failure is not run again to be shown step by step, since nobody reads the report. */
  readonly isBrief?: boolean;
  /** Real servers are waited for, and left as they were found. */
  readonly isUnattended?: boolean;
  /** Whether the person has had enough. */
  stopping(): boolean;
  /** Told of the verdict when it is on disk; the report is still to be rendered. */
  judged?(summary: RunSummary): void;
  /** Told of the write that failed in a run that is invalid all the same. */
  unwritable?(error: StoreError): void;
}

/** Drains for each turn of Node's event loop, which serves signals, timers and sockets. */
const TURN_EVERY = 64;
let drains = 0;

/**
 * Lets user code run until it waits for the cluster again. It waits for promises only, and Node
 * comes to its next tick when none of them has anything left to do: a turn of the event loop, which
 * asks the operating system, would be no more and costs several times as much.
 */
export function drain(): Promise<void> {
  if (++drains % TURN_EVERY === 0) return setImmediate();
  return new Promise((resolve) => process.nextTick(resolve));
}

/**
 * Runs a case and keeps everything in a folder of its own. The verdict is on disk before anything
 * is rendered. Throws a `StoreError` when the folder cannot be written, unless the run is invalid:
 * a violation counts, whether there is room for it or not.
 */
export async function run(request: RunRequest): Promise<RunReport> {
  const startedMs = performance.now();
  const loaded = await loadDefinitions(request.options, request.given);
  const { options } = loaded;
  const record = newRecord(options);
  const folder = RunFolder.create(request.out, options, record.startedAt);
  folder.writeJson(FILES.run, record);
  const history = new HistoryFiles(folder.path);
  const logs = new LogFiles(folder.file(FILES.logs));
  const memory = new PeakMemory();
  const watch = observer(request, history, logs, memory);
  const input = await inputOf(loaded, watch, request.isUnattended).catch((error: unknown) => {
    folder.discard();
    throw error;
  });
  folder.write(FILES.plan, writePlan(input.plan));
  let result: SimulationResult;
  try {
    result = await simulateOnNode(input);
  } catch (error) {
    await input.cluster.stop();
    return rescue(folder, error, request);
  }
  const keep = keeper(compose(result.checks).verdict, request);
  await keep(() => history.close());
  await keep(() => logs.close());
  const report = await composeReport({
    options,
    result,
    logs,
    case: input.case,
    plan: input.plan,
    version: input.version,
    versions: record.versions,
    wallSeconds: (performance.now() - startedMs) / 1000,
    peakMemoryBytes: memory.look(),
    find: (indices) => history.find(indices),
    paths: { folder: folder.path, html: folder.file(FILES.html), plan: folder.file(FILES.plan) },
  });
  await keep(() => folder.writeJson(FILES.run, { ...record, summary: report.summary }));
  request.judged?.(report.summary);
  await keep(() => {
    if (input.evidence !== undefined) folder.writeCheckpoints(input.evidence.checkpoints);
    folder.writeJson(FILES.metrics, report.series);
  });
  const save = async (draft: RunReport): Promise<RunReport> =>
    (await keep(() => render(folder, draft))) ?? withExistingPage(folder, draft);
  const saved = await save(report);
  const retraced = await retraceFailure(report, loaded, request);
  return retraced === undefined ? saved : save({ ...report, retraced });
}

/** Runs a failure again to listen to its transactions, if that takes no longer than a minute. */
async function retraceFailure(
  report: RunReport,
  { options, kind }: Loaded,
  { progress, stopping, isBrief = false }: RunRequest,
): Promise<RunReport['retraced']> {
  const { worst } = report.memory ?? {};
  const statement = worst?.isCulprit === true ? worst : undefined;
  const ops = statement === undefined ? suspectsOf(report) : [];
  const hasSuspect = ops.length > 0 || statement !== undefined;
  if (isBrief || !hasSuspect || options.target !== undefined || stopping()) return undefined;
  // A second cluster takes as much memory again: none is made for a failure far out of reach.
  const { wallSeconds, simulatedSeconds } = report.summary;
  const virtualMs = (statement?.endedUs ?? ops[0]?.completedAtUs ?? 0) / 1000;
  if (virtualMs * (wallSeconds / simulatedSeconds) > 5 * RETRACE_MS) return undefined;
  progress.say('running it again up to the failure, to show that step by step');
  const untilMs = performance.now() + RETRACE_MS;
  const isOver = (): boolean => stopping() || performance.now() > untilMs;
  return retrace({ options, kind, ops, statement, stopping: isOver }, drain);
}

/** The report on a run whose history filled the disk; throws if it has no violation. */
async function rescue(folder: RunFolder, error: unknown, request: RunRequest): Promise<RunReport> {
  const found =
    error instanceof StoreError ? await checkPartialRun(folder, request.given) : undefined;
  if (found === undefined) throw error;
  request.unwritable?.(error as StoreError);
  return found;
}

/** Writes one more part of a finished run; only the first failure is told. */
function keeper(verdict: VerdictKind, request: RunRequest) {
  let told = false;
  return async <T>(write: () => Promise<T> | T): Promise<T | undefined> => {
    try {
      return await write();
    } catch (error) {
      if (verdict !== 'invalid' || !(error instanceof StoreError)) throw error;
      if (!told) request.unwritable?.(error);
      told = true;
      return undefined;
    }
  };
}

/**
 * The largest resident memory seen while a run lasts. The system's own maximum would be that of all
 * runs that the process has had.
 */
class PeakMemory {
  private bytes = 0;

  look(): number {
    this.bytes = Math.max(this.bytes, process.memoryUsage.rss());
    return this.bytes;
  }
}

/** Everything that a run needs, where it is to take place. */
async function inputOf(
  { options, kind }: Loaded,
  observer: Observer,
  isUnattended?: boolean,
): Promise<SimulationInput> {
  if (options.target === undefined) return assemble(options, observer, drain, kind);
  const { assembleTarget } = await import('../target/assemble-target.ts');
  return assembleTarget(options, observer, kind, isUnattended);
}

/** The record of a run before it starts. */
function newRecord(options: RunOptions): RunRecord {
  return {
    schema: 'wavetank.record/1',
    startedAt: new Date().toISOString(),
    versions: versions(),
    platform: `${process.platform} ${process.arch}`,
    options,
  };
}

function observer(
  request: RunRequest,
  history: HistoryFiles,
  logs: LogFiles,
  memory: PeakMemory,
): Observer {
  const { progress } = request;
  let flushedMs = performance.now();
  return {
    operation: (op) => history.append(op),
    log: (line) => logs.add(line),
    say: (text) => progress.say(text),
    stopping: () => request.stopping(),
    step(state) {
      progress.update(state);
      const ms = performance.now();
      if (ms - flushedMs < FLUSH_MS) return;
      flushedMs = ms;
      history.flush();
      logs.flush();
      spareMemory(memory.look());
    },
  };
}

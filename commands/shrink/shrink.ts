import { existsSync, readFileSync } from 'node:fs';
import type { RunReport } from '../../reports/model/run-report.ts';
import type { Anomaly, ShrinkReport } from '../../reports/model/shrink-report.ts';
import { render } from '../../runner/report/render.ts';
import { loadDefinitions } from '../../runner/run/load-definitions.ts';
import { decidePlan } from '../../runner/settings/decide-plan.ts';
import { DEFAULTS } from '../../runner/settings/defaults.ts';
import { UsageError } from '../../runner/settings/usage-error.ts';
import { repeatableRecord } from '../../runner/store/repeatable-record.ts';
import { FILES, type RunFolder } from '../../runner/store/run-folder.ts';
import { writeShrinkReport, writeShrunkRun } from '../../runner/store/shrunk-files.ts';
import type { WorkerProgram } from '../../runner/worker/worker-process.ts';
import { anomalyOf } from './anomaly.ts';
import { contributionsTo } from './contributions.ts';
import type { FailingRun, FirstFailing } from './failing-run.ts';
import { pointOfNoReturn } from './point-of-no-return.ts';
import { reduce } from './reduce.ts';
import { sizeOfRun } from './reduce-load.ts';
import { Trials } from './trials.ts';

/**
 * The smallest run that fails as a kept one did.
 *
 * ```
 *   kept run ──▶ reduce.ts: something left out ──▶ trials.ts: does it still fail? ──▶ a plan,
 *                    ▲                                  │ yes: on from there          a config,
 *                    └──────────────────────────────────┘                             a table
 * ```
 *
 * 1. The run is ended just after its first violation, so that all other trials are short.
 * 2. `reductions.ts` proposes smaller runs, the simplest first: fewer faults, clients and rows,
 *    less time, fewer nodes, fewer operations. One that fails is the new best, and it begins again.
 * 3. `point-of-no-return.ts` looks for the moment from which on it fails in any course of events.
 * 4. `contributions.ts` leaves out each remaining part, and looks for the values from which on its
 *    numbers matter.
 * 5. Only a run with the same anomaly counts as failing: the same check, and the same assertion if
 *    the check is about those of the cluster.
 */

/** Of its time a part is kept for the point of no return, and then for the table. */
const SHARE_OF_REDUCTION = 0.65;
const SHARE_BEFORE_TABLE = 0.85;
/** The faults are in the plan. */
const NO_NEMESES = { nemeses: [], nemesisMode: DEFAULTS.nemesisMode } as const;
/** Workers need a moment to end; wall ms. */
const MARGIN_MS = 1000;

/** The run to shrink, the time for it, and the workers. */
interface ShrinkRequest {
  readonly folder: RunFolder;
  /** Wall time, in ms. */
  readonly budgetMs: number;
  /** Workers at a time. */
  readonly jobs: number;
  readonly program: WorkerProgram;
  /** Aborted when the person has had enough: the smallest run so far is kept. */
  readonly stop: AbortSignal;
  /** Told of each smaller run that still fails. */
  readonly smaller: (run: FailingRun) => void;
  /** Told why the page of the run could not show the result. */
  readonly tell: (text: string) => void;
}

/**
 * Shrinks a kept run and keeps the result in its folder. Undefined if the run does not fail again.
 * Throws a `UsageError` for a run that did not fail, or cannot be run again.
 */
export async function shrink(request: ShrinkRequest): Promise<ShrinkReport | undefined> {
  const { folder, budgetMs, stop, smaller, tell } = request;
  const startedMs = performance.now();
  const { start, anomaly } = await failureIn(folder);
  const trials = new Trials({ ...request, anomaly });
  const time = budgetMs - MARGIN_MS;
  const reducing = timeLimit(stop, time * SHARE_OF_REDUCTION);
  const branching = timeLimit(stop, time * SHARE_BEFORE_TABLE);
  const explaining = timeLimit(stop, time);
  const firstFailing: FirstFailing = async (candidates) => {
    const found = await trials.firstFailing(candidates, reducing);
    if (found !== undefined) smaller(found);
    return found;
  };
  try {
    const best = await reduce(start, firstFailing);
    const ending = stop.aborted ? 'stopped' : reducing.aborted ? 'time' : 'complete';
    if (best === start && (await trials.firstFailing([start.options], explaining)) === undefined) {
      return undefined;
    }
    const paths = writeShrunkRun(folder.path, best.options);
    const noReturn = await pointOfNoReturn(best, anomaly, (branch) =>
      trials.answerTo(best.options, branching, branch),
    );
    const contributions = await contributionsTo(best.options, anomaly, (options) =>
      trials.answerTo(options, explaining),
    );
    const report: ShrinkReport = {
      schema: 'wavetank.shrink/1',
      ...anomaly,
      run: folder.path,
      ending,
      before: sizeOfRun(start),
      after: sizeOfRun(best),
      contributions,
      ...(noReturn === undefined ? {} : { noReturn }),
      trials: trials.count,
      wallSeconds: (performance.now() - startedMs) / 1000,
      ...paths,
    };
    writeShrinkReport(report);
    const kept = reportOf(folder);
    if (kept !== undefined)
      render(folder, kept).summary.warnings?.forEach((text) => void tell(text));
    return report;
  } finally {
    await trials.close();
  }
}

/** A kept run that failed, and how. */
interface KeptFailure {
  readonly start: FailingRun;
  readonly anomaly: Anomaly;
}

/** The run as it is kept, its faults spelt out. */
async function failureIn(folder: RunFolder): Promise<KeptFailure> {
  const { options, summary } = repeatableRecord(folder);
  if (options.target !== undefined) {
    throw new UsageError(
      `${folder.path}: the run took place on ${options.target}, where nothing happens twice: ` +
        'only runs of the simulated cluster can be shrunk',
    );
  }
  const anomaly = summary && anomalyOf(summary);
  if (summary === undefined || anomaly === undefined) {
    const ending = summary === undefined ? 'was killed before its end' : `ended ${summary.verdict}`;
    throw new UsageError(`${folder.path}: the run ${ending}: there is no failure to shrink`);
  }
  const { ok, fail, info } = summary.operations;
  const loaded = await loadDefinitions(options);
  const brokeAtUs = momentOf(folder, anomaly);
  // Spelt out, since only the definition of a case knows how many clients it has.
  const { concurrency } = loaded.kind.defaults(options);
  const caseOverrides = { concurrency, ...options.caseOverrides };
  const start: FailingRun = {
    options: { ...options, ...NO_NEMESES, caseOverrides, plan: decidePlan(loaded.options) },
    operations: ok + fail + info,
    ...(brokeAtUs === undefined ? {} : { brokeAtUs }),
  };
  return { start, anomaly };
}

/** When a kept run failed, in virtual µs from the start of the safety phase. */
function momentOf(folder: RunFolder, { check }: Anomaly): number | undefined {
  const { checks = [], phases = [] } = reportOf(folder) ?? {};
  const atUs = checks.find(({ name }) => name === check)?.atUs;
  const safety = phases.find(({ name }) => name === 'safety');
  return atUs === undefined || safety === undefined ? undefined : atUs - safety.fromUs;
}

/** The report of a kept run; none if it was killed before its end. */
function reportOf(folder: RunFolder): RunReport | undefined {
  const file = folder.file(FILES.report);
  return existsSync(file) ? (JSON.parse(readFileSync(file, 'utf8')) as RunReport) : undefined;
}

/** A signal that is aborted after so much wall time, or as soon as `stop` is. */
function timeLimit(stop: AbortSignal, ms: number): AbortSignal {
  const limit = new AbortController();
  const end = (): void => limit.abort();
  setTimeout(end, ms).unref();
  stop.addEventListener('abort', end, { once: true });
  if (stop.aborted) end();
  return limit.signal;
}

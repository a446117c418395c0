import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import pLimit from 'p-limit';
import { cached } from '../../base/cached.ts';
import { decidingCheck } from '../../checker/checker.ts';
import type { ReportedCheck, RunReport } from '../../reports/model/run-report.ts';
import type { RunSummary } from '../../reports/model/run-summary.ts';
import { failureOfCheck } from '../../runner/run/failed-check.ts';
import { replayCommand } from '../../runner/settings/replay-command.ts';
import { writePlan } from '../../runner/settings/write-yaml.ts';
import { decidingCheckOf } from '../../runner/store/deciding-check.ts';
import { readRunReport } from '../../runner/store/read/report.ts';
import { FILES } from '../../runner/store/run-folder.ts';
import { StoreError } from '../../runner/store/store-error.ts';
import { type RunEnd, runInWorker } from '../../runner/worker/run-in-worker.ts';
import { WorkerPool } from '../../runner/worker/worker-pool.ts';
import type { WorkerProgram } from '../../runner/worker/worker-process.ts';
import {
  describeFaults,
  type MutantGroup,
  type MutantRecipe,
  nameOf,
  optionsOf,
} from './mutant-recipe.ts';

/**
 * Mutation testing of the harness. Each seeded defect is run by its recipe in a worker process and
 * must end invalid; the same run without the defect must end valid.
 *
 * ```
 *   recipe ──▶ with the defect, seed by seed ──▶ invalid: killed, by which check, after how long
 *         ├──▶ without it                    ──▶ valid: the defect caused the failure
 *         └──▶ with one defect of several    ──▶ valid: all of them are needed
 * ```
 *
 * The control matters because a check that always fails would kill every defect. Recipes that share
 * a control run it once.
 */

export interface MutantsRequest {
  readonly recipes: readonly MutantRecipe[];
  /** Number of worker processes. */
  readonly jobs: number;
  /** Wall time limit for one run, in ms. */
  readonly timeoutMs: number;
  /** Folder for plans and runs. Runs with the expected verdict are deleted. */
  readonly folder: string;
  /** Whether to keep the runs that detected a defect. */
  readonly keep?: boolean;
  readonly program: WorkerProgram;
  /** Called when all runs of a recipe have finished. */
  readonly done: (result: MutantResult) => void;
  /** Aborted on an interrupt. */
  readonly stop: AbortSignal;
}

/** The result of a run with defects, or of a control. */
export interface MutantRun {
  readonly seed: string;
  /** The enabled defects; none in a control. */
  readonly bugs: readonly string[];
  /** The verdict; `failed` if the worker returned none, `stopped` if it was interrupted. */
  readonly verdict: RunSummary['verdict'] | 'failed' | 'stopped';
  /** The deciding check or invariant; empty if valid. */
  readonly check: string;
  readonly cause: string;
  /** Every check or invariant that failed. */
  readonly alarms: readonly string[];
  /** Time of the first violation: virtual µs into the safety phase, or 0 if it was earlier. */
  readonly detectedUs?: number;
  readonly wallSeconds: number;
  /** Shell command that reproduces the run. */
  readonly command: string;
  /** Its HTML report, if it was saved. */
  readonly report?: string;
}

export interface MutantResult {
  readonly name: string;
  readonly group: MutantGroup;
  /** The nemeses or faults of the recipe. */
  readonly adversity: string;
  /** `killed`: some seed was invalid. `unsettled`: a worker failed or was interrupted. */
  readonly outcome: 'killed' | 'survived' | 'unsettled';
  /** The runs with all defects enabled; the last one decides. */
  readonly tried: readonly MutantRun[];
  /** The same run without any defect, and with each of several alone: all must be valid. */
  readonly controls: readonly MutantRun[];
}

/** Whether the defect was detected and every control passed. */
export function isProved({ outcome, controls }: MutantResult): boolean {
  return outcome === 'killed' && controls.every(({ verdict }) => verdict === 'valid');
}

/**
 * Runs every recipe with its controls and returns the results in recipe order. A worker failure is
 * a result. Throws a `StoreError` if the folder cannot be written.
 */
export async function runMutants(request: MutantsRequest): Promise<readonly MutantResult[]> {
  const pool = new WorkerPool(request.program);
  const runs = new MutantRuns(request, pool);
  const results = request.recipes.map(async (recipe) => {
    const result = await resultOf(recipe, runs);
    request.done(result);
    return result;
  });
  return Promise.all(results).finally(() => pool.close());
}

async function resultOf(recipe: MutantRecipe, runs: MutantRuns): Promise<MutantResult> {
  const tried: MutantRun[] = [];
  for (const seed of recipe.seeds) {
    const run = await runs.run(recipe, seed, recipe.bugs);
    tried.push(run);
    if (run.verdict !== 'valid' && run.verdict !== 'unknown') break;
  }
  const last = tried.at(-1) as MutantRun;
  const alone = recipe.bugs.length === 1 ? [] : recipe.bugs.map((bug) => [bug]);
  const controls = [[], ...alone].map((bugs) => runs.run(recipe, last.seed, bugs));
  const { group } = recipe;
  const outcome = outcomeOf(last);
  const common = { name: nameOf(recipe), group, adversity: describeFaults(recipe), outcome, tried };
  return { ...common, controls: await Promise.all(controls) };
}

function outcomeOf({ verdict }: MutantRun): MutantResult['outcome'] {
  if (verdict === 'invalid') return 'killed';
  return verdict === 'failed' || verdict === 'stopped' ? 'unsettled' : 'survived';
}

/** Performs runs in worker processes; identical runs are performed once. */
class MutantRuns {
  private readonly limit;
  private readonly known = new Map<string, Promise<MutantRun>>();

  constructor(
    private readonly request: MutantsRequest,
    private readonly pool: WorkerPool,
  ) {
    this.limit = pLimit(request.jobs);
  }

  run(recipe: MutantRecipe, seed: string, bugs: readonly string[]): Promise<MutantRun> {
    const key = JSON.stringify(optionsOf(recipe, seed, bugs));
    return cached(this.known, key, () => {
      const place = join(this.request.folder, String(this.known.size + 1));
      return this.limit(() => this.inWorker(recipe, seed, bugs, place));
    });
  }

  private async inWorker(
    recipe: MutantRecipe,
    seed: string,
    bugs: readonly string[],
    place: string,
  ): Promise<MutantRun> {
    const { timeoutMs, stop, keep = false } = this.request;
    const options = optionsOf(recipe, seed, bugs);
    const command = replayCommand(options, writtenPlan(place, options.plan) ?? '');
    const limits = { timeoutMs, stop };
    const end = await runInWorker(this.pool, options, place, limits, { isBrief: !keep });
    const run = { seed, bugs, command, ...detectionIn(end) };
    const expected = bugs.length === recipe.bugs.length ? 'invalid' : 'valid';
    const isKept = keep && run.verdict === 'invalid' && end.kind === 'verdict';
    if (isKept) return end.summary.report === '' ? run : { ...run, report: end.summary.report };
    if (run.verdict === expected) rmSync(place, { recursive: true, force: true });
    return run;
  }
}

function writtenPlan(place: string, plan: Parameters<typeof writePlan>[0] | undefined) {
  if (plan === undefined) return undefined;
  const file = join(place, FILES.plan);
  StoreError.guard(file, () => {
    mkdirSync(place, { recursive: true });
    writeFileSync(file, writePlan(plan));
  });
  return file;
}

type Detection = Omit<MutantRun, 'seed' | 'bugs' | 'command'>;

function detectionIn(end: RunEnd): Detection {
  const nothing = { check: '', cause: '', alarms: [], wallSeconds: 0 };
  if (end.kind === 'stopped') return { ...nothing, verdict: 'stopped' };
  if (end.kind !== 'verdict') {
    return { ...nothing, verdict: 'failed', check: 'worker', cause: end.cause };
  }
  const { verdict, cause, wallSeconds, runDir } = end.summary;
  if (verdict !== 'invalid') {
    const culprit = decidingCheckOf(end.summary);
    return { ...nothing, verdict, check: culprit?.name ?? '', cause, wallSeconds };
  }
  const report = readRunReport(join(runDir, FILES.report));
  return { verdict, wallSeconds, ...firstAlarm(report) };
}

/** The invariant that a check reports, or else its own name. */
function alarmOf(check: ReportedCheck): string {
  return failureOfCheck(check).rule || check.name;
}

/** The deciding check, which saw the earliest violation, and all checks that failed. */
function firstAlarm(
  report: RunReport,
): Pick<Detection, 'check' | 'cause' | 'alarms' | 'detectedUs'> {
  const { cause } = report.summary;
  const invalid = report.checks.filter(({ verdict }) => verdict === 'invalid');
  const alarms = invalid.map(alarmOf);
  const culprit = decidingCheck(invalid);
  const atUs = culprit?.atUs;
  const check = culprit === undefined ? 'run' : alarmOf(culprit);
  const startUs = report.phases.find((phase) => phase.name === 'safety')?.fromUs ?? 0;
  return {
    check,
    cause,
    alarms,
    ...(atUs === undefined ? {} : { detectedUs: Math.max(0, atUs - startUs) }),
  };
}

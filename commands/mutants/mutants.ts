import { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import pLimit from 'p-limit';
import { entryOf } from '../../checker/entry-of.ts';
import type { RunReport, RunSummary } from '../../reports/model/run-report.ts';
import { ruleIn } from '../../runner/run/run-checks.ts';
import { replayCommand } from '../../runner/settings/replay-command.ts';
import { writePlan } from '../../runner/settings/write-yaml.ts';
import { FILES } from '../../runner/store/run-folder.ts';
import { StoreError } from '../../runner/store/store-error.ts';
import { type RunEnd, runInWorker } from '../../runner/worker/run-in-worker.ts';
import { WorkerPool } from '../../runner/worker/worker-pool.ts';
import type { WorkerProgram } from '../../runner/worker/worker-process.ts';
import {
  adversityOf,
  type MutantGroup,
  type MutantRecipe,
  nameOf,
  optionsOf,
} from './mutant-recipe.ts';

/**
 * Does the harness itself see? Each seeded defect is run by its recipe, in a worker process,
 * and must end invalid; the same run without the defect must end valid.
 *
 * ```
 *   recipe ──▶ with the defect, seed by seed ──▶ invalid: killed, by which check, after how long
 *         ├──▶ without it                    ──▶ valid: the alarm was about the defect
 *         └──▶ with one defect of several    ──▶ valid: it takes the pair
 * ```
 *
 * A kill proves little without the control: a check that always fails kills everything. Recipes
 * that share a control run it once.
 */

/** Time that a stopped worker gets to judge and write its run; wall ms. */
const GRACE_MS = 10_000;

export interface MutantsRequest {
  readonly recipes: readonly MutantRecipe[];
  /** Workers at a time. */
  readonly jobs: number;
  /** Wall time for one worker, in ms. */
  readonly timeoutMs: number;
  /** Folder for plans and runs; runs that ended as they should are removed from it, … */
  readonly folder: string;
  /** … but for those of defects that were seen, if this is set. */
  readonly keep?: boolean;
  readonly program: WorkerProgram;
  /** Told of each recipe when all of its runs have ended. */
  readonly done: (result: MutantResult) => void;
  /** Aborted when the person has had enough. */
  readonly stop: AbortSignal;
}

/** How a run with defects, or its control, ended. */
export interface MutantRun {
  readonly seed: string;
  /** The defects that were on; none in a control. */
  readonly bugs: readonly string[];
  /** The run's verdict; `failed` if the worker gave none, `stopped` if it was not let finish. */
  readonly verdict: RunSummary['verdict'] | 'failed' | 'stopped';
  /** The check that decided, and the rule if that is one of the assertions. Empty when valid. */
  readonly check: string;
  readonly cause: string;
  /** Every check that saw something, those of the assertions by their rule. */
  readonly alarms: readonly string[];
  /** When the first bad thing happened: virtual µs from the safety phase on, or 0 before. */
  readonly detectedUs?: number;
  readonly wallSeconds: number;
  /** The shell line that does the same run. */
  readonly command: string;
  /** Its report, if it was kept. */
  readonly report?: string;
}

export interface MutantResult {
  readonly name: string;
  readonly group: MutantGroup;
  /** Adversity besides the defects: nemeses or faults. */
  readonly adversity: string;
  /** `killed`: some seed ended invalid. `unsettled`: a worker failed, or was stopped. */
  readonly outcome: 'killed' | 'survived' | 'unsettled';
  /** The runs with all defects on; the last one decided. */
  readonly tried: readonly MutantRun[];
  /** The same run without any defect, and with each of several alone: all must be valid. */
  readonly controls: readonly MutantRun[];
}

/** Whether a defect was seen, and nothing was seen without it. */
export function isProved({ outcome, controls }: MutantResult): boolean {
  return outcome === 'killed' && controls.every(({ verdict }) => verdict === 'valid');
}

/**
 * Runs every recipe with its controls; results in the order of the recipes. A worker that fails is
 * a result, too. Throws a `StoreError` when the folder cannot be written.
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
  const common = { name: nameOf(recipe), group, adversity: adversityOf(recipe), outcome, tried };
  return { ...common, controls: await Promise.all(controls) };
}

function outcomeOf({ verdict }: MutantRun): MutantResult['outcome'] {
  if (verdict === 'invalid') return 'killed';
  return verdict === 'failed' || verdict === 'stopped' ? 'unsettled' : 'survived';
}

/** Runs in worker processes, a few at a time; the same run is done once. */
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
    return entryOf(this.known, key, () => {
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
    const limits = { timeoutMs, graceMs: GRACE_MS, stop, isBrief: !keep };
    const end = await runInWorker(this.pool, options, place, limits);
    const run = { seed, bugs, command, ...finding(end) };
    const expected = bugs.length === recipe.bugs.length ? 'invalid' : 'valid';
    const isKept = keep && run.verdict === 'invalid' && end.kind === 'judged';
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

type Finding = Omit<MutantRun, 'seed' | 'bugs' | 'command'>;

function finding(end: RunEnd): Finding {
  const nothing = { check: '', cause: '', alarms: [], wallSeconds: 0 };
  if (end.kind === 'stopped') return { ...nothing, verdict: 'stopped' };
  if (end.kind !== 'judged') {
    return { ...nothing, verdict: 'failed', check: 'worker', cause: end.cause };
  }
  const { verdict, cause, wallSeconds, runDir, checks } = end.summary;
  if (verdict !== 'invalid') {
    const culprit = checks.find((check) => check.verdict !== 'valid' && check.cause === cause);
    return { ...nothing, verdict, check: culprit?.name ?? '', cause, wallSeconds };
  }
  const report = JSON.parse(readFileSync(join(runDir, FILES.report), 'utf8')) as RunReport;
  return { verdict, wallSeconds, ...firstAlarm(report) };
}

/** The check that decided, which saw the earliest violation; and all checks that saw one. */
function firstAlarm(report: RunReport): Pick<Finding, 'check' | 'cause' | 'alarms' | 'detectedUs'> {
  const { cause } = report.summary;
  const invalid = report.checks.filter(({ verdict }) => verdict === 'invalid');
  const alarms = invalid.map((each) => ruleIn(each.name, each.cause) || each.name);
  const culprit = invalid.find((check) => check.cause === cause);
  const { name = 'run', atUs } = culprit ?? {};
  const check = ruleIn(name, cause) || name;
  const startUs = report.phases.find((phase) => phase.name === 'safety')?.fromUs ?? 0;
  return {
    check,
    cause,
    alarms,
    ...(atUs === undefined ? {} : { detectedUs: Math.max(0, atUs - startUs) }),
  };
}

import { UsageError } from '../../../base/usage-error.ts';
import { loadExtension } from '../../../extensions.ts';
import type { RunSummary } from '../../../reports/model/run-summary.ts';
import type { SoakOutcome } from '../../../reports/model/soak-outcome.ts';
import { growthLines } from '../../../reports/wording/growth-lines.ts';
import { warn } from '../../run/warn.ts';
import { targetOf } from '../../settings/target.ts';
import { StoreError } from '../../store/store-error.ts';
import { findingOnDisk } from '../../worker/finding-on-disk.ts';
import { keepStderr, runInWorker } from '../../worker/run-in-worker.ts';
import { WorkerPool } from '../../worker/worker-pool.ts';
import type { TaskLimits, WorkerProgram } from '../../worker/worker-process.ts';
import { worseOutcome } from '../folder/soak-outcome.ts';
import type { SoakPlan } from '../folder/soak-record.ts';
import { optionsOfSeed } from '../generate-run.ts';
import { type Ending, findingOfRun, resultOfRun, type SeedEnd } from '../state/result-of-run.ts';

/** A request to run one seed of a soak. */
export interface SeedRequest {
  readonly plan: SoakPlan;
  readonly limits: TaskLimits;
  /** Folder for the runs of this seed. */
  readonly out: string;
  /** Whether to also save a run that passes. */
  readonly keepPassing: boolean;
  /** Whether no seed has begun yet. If this one cannot, it throws the `UsageError` of its run. */
  readonly isFirst?: boolean;
  /** Wall time after which a seed that is still waiting for a worker is withdrawn, in ms. */
  readonly timeLeftMs?: number;
}

/** Runs seeds, in local worker processes or on other machines. */
export interface SeedRunner {
  /** Undefined if it was stopped before it had a result. */
  run(seed: string, request: SeedRequest): Promise<SeedEnd | undefined>;
  /** Call only when no seed is running. */
  close(): Promise<void>;
}

/** Runs seeds in local worker processes. */
export function localSeeds(program: WorkerProgram): SeedRunner {
  const pool = new WorkerPool(program);
  return { run: (seed, request) => runSeed(seed, { ...request, pool }), close: () => pool.close() };
}

type PooledSeedRequest = SeedRequest & { readonly pool: WorkerPool };

/**
 * Runs a seed with its generated settings, twice if determinism is checked. Undefined if it was
 * stopped before it had a result.
 *
 * ```
 *   seed ──▶ generate-run.ts ──▶ worker ──▶ finished, crashed, hung, killed
 *                                  │ --check-determinism
 *                                  └▶ worker ──▶ same trace?
 * ```
 */
export async function runSeed(
  seed: string,
  request: PooledSeedRequest,
): Promise<SeedEnd | undefined> {
  const { plan, pool, limits, out, keepPassing } = request;
  const { isSimulated } = targetOf(plan.swarm.pins);
  const servers = isSimulated ? undefined : await loadExtension('serverSoaks');
  const options = optionsOfSeed(seed, plan, servers?.onTarget);
  // The replay of a valid run reads its folder, and may turn it into a failure.
  const discardsValid = !keepPassing && !plan.checkDeterminism;
  const end = await runInWorker(pool, options, out, limits, { discardsValid });
  if (end.kind === 'stopped') return undefined;
  if (request.isFirst && end.kind === 'crashed' && end.refusal !== undefined)
    throw new UsageError(end.refusal);
  if (end.kind !== 'verdict') keepStderr(out, end.stderr);
  const summary = end.kind === 'verdict' ? end.summary : undefined;
  const first = findingOfRun(end);
  // A worker that was replaced after this seed has already closed its cluster, and judged that.
  const late = first.outcome === 'valid' && summary?.servers && (await recoverFinding(out));
  if (late) return late;
  // A seed that passes leaves no report.
  for (const text of growthLines(summary?.servers?.growth)) warn(`seed ${seed}: ${text}`);
  if (first.outcome !== 'valid')
    for (const text of summary?.warnings ?? []) warn(`seed ${seed}: ${text}`);
  if (
    !plan.checkDeterminism ||
    summary === undefined ||
    summary.hash === '' ||
    limits.finish?.aborted
  ) {
    return resultOfRun(options, first, summary, out, false);
  }
  const second = await replayed(summary, request);
  const worse =
    second !== undefined && worseOutcome(first.outcome, second.outcome) !== first.outcome;
  return resultOfRun(options, worse ? second : first, summary, out, second?.compared ?? false);
}

/** A failure that an earlier session saved but did not write to the results log. */
export async function recoverFinding(out: string): Promise<SeedEnd | undefined> {
  const found = await findingOnDisk(out);
  if (found === undefined) return undefined;
  const { options, summary } = found;
  return resultOfRun(options, findingOfRun({ kind: 'verdict', summary }), summary, out, false);
}

/** The result of a seed whose worker left no run. */
export function resultWithoutRun(
  seed: string,
  plan: SoakPlan,
  out: string,
  outcome: SoakOutcome,
  cause: string,
): SeedEnd {
  const options = optionsOfSeed(seed, plan);
  return resultOfRun(options, { outcome, check: 'worker', cause }, undefined, out, false);
}

/**
 * Replays a run. Any idle worker replays a valid run; other verdicts must reproduce in a fresh
 * process, as they will when the user runs the command.
 */
async function replayed(
  { runDir, verdict }: RunSummary,
  { pool, limits }: PooledSeedRequest,
): Promise<(Ending & { readonly compared: boolean }) | undefined> {
  const end = await pool.perform({ replay: runDir }, limits, verdict !== 'valid');
  if (end.kind === 'stopped') return undefined;
  if (end.kind === 'unwritable') throw new StoreError(end.path, new Error(end.why));
  if (end.kind !== 'answered') {
    return { outcome: end.kind, check: 'replay', cause: end.cause, compared: false };
  }
  const { answer, late } = end;
  if (answer.schema !== 'wavetank.replay/1') {
    throw new Error(`unexpected response to a replay: ${answer.schema}`);
  }
  const { same, difference, interrupted } = answer;
  if (interrupted) {
    if (late === undefined) return undefined;
    return { outcome: 'hung', check: 'replay', cause: late, compared: false };
  }
  if (same) return { outcome: 'valid', check: '', cause: '', compared: true };
  const cause = `run twice: ${difference}`;
  return { outcome: 'mismatch', check: 'trace-hash', cause, compared: true };
}

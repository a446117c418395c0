import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { UsageError } from '../../../base/usage-error.ts';
import { loadExtension } from '../../../extensions.ts';
import { countsAsFault } from '../../../nemesis/faults/fault-kinds.ts';
import type { RunSummary } from '../../../reports/model/run-summary.ts';
import type { SoakOutcome } from '../../../reports/model/soak-outcome.ts';
import { growthLines } from '../../../reports/wording/growth-lines.ts';
import { targetName } from '../../../reports/wording/target-name.ts';
import type { Violation } from '../../../rules/violation.ts';
import { stoppedAt } from '../../phases/early-end.ts';
import { warn } from '../../run/warn.ts';
import type { RunOptions } from '../../settings/options.ts';
import { replayCommand } from '../../settings/replay-command.ts';
import { targetOf } from '../../settings/target.ts';
import { identify } from '../../signatures/signature.ts';
import { summaryOf, withoutVerdict } from '../../signatures/violations.ts';
import { signaturesOf } from '../../store/json-fields.ts';
import { FILES, RunFolder, runsIn } from '../../store/run-folder.ts';
import { StoreError } from '../../store/store-error.ts';
import { upgradedSummary } from '../../store/upgrade/run.ts';
import { findingOnDisk } from '../../worker/finding-on-disk.ts';
import {
  keepStderr,
  passedUntilInterrupt,
  type RunEnd,
  runInWorker,
} from '../../worker/run-in-worker.ts';
import { WorkerPool } from '../../worker/worker-pool.ts';
import type { TaskLimits, WorkerProgram } from '../../worker/worker-process.ts';
import type { Reach, SeedResult } from '../folder/results-log.ts';
import type { SoakPlan } from '../folder/soak-folder.ts';
import { outcomeOfRun, verdictOfOutcome, worseOutcome } from '../folder/soak-outcome.ts';
import { optionsOfSeed } from '../generate-run.ts';
import { adviceOf, expectedOfRun } from '../summary/expected-findings.ts';
import { coverageOfRun } from '../summary/soak-coverage.ts';
import { dimensionsOfRun } from '../summary/soak-dimensions.ts';
import { combinedInRun, reachedByRun } from '../summary/soak-reachability.ts';

/** The result of a seed before it is written to the results log. */
export type SeedEnd = Omit<SeedResult, 'soakSeconds'>;

/** The outcome of a run or of its replay. */
type Ending = Pick<
  SeedResult,
  'outcome' | 'check' | 'cause' | 'signature' | 'also' | 'further' | 'headline'
>;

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
  const end = upgraded(await runInWorker(pool, options, out, limits, { discardsValid }));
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
    return result(options, first, summary, out, false);
  }
  const second = await replayed(summary, request);
  const worse =
    second !== undefined && worseOutcome(first.outcome, second.outcome) !== first.outcome;
  return result(options, worse ? second : first, summary, out, second?.compared ?? false);
}

/** After an update, a running soak may start workers of another release. */
function upgraded(end: RunEnd): RunEnd {
  return end.kind === 'verdict' ? { ...end, summary: upgradedSummary(end.summary) } : end;
}

/** A failure that an earlier session saved but did not write to the results log. */
export async function recoverFinding(out: string): Promise<SeedEnd | undefined> {
  const found = await findingOnDisk(out);
  if (found === undefined) return undefined;
  const { options, summary } = found;
  return result(options, findingOfRun({ kind: 'verdict', summary }), summary, out, false);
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
  return result(options, { outcome, check: 'worker', cause }, undefined, out, false);
}

function result(
  options: RunOptions,
  finding: Ending,
  summary: RunSummary | undefined,
  out: string,
  compared: boolean,
): SeedEnd {
  const end = summary?.endedEarly;
  const reason = end?.reason;
  const runDir = summary?.runDir ?? runsIn(out).at(-1) ?? out;
  // A run on real servers adds the options that depend on them.
  const isSettled = summary?.servers !== undefined && existsSync(join(runDir, FILES.run));
  const used = isSettled ? new RunFolder(runDir).readRecord().options : options;
  const ran = end === undefined ? used : stoppedAt(used, end);
  const violations = violationsOf(finding, summary);
  return {
    ...finding,
    ...(violations.length > 0 && { violations }),
    ...((reason === 'wall-time' || reason === 'interrupt') && { endedEarly: true }),
    seed: options.seed,
    verdict: verdictOfOutcome(finding.outcome),
    command: replayCommand(ran, join(runDir, FILES.plan)),
    runDir,
    ...(summary?.profile && { target: targetName(summary) }),
    ...(summary?.base && { base: summary.base }),
    ...(summary && expectedOfRun(summary)),
    ...(summary && adviceOf([summary])),
    ...(summary && dimensionsOfRun(summary)),
    ...(summary?.servers?.earlierSeeds && { earlierSeeds: summary.servers.earlierSeeds }),
    hash: summary?.hash ?? '',
    compared,
    simulatedSeconds: summary?.simulatedSeconds ?? 0,
    wallSeconds: summary?.wallSeconds ?? 0,
    peakMemoryBytes: summary?.peakMemoryBytes ?? 0,
    nemeses: options.nemeses,
    // A worker of another version may report fewer fields.
    ...(summary?.operations === undefined ? {} : { reach: reachOf(summary) }),
    ...(summary === undefined
      ? {}
      : { ...coverageOfRun(summary), ...reachedByRun(summary.cluster), ...combinedInRun(summary) }),
  };
}

/** Those of its run, after what has happened to its worker or to its replay. */
function violationsOf(finding: Ending, summary: RunSummary | undefined): Violation[] {
  const { outcome, check, cause, signature } = finding;
  const ofRun = summary?.violations ?? [];
  if (outcome === 'valid') return ofRun.filter(({ isExpected }) => isExpected);
  if (signature) return [...ofRun];
  const own =
    outcome === 'mismatch'
      ? summaryOf(identify({ name: check, cause }), { check, cause, harm: 'broken rule' })
      : withoutVerdict(check, cause);
  return [own, ...ofRun];
}

function reachOf({ case: name, operations, faults, cluster }: RunSummary): Reach {
  const { ok, fail, info } = operations;
  return {
    case: name,
    operations: ok + fail + info,
    faults: faults.filter(countsAsFault).length,
    events: {
      elections: cluster?.elections ?? 0,
      splits: cluster?.splits ?? 0,
      merges: cluster?.merges ?? 0,
      'moved replicas': cluster?.peerMoves ?? 0,
      'outages of PD': cluster?.tsoOutages ?? 0,
    },
  };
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

function findingOfRun(end: Exclude<RunEnd, { readonly kind: 'stopped' }>): Ending {
  if (end.kind !== 'verdict') return { outcome: end.kind, check: 'worker', cause: end.cause };
  const { check, cause, headline, violations } = end.summary;
  const outcome = passedUntilInterrupt(end.summary) ? 'valid' : outcomeOfRun(end.summary);
  if (outcome === 'valid') return { outcome, check: '', cause };
  return {
    outcome,
    check: check || 'run',
    cause,
    ...signaturesOf(violations),
    ...(headline?.evidence && { headline }),
  };
}

/** The seeds that a session of a soak has to run, with the limits that their target needs. */

import { ALL_CASES, capabilitiesOf } from '../../../cases/index.ts';
import { tableBytes } from '../../run/ledger-size.ts';
import { fittingJobs } from '../../run/resources.ts';
import { DEFAULT_CASE } from '../../settings/defaults.ts';
import { resolveOptions } from '../../settings/options.ts';
import { RUNS_WITH_BASE } from '../../settings/servers-target.ts';
import { targetOf } from '../../settings/target.ts';
import type { ResultsLog } from '../folder/results-log.ts';
import type { SoakFolder } from '../folder/soak-folder.ts';
import type { SoakPlan } from '../folder/soak-record.ts';
import { withSearchFirst } from '../generate/rotation.ts';
import { hasSuccessor } from '../scenarios/judge.ts';
import {
  countSeeds,
  type Entry,
  entriesOf,
  inRunningOrder,
  seedsOfEntry,
} from '../scenarios/planned.ts';
import type { SoakSummary } from '../summary/soak-summary.ts';
import type { ScheduledBatch } from './schedule.ts';

/** Wall time (ms) before which a seed is not cut short, so that short seeds always run in full. */
export const LEAST_SEED_MS = 30_000;
/** The wall time limit for one run is at least this, in ms. */
export const LEAST_TIMEOUT_MS = 15 * 60 * 1000;

/** An absent limit follows from the target and the run time of a seed. Times are wall ms. */
export interface SeedLimits {
  /** Number of seeds that run concurrently. */
  readonly jobs?: number | undefined;
  /** The limit for one run. */
  readonly timeoutMs?: number | undefined;
  /** The time between asking a worker to stop and killing it. */
  readonly graceMs?: number | undefined;
  /** The time that a seed gets even if the soak's time is up. */
  readonly leastSeedMs?: number | undefined;
  /** The time that the checks may wait after a workload. */
  readonly checksMs?: number | undefined;
}

export interface BatchRequest extends SeedLimits {
  readonly folder: SoakFolder;
  /** Those that must have a result. A scenario that runs for a time has further ones. */
  readonly seeds: readonly string[];
  /** Whether the seeds wait in a queue, far more of them than there are workers. */
  readonly isQueued?: boolean;
}

export interface Batch extends ScheduledBatch, Pick<SeedLimits, 'graceMs' | 'checksMs'> {
  readonly plan: SoakPlan;
  readonly timeoutMs: number;
  readonly leastSeedMs: number;
  /** The number of its seeds. */
  readonly size: number;
  /** Absent in a soak without scenarios. */
  readonly entry?: Entry;
}

/** @param before the totals of earlier sessions */
export function batchesOf(request: BatchRequest, log: ResultsLog, before: SoakSummary): Batch[] {
  const { folder, seeds, isQueued = false } = request;
  const { plan, record } = folder;
  if (plan.scenarios === undefined) {
    const open = seeds.filter((seed) => !log.isFinal(seed));
    return [{ ...batchOf(plan, open, request), size: open.length }];
  }
  return inRunningOrder(entriesOf(plan)).flatMap((entry) => {
    const { isTimed } = entry.scenario;
    const forMs = timeLeft(entry, plan, before);
    const done = before.combinations.get(entry.index)?.finalSeeds ?? 0;
    const size = countSeeds(entry, record.shard) - done;
    if (size === 0 || forMs === 0) return [];
    // In a queue, its time would pass while the seeds of other scenarios are still ahead of it.
    const isExclusive = !isSimulated(entry.plan) || (isQueued && forMs !== undefined);
    const open = withoutResult(seedsOfEntry(entry, record.shard), log);
    return { ...batchOf(entry.plan, open, request), size, forMs, isTimed, isExclusive, entry };
  });
}

function* withoutResult(seeds: Iterable<string>, log: ResultsLog): Generator<string> {
  for (const seed of seeds) if (!log.isFinal(seed)) yield seed;
}

/** Undefined if it has no limit. A resumed soak gives a timed combination only what it has not had. */
function timeLeft(entry: Entry, plan: SoakPlan, { combinations }: SoakSummary): number | undefined {
  const { forMs, isTimed, combinations: all } = entry.scenario;
  const span = isTimed ? combinations.get(entry.index)?.span : undefined;
  if (forMs === undefined || span === undefined) return forMs && forMs / all.length;
  if (hasSuccessor(entry, plan, combinations)) return 0;
  // It runs at least one more seed, so that a resumed soak never repeats an old verdict.
  return Math.max(1, forMs / all.length - 1000 * (span.untilSeconds - span.fromSeconds));
}

function isSimulated({ swarm }: SoakPlan): boolean {
  return targetOf(swarm.pins).isSimulated;
}

/** Seeds on real servers would interfere with each other. */
export function defaultJobs(plan: SoakPlan): number {
  return isSimulated(plan) ? fittingJobs(tableBytesOf(plan)) : 1;
}

/** The memory for the table that the settings give to each ledger of a plan. */
export function tableBytesOf(plan: SoakPlan): number {
  const name = plan.case === ALL_CASES ? DEFAULT_CASE : plan.case;
  const { pins } = plan.swarm;
  const isSized = (pins.rows ?? pins.ledgerAgeUs ?? pins.accounts) !== undefined;
  if (!isSized || !capabilitiesOf(name).verifiesTransfers) return 0;
  return tableBytes(resolveOptions(name, pins, () => '1'));
}

function batchOf(plan: SoakPlan, seeds: Iterable<string>, given: SeedLimits): Omit<Batch, 'size'> {
  const { pins, runTime, searchTime = runTime } = plan.swarm;
  const { place, soak } = targetOf(pins);
  const { timeoutFactor, limits } = soak;
  const longestUs = Math.max(runTime.toUs, searchTime.toUs);
  const neededMs = timeoutFactor * (longestUs / 1000) + (limits?.checksMs ?? 0);
  const hasBase = pins.base !== undefined;
  const runs = hasBase ? RUNS_WITH_BASE : 1;
  const timeoutMs = given.timeoutMs ?? Math.max(LEAST_TIMEOUT_MS, runs * neededMs);
  return {
    plan,
    seeds: plan.case === ALL_CASES && place.kind === 'local' ? withSearchFirst([...seeds]) : seeds,
    jobs: given.jobs ?? defaultJobs(plan),
    timeoutMs,
    graceMs: given.graceMs ?? limits?.graceMs,
    leastSeedMs: given.leastSeedMs ?? limits?.leastSeedMs ?? LEAST_SEED_MS,
    // A seed that is cut short must still have the time for its repetitions.
    checksMs: given.checksMs ?? (hasBase ? timeoutMs : limits?.checksMs),
  };
}

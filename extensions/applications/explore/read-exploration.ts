import { UsageError } from '../../../base/usage-error.ts';
import { readRequest } from '../../../library/read-request.ts';
import { parseFlag, wallMs } from '../../../runner/request/parse-flags.ts';
import type { Given } from '../../../runner/run/load-definitions.ts';
import { fittingJobs } from '../../../runner/run/resources.ts';
import { type RunOptions, topologyFor } from '../../../runner/settings/options.ts';
import { wholeNumber } from '../../../runner/settings/scalar.ts';
import type { ExploreRequest } from './request.ts';

const JOBS_MAX = 8;
/** The events take about ten seconds. The time limit is for slow applications and machines. */
const SHRINK = { events: 300_000, ms: 30_000 } as const;
const NOT_AN_APPLICATION =
  'explore: "case" must be the result of defineApp, or a file that exports it';

/** A request of `explore`, validated and with its defaults. */
export interface Exploration {
  /** Of the first seed. */
  readonly options: RunOptions;
  readonly given: Given;
  readonly out: string;
  /** The name of the application, or the path of its file. */
  readonly name: string;
  /** Undefined if the length of a run decides it. */
  readonly seeds: number | undefined;
  /** Whether the request leaves the length of a run open. */
  readonly choosesLength: boolean;
  readonly jobs: number;
  readonly shrink: { readonly events: number; readonly ms: number };
  readonly confirms: boolean;
  stopping(): boolean;
}

/** Throws a `UsageError` for an invalid option. */
export async function readExploration(request: ExploreRequest): Promise<Exploration> {
  if (!request?.case) throw new UsageError(NOT_AN_APPLICATION);
  const { seed, seeds, plan, shrink, jobs, confirm = true, ...rest } = request;
  const file = typeof plan === 'string' && { plan };
  const { options, given, out } = await readRequest({ ...rest, ...file, seed: seed ?? 1 });
  if (options.application === undefined) throw new UsageError(NOT_AN_APPLICATION);
  const ms = shrink === false ? 0 : wallMs('shrink', shrink?.toString());
  const count = seeds ?? (seed === undefined ? undefined : 1);
  const cores = Math.min(fittingJobs(), JOBS_MAX);
  const jobCount = parseFlag('jobs', wholeNumber(1, 256), jobs?.toString()) ?? cores;
  return {
    options: typeof plan === 'object' ? await withPlan(options, plan) : options,
    given,
    out,
    name: typeof request.case === 'string' ? request.case : request.case.name,
    seeds: parseFlag('seeds', wholeNumber(1, 1_000_000), count?.toString()),
    choosesLength: request.runTime === undefined && plan === undefined,
    // A definition in a test file cannot be sent to a worker.
    jobs:
      typeof request.case === 'string' &&
      given.nemeses?.every((each) => typeof each === 'string') !== false
        ? jobCount
        : 1,
    shrink: ms === undefined ? SHRINK : { events: Number.POSITIVE_INFINITY, ms },
    confirms: confirm,
    stopping: () => request.signal?.aborted === true,
  };
}

/** The faults are read as a plan file, so both accept the same values. */
async function withPlan(options: RunOptions, faults: unknown): Promise<RunOptions> {
  const { readPlan } = await import('../../../runner/settings/plan-file.ts');
  const text = JSON.stringify({ faults });
  return { ...options, plan: readPlan('plan', text, topologyFor(options), options.runTimeUs) };
}

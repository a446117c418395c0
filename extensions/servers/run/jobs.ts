/** How many servers a memory search gets. Each has one job, and its own embedded storage. */

import { counted } from '../../../base/counted.ts';
import { formatFlags } from '../../../base/format-command.ts';
import { formatSize } from '../../../base/size.ts';
import { UsageError } from '../../../base/usage-error.ts';
import { capabilitiesOf } from '../../../cases/index.ts';
import { freeMemory, usableCores } from '../../../runner/run/resources.ts';
import type { RunOptions } from '../../../runner/settings/options.ts';
import { BYTES } from '../../../runner/settings/scalar.ts';
import { MEMORY_BOUND_BYTES } from '../observe/contract/own-access.ts';
import type { RealTarget } from '../real-target.ts';

/** A job often waits for a hang, a leak or a slow reader, and another then uses its core. */
const JOBS_PER_CORE = 2;

/** One thread of Wavetank reads the results and the goroutine dumps of all jobs. */
const MAX_JOBS = 8;

export interface JobMachine {
  readonly cores: number;
  readonly freeBytes: number;
}

export interface SearchJobs {
  readonly count: number;
  /** See `ServerAccess`. */
  readonly slowdown: number;
  /** For the user, before the servers start. */
  readonly notice?: string;
}

export const ONE_JOB: SearchJobs = { count: 1, slowdown: 1 };

function thisMachine(): JobMachine {
  return { cores: usableCores(), freeBytes: freeMemory(process.memoryUsage.rss()) };
}

/** Throws a `UsageError` for a value of `--jobs` that the run cannot have. */
export function jobsFor(
  options: RunOptions,
  { place, nodes }: Pick<RealTarget, 'place' | 'nodes'>,
  { cores, freeBytes }: JobMachine = thisMachine(),
): SearchJobs {
  const { jobs: given, memory, nemeses, plan } = options;
  const isLocalSearch = place.kind === 'local' && capabilitiesOf(options.case).searchesMemory;
  if (!isLocalSearch || given === 1) return ONE_JOB;
  if ((plan?.faults ?? nemeses).length > 0) {
    if (given === undefined) return ONE_JOB;
    throw new UsageError('--jobs: a search under faults has one job: leave out this flag');
  }
  if (given !== undefined && given > MAX_JOBS)
    throw new UsageError(`--jobs: expected at most ${MAX_JOBS} for a search`);
  // The kernel would kill a server that finds no memory, which would look like a crash.
  const serverBytes = Math.max(
    BYTES.parse(memory.serverMemoryLimit ?? '') ?? 0,
    MEMORY_BOUND_BYTES,
  );
  const fitting = Math.max(1, Math.floor(freeBytes / serverBytes));
  const useful = Math.min(JOBS_PER_CORE * cores, MAX_JOBS);
  const count = given ?? Math.min(useful, fitting);
  // The nodes of a cluster share the global variables that a job changes.
  if (nodes?.nodes.some(({ kind }) => kind === 'tikv')) {
    const notice = `a cluster has one job; to search faster on embedded storage, add ${formatFlags({ jobs: count })}`;
    return { ...ONE_JOB, ...(count > 1 && { notice }) };
  }
  const room = `${formatSize(freeBytes)} of memory are free, and a server may use ${formatSize(serverBytes)}`;
  const jobs = `searching with ${counted(count, 'server')} on ${counted(cores, 'core')} (--jobs)`;
  const isLimited = given === undefined && fitting < useful;
  return {
    count,
    slowdown: Math.max(1, count / cores),
    notice:
      count > fitting ? `warning: ${jobs}, but ${room}` : jobs + (isLimited ? `: ${room}` : ''),
  };
}

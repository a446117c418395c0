import { statfsSync } from 'node:fs';
import { availableParallelism, freemem, totalmem } from 'node:os';
import { getHeapSpaceStatistics, getHeapStatistics, setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { formatFlags } from '../../base/format-command.ts';
import { ifPossible } from '../../base/if-possible.ts';
import { UsageError } from '../../base/usage-error.ts';
import { cpuQuota, fileCacheBytes } from './cgroup.ts';

const MIB = 2 ** 20;
/** The final reads, the checks and the report need the rest of the heap. */
const HEAP_SHARE = 0.6;
/** The used heap includes garbage, so above this share it is collected before it is measured. */
const COLLECT_SHARE = 0.7;
/** They also need up to this share of the resident memory again, mostly for typed arrays. */
const MEMORY_RESERVE = 0.5;
/** A ledger of six hours needs this much, with its reserve. */
const JOB_BYTES = 1024 * MIB;
/** A worker needs nearly this much before its run can end for lack of memory. */
const LEAST_JOB_BYTES = 256 * MIB;
/** Room for the report, and for the final read, whose size is proportional to the history. */
const DISK_RESERVE = { leastBytes: 16 * MIB, ofHistory: 0.5, mostBytes: 256 * MIB };

/** A resource that would run out if the workload went on. */
export interface Shortage {
  readonly reason: 'memory' | 'disk';
  /** The figures, and how to run longer. */
  readonly text: string;
}

/** The usage and the limits of the process, in bytes. */
export interface Resources {
  /** The old generation, which V8 limits. `live` is measured only when it is nearly full. */
  readonly heap: { readonly live: number | undefined; readonly limit: number };
  readonly resident: number;
  /** What is left of its share. */
  readonly freeMemory: number;
  /** The number of runs that share the memory. */
  readonly jobs: number;
  readonly freeDisk: number;
}

/** @param historyBytes size of the history so far, before compression */
export function shortageOf(resources: Resources, historyBytes: number): Shortage | undefined {
  const { heap, resident, freeMemory, jobs, freeDisk } = resources;
  if (heap.live !== undefined && heap.live > HEAP_SHARE * heap.limit) {
    const advice = `set NODE_OPTIONS=--max-old-space-size=${2 * Math.ceil(heap.limit / MIB)}`;
    const text = `the heap holds ${mib(heap.live)} of ${mib(heap.limit)}; to run longer, ${advice}`;
    return { reason: 'memory', text };
  }
  if (freeMemory < MEMORY_RESERVE * resident) {
    const usage = `the run uses ${mib(resident)} of memory, and ${mib(freeMemory)} are free`;
    const advice = jobs > 1 ? 'fewer --jobs' : 'several shorter runs (soak)';
    return { reason: 'memory', text: `${usage}; to run longer, use ${advice}` };
  }
  const { leastBytes, ofHistory, mostBytes } = DISK_RESERVE;
  if (freeDisk >= leastBytes + Math.min(ofHistory * historyBytes, mostBytes)) return undefined;
  const text = `${mib(freeDisk)} of the disk are free; to run longer, choose another with --out`;
  return { reason: 'disk', text };
}

/** Measures the resources of a run that writes to `folder`. */
export function measureResources(folder: string, resident: number, jobs: number): Resources {
  const limit = oldGenerationLimit();
  const isNearlyFull = oldGenerationBytes() > COLLECT_SHARE * limit;
  if (isNearlyFull) collectGarbage();
  return {
    heap: { live: isNearlyFull ? oldGenerationBytes() : undefined, limit },
    resident,
    freeMemory: freeMemory(resident, jobs),
    jobs,
    freeDisk: freeDisk(folder),
  };
}

/** The bytes that this process can still allocate before its run would end for lack of memory. */
export function memoryForRun(): number {
  return freeMemory(process.memoryUsage.rss()) / (1 + MEMORY_RESERVE);
}

/** The cores of the machine, or the fewer that its container may use. */
export function usableCores(): number {
  return Math.max(1, Math.min(availableParallelism(), Math.floor(cpuQuota())));
}

/** The memory of the machine or of its container, in bytes. */
export function usableMemory(): number {
  return Math.min(totalmem(), containerLimit());
}

/**
 * The default of `--jobs`: one for each core, as far as the memory allows.
 *
 * @param tableBytes what each run loads before its workload
 */
export function fittingJobs(tableBytes = 0): number {
  return Math.min(usableCores(), jobsInMemory(JOB_BYTES, tableBytes));
}

/** Throws a `UsageError` for so many jobs that the kernel would kill some as they start. */
export function rejectTooManyJobs(jobs: number | undefined, tableBytes = 0): void {
  if (jobs === undefined || jobs <= jobsInMemory(LEAST_JOB_BYTES, tableBytes)) return;
  const advice = formatFlags({ jobs: fittingJobs(tableBytes) });
  throw new UsageError(
    `--jobs: ${jobs} jobs do not fit into ${mib(usableMemory())} of memory: use ${advice}`,
  );
}

function jobsInMemory(jobBytes: number, tableBytes: number): number {
  // The process itself and its final checks need about as much again as a large table.
  return Math.max(1, Math.floor(usableMemory() / Math.max(jobBytes, 2 * tableBytes)));
}

function oldGenerationBytes(): number {
  const spaces = getHeapSpaceStatistics().filter(
    ({ space_name }) => !space_name.startsWith('new_'),
  );
  return spaces.reduce((sum, space) => sum + space.space_used_size, 0);
}

/** V8 reports its limit only together with the young generation, which matters in a small heap. */
function oldGenerationLimit(): number {
  const { NODE_OPTIONS = '' } = process.env;
  const flags = [NODE_OPTIONS, ...process.execArgv].join(' ');
  const given = [...flags.matchAll(/--max[-_]old[-_]space[-_]size[= ](\d+)/g)].at(-1)?.[1];
  return Number(given ?? 0) * MIB || getHeapStatistics().heap_size_limit;
}

let collect: (() => void) | undefined;

function collectGarbage(): void {
  setFlagsFromString('--expose-gc');
  collect ??= runInNewContext('gc') as () => void;
  collect();
}

/** In bytes; the limit is infinite outside a container. */
interface SystemMemory {
  readonly freeOnMachine: number;
  readonly containerLimit: number;
}

/**
 * Only Linux counts its page cache as free. `process.availableMemory` counts that of a container as
 * used, and a long run fills it with its own files.
 */
export function systemMemory(resident: number): SystemMemory {
  const freeOnMachine =
    process.platform === 'linux'
      ? Math.min(freemem(), process.availableMemory() + fileCacheBytes())
      : totalmem() - resident;
  return { freeOnMachine, containerLimit: containerLimit() };
}

function containerLimit(): number {
  return process.constrainedMemory() || Number.POSITIVE_INFINITY;
}

export function freeMemory(resident: number, jobs = 1): number {
  return shareOfJob(systemMemory(resident), resident, jobs) - resident;
}

/** The bytes that one of so many processes may use in all, if the others grow as it does. */
export function shareOfJob(memory: SystemMemory, resident: number, jobs: number): number {
  return Math.min(resident + memory.freeOnMachine / jobs, memory.containerLimit / jobs);
}

/** Unlimited if the file system does not say. */
function freeDisk(folder: string): number {
  const stats = ifPossible(() => statfsSync(folder));
  return stats?.blocks ? stats.bavail * stats.bsize : Number.POSITIVE_INFINITY;
}

function mib(bytes: number): string {
  return `${Math.max(0, Math.round(bytes / MIB))} MiB`;
}

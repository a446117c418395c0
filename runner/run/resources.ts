import { statfsSync } from 'node:fs';
import { freemem, totalmem } from 'node:os';
import { getHeapSpaceStatistics, getHeapStatistics, setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { ifPossible } from '../../base/if-possible.ts';

const MIB = 2 ** 20;
/** The final reads, the checks and the report need the rest of the heap. */
const HEAP_SHARE = 0.6;
/** The used heap includes garbage, so above this share it is collected before it is measured. */
const COLLECT_SHARE = 0.7;
/** They also need up to this share of the resident memory again, mostly for typed arrays. */
const MEMORY_RESERVE = 0.5;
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
  readonly freeMemory: number;
  readonly freeDisk: number;
}

/** @param historyBytes size of the history so far, before compression */
export function shortageOf(resources: Resources, historyBytes: number): Shortage | undefined {
  const { heap, resident, freeMemory, freeDisk } = resources;
  if (heap.live !== undefined && heap.live > HEAP_SHARE * heap.limit) {
    const advice = `set NODE_OPTIONS=--max-old-space-size=${2 * Math.ceil(heap.limit / MIB)}`;
    const text = `the heap holds ${mib(heap.live)} of ${mib(heap.limit)}; to run longer, ${advice}`;
    return { reason: 'memory', text };
  }
  if (freeMemory < MEMORY_RESERVE * resident) {
    const usage = `the run uses ${mib(resident)} of memory, and ${mib(freeMemory)} are free`;
    return { reason: 'memory', text: `${usage}; to run longer, use several shorter runs (soak)` };
  }
  const { leastBytes, ofHistory, mostBytes } = DISK_RESERVE;
  if (freeDisk >= leastBytes + Math.min(ofHistory * historyBytes, mostBytes)) return undefined;
  const text = `${mib(freeDisk)} of the disk are free; to run longer, choose another with --out`;
  return { reason: 'disk', text };
}

/** Measures the resources of a run that writes to `folder`. */
export function measureResources(folder: string, resident: number): Resources {
  const limit = oldGenerationLimit();
  const isNearlyFull = oldGenerationBytes() > COLLECT_SHARE * limit;
  if (isNearlyFull) collectGarbage();
  return {
    heap: { live: isNearlyFull ? oldGenerationBytes() : undefined, limit },
    resident,
    freeMemory: freeMemory(resident),
    freeDisk: freeDisk(folder),
  };
}

/** The bytes that this process can still allocate before its run would end for lack of memory. */
export function memoryForRun(): number {
  return freeMemory(process.memoryUsage.rss()) / (1 + MEMORY_RESERVE);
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
  return {
    freeOnMachine: process.platform === 'linux' ? freemem() : totalmem() - resident,
    containerLimit: process.constrainedMemory() || Number.POSITIVE_INFINITY,
  };
}

export function freeMemory(resident: number): number {
  return shareOfJob(systemMemory(resident), resident, 1) - resident;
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

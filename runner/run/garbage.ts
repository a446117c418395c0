/** How much garbage V8 may accumulate, which trades memory for CPU time. */

import { setFlagsFromString } from 'node:v8';

const MIB = 2 ** 20;

/** Up to the lower of these, memory is too cheap to spend CPU time on it. */
const SMALL = { bytes: 400 * MIB, ofShare: 0.25 };
const LARGE_BYTES = 3072 * MIB;
/**
 * Compaction saves a third of the memory, and costs a quarter more CPU time. It begins well before
 * the run would have to end for lack of memory, because a process seldom returns any.
 */
const COMPACTED_OF_SHARE = 0.4;

export interface GarbageLimits {
  /** By how much the heap may grow between two full collections. */
  readonly growthPercent: number;
  readonly compacts: boolean;
}

/**
 * Each full collection also discards the optimized code of short-lived closures, so a small process
 * should have few. But dead objects retain their typed arrays, which a large process cannot afford.
 *
 * @param shareBytes the memory that the process may use in all
 */
export function garbageLimits(residentBytes: number, shareBytes: number): GarbageLimits {
  const compacts = residentBytes > COMPACTED_OF_SHARE * shareBytes;
  if (compacts || residentBytes > LARGE_BYTES) return { growthPercent: 30, compacts };
  const isSmall = residentBytes <= Math.min(SMALL.bytes, SMALL.ofShare * shareBytes);
  return { growthPercent: isSmall ? 300 : 40, compacts };
}

export function limitGarbage({ growthPercent, compacts }: GarbageLimits): void {
  // By default V8 compacts only pages that are nearly empty. The few lasting objects of a long run
  // are spread over all pages, so its heap would grow to twice their size.
  setFlagsFromString(compacts ? '--optimize-for-size' : '--no-optimize-for-size');
  setFlagsFromString(`--heap-growing-percent=${growthPercent}`);
}

/** For a process that streams gigabytes past a large table. V8 would let its heap grow fourfold. */
export function collectOften(): void {
  setFlagsFromString('--heap-growing-percent=20');
}

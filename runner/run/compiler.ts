import { setFlagsFromString } from 'node:v8';

/** The first V8 that knows the flag below; an older one complains of it on standard error. */
const COUNTS_ALL_MEMORY = 13;

/**
 * Suits V8 to a program of many functions, none of which is hot. It inlines so much of the
 * simulation's generators that it has to throw a third of its optimised code away again; less takes
 * a tenth off every run. And it interprets functions for so long that compiling them at once, if
 * without optimising, takes a tenth off a soak of short runs.
 */
export function tuneCompiler(): void {
  setFlagsFromString('--max-inlined-bytecode-size-cumulative=400');
  setFlagsFromString('--always-sparkplug');
  // Entries of Raft's log outlive a collection, so V8 would make all their like in the old
  // generation, where the dead ones keep whole transactions alive.
  setFlagsFromString('--no-allocation-site-pretenuring');
  // Typed arrays come and go by the gigabyte. V8 would collect everything each time that they have
  // grown by some 32 MiB, at any size of the heap: a seventh of a run at scale 1.
  if (Number.parseInt(process.versions.v8, 10) >= COUNTS_ALL_MEMORY) {
    setFlagsFromString('--external-memory-accounted-in-global-limit');
  }
}

const LARGE_BYTES = 3 * 2 ** 30;

/** V8 lets garbage grow to thrice the living data. A process of gigabytes cannot afford that. */
export function spareMemory(residentBytes: number): void {
  if (residentBytes > LARGE_BYTES) setFlagsFromString('--heap-growing-percent=30');
}

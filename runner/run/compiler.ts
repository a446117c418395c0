import { availableParallelism } from 'node:os';
import { setFlagsFromString } from 'node:v8';

/** An older V8 complains on standard error of flags that it does not know. */
const KNOWS_ALL_FLAGS = Number.parseInt(process.versions.v8, 10) >= 13;

/**
 * Suits V8 to a program of many functions, none of which is hot. It inlines so much of the
 * simulation's generators that it has to throw a third of its optimised code away again; less takes
 * a tenth off every run. And it interprets functions for so long that compiling them at once, if
 * without optimising, takes a tenth off a soak of short runs.
 */
export function tuneCompiler(): void {
  setFlagsFromString(`--max-inlined-bytecode-size-cumulative=${KNOWS_ALL_FLAGS ? 600 : 400}`);
  setFlagsFromString('--always-sparkplug');
  // Entries of Raft's log outlive a collection, so V8 would make all their like in the old
  // generation, where the dead ones keep whole transactions alive.
  setFlagsFromString('--no-allocation-site-pretenuring');
  if (!KNOWS_ALL_FLAGS) return;
  // Events, requests and messages each come in more than four shapes.
  setFlagsFromString('--max-valid-polymorphic-map-count=20');
  // Typed arrays come and go by the gigabyte. V8 would collect everything each time that they have
  // grown by some 32 MiB, at any size of the heap: a seventh of a run at scale 1.
  setFlagsFromString('--external-memory-accounted-in-global-limit');
}

/**
 * For a run that has the machine to itself. A generator does little at each step, so V8 would
 * optimise it only late in a simulated hour. Compiling sooner takes CPU time on another core, which
 * a soak cannot spare. To hasten the middle tier, Maglev, as well would take 70 MiB more.
 */
export function optimiseEarly(): void {
  if (!KNOWS_ALL_FLAGS || availableParallelism() < 2) return;
  setFlagsFromString('--invocation-count-for-turbofan=1000');
}

const LARGE_BYTES = 3 * 2 ** 30;

/** V8 lets garbage grow to thrice the living data. A process of gigabytes cannot afford that. */
export function spareMemory(residentBytes: number): void {
  if (residentBytes > LARGE_BYTES) setFlagsFromString('--heap-growing-percent=30');
}

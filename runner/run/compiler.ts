import { setFlagsFromString } from 'node:v8';
import { SECOND_US } from '../../base/time-units.ts';

/** An older V8 prints a warning on standard error for each unknown flag. */
const KNOWS_ALL_FLAGS = Number.parseInt(process.versions.v8, 10) >= 13;
const IS_NODE_20 = process.versions.node.startsWith('20.');

/**
 * Tunes V8 for a program with many functions and no hot spot. By default V8 inlines so much of the
 * simulation's generators that a third of its optimized code is deoptimized again; less inlining
 * saves a tenth of every run. Baseline compilation from the start saves a tenth of a short soak.
 */
export function tuneCompiler(): void {
  setFlagsFromString(`--max-inlined-bytecode-size-cumulative=${KNOWS_ALL_FLAGS ? 600 : 400}`);
  setFlagsFromString('--always-sparkplug');
  // Raft log entries survive a collection, so V8 would allocate all of them in the old generation,
  // where dead ones retain whole transactions.
  setFlagsFromString('--no-allocation-site-pretenuring');
  // Few objects survive a scavenge, so waking the helper threads costs more than they do.
  setFlagsFromString('--no-parallel-scavenge');
  // An inlined `map` returns another kind of array than the built-in, which deoptimizes its users.
  setFlagsFromString('--no-turbo-inline-array-builtins');
  // Node 20 has only the costly optimizer. Code that is optimized before it has met a few faults is
  // discarded at the next one, and most code that faults reach never repays its compilation.
  if (IS_NODE_20) setFlagsFromString('--interrupt-budget=150000');
  if (!KNOWS_ALL_FLAGS) return;
  // Events, requests and messages each come in more than four shapes.
  setFlagsFromString('--max-valid-polymorphic-map-count=20');
  // Gigabytes of typed arrays are allocated and freed. V8 would run a full collection for every
  // 32 MiB of them, whatever the heap size, which costs a seventh of a run at scale 1.
  setFlagsFromString('--external-memory-accounted-in-global-limit');
}

/** Late optimization saves a twentieth of a run of this length, and costs as much in an hour. */
export const SHORT_RUN_US: number = 15 * 60 * SECOND_US;

/**
 * For a short run, and for a worker that runs many. They spread over so much code that most
 * functions would take longer to optimize than they ever run.
 */
export function optimiseLate(): void {
  if (IS_NODE_20) setFlagsFromString('--interrupt-budget=500000');
  if (!KNOWS_ALL_FLAGS) return;
  setFlagsFromString('--invocation-count-for-maglev=1000');
  setFlagsFromString('--invocation-count-for-turbofan=20000');
}

/** Runs the first seed, and chooses the length of all runs by the cost of an instance's start. */
import { SECOND_US } from '../../../base/time-units.ts';
import type { Exploration } from './read-exploration.ts';
import { runSeed, type SeedRun } from './seed-runner.ts';

/**
 * A start is measured by the JavaScript that it loads, which, unlike its CPU time, gives the same
 * length on every machine. Each of these sizes doubles the length.
 */
const DOUBLING_BYTES = [2.5, 5].map((megabytes) => megabytes * 1e6);
/** Virtual time of all seeds, unless their number is given. */
const TOTAL_US = 1200 * SECOND_US;

export interface FirstSeed {
  readonly run: SeedRun;
  /** Including this one. */
  readonly seeds: number;
}

export async function runFirstSeed(exploration: Exploration): Promise<FirstSeed> {
  const { options, given, stopping, choosesLength, seeds } = exploration;
  let factor = choosesLength ? undefined : 1;
  const first = await runSeed(options, given, (run) => {
    const bytes = factor === undefined ? run?.codeBytes() : undefined;
    if (bytes !== undefined) factor = 2 ** DOUBLING_BYTES.filter((size) => bytes > size).length;
    return stopping() || (factor ?? 1) > 1;
  });
  const runTimeUs = options.runTimeUs * (factor ?? 1);
  const run =
    runTimeUs === options.runTimeUs
      ? first
      : await runSeed({ ...options, runTimeUs }, given, stopping);
  return { run, seeds: seeds ?? (choosesLength ? Math.ceil(TOTAL_US / runTimeUs) : 20) };
}

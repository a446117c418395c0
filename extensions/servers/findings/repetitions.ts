import type { Rate } from '../../../checker/contract/finding.ts';

/** The repetitions that measure a rate. */
export const REPETITIONS = 20;

/** The accepted chance that a defect is still there, and no repetition shows it. */
const MISS_CHANCE = 0.01;

/**
 * The repetitions that must pass before a defect counts as gone. A saved rate is itself a small
 * sample, so the chance of each further miss is taken from Laplace's rule of succession.
 */
export function repetitionsFor(saved: Rate | undefined): number {
  if (saved === undefined || saved.failed === 0) return REPETITIONS;
  const { failed, of } = saved;
  let misses = 0;
  for (let chance = 1; chance > MISS_CHANCE; misses++)
    chance *= (of - failed + misses + 1) / (of + misses + 2);
  return Math.max(REPETITIONS, misses);
}

import { SECOND_US } from '../../base/time-units.ts';
import type { RunOptions } from './options.ts';
import { SHORTEST_RUN_US } from './settings.ts';

/**
 * The run time of a run that only wall time or `--stop-at` ends. Memory runs out long before it,
 * and its end is still an exact integer.
 */
export const OPEN_ENDED_US = 1_000_000 * 3600 * SECOND_US;

type RunLength = Pick<RunOptions, 'runTimeUs' | 'stopAtUs'>;

/** An open-ended run generates its faults as it goes. */
export function isOpenEnded({ runTimeUs }: RunLength): boolean {
  return runTimeUs === OPEN_ENDED_US;
}

/** The length of the safety phase in virtual µs, as far as the options decide it. */
export function safetyLengthUs({ runTimeUs, stopAtUs = runTimeUs }: RunLength): number {
  return Math.min(runTimeUs, stopAtUs);
}

/** An open-ended run that has not ended is repeated as far as it has come. */
export function withEnd(options: RunOptions, reachedUs: number): RunOptions {
  if (!isOpenEnded(options) || options.stopAtUs !== undefined) return options;
  return { ...options, stopAtUs: Math.max(SHORTEST_RUN_US, reachedUs) };
}

import { SECOND_US } from '../../../base/time-units.ts';
import { logUniform } from '../../../nemesis/plan/round.ts';
import type { Generated, Streams } from './draws.ts';

/** A stale read looks 5 s back and may take longer than that, and GC does not wait for it. */
const STALE_READ_SECONDS = 60;
/** Each round of GC writes to every region, and goes on during the setup and the final reads. */
const LEAST_GC_SECONDS = 2;
/** With readers, the setup and the final reads take minutes. */
const READERS_GC_SECONDS = 8;
/** Above the 20 s after which PD considers a store disconnected. */
const STORE_DOWN_SECONDS = { least: 24, most: 60 };

/**
 * Shortens the delays of background work, so that it happens within the run. With think times and
 * outages, many transactions are then older than the GC lifetime.
 */
export function generateBackground(
  stream: Streams,
  { runTimeUs = 0, verifyFrom, memoryMix }: Generated,
): Generated {
  /** Seconds of a delay that fits into the run between twice and eight times. */
  const fraction = (label: string, least: number): number =>
    Math.max(least, Math.floor(runTimeUs / SECOND_US / logUniform(stream(label), 2, 8)));
  const sometimes = (label: string, inEight: number, seconds: number): number | undefined =>
    stream(label).chance(inEight, 8) ? seconds * SECOND_US : undefined;
  const usualLife = memoryMix === undefined ? LEAST_GC_SECONDS : READERS_GC_SECONDS;
  const leastLife = verifyFrom === 'stale' ? STALE_READ_SECONDS : usualLife;
  const { least, most } = STORE_DOWN_SECONDS;
  return {
    gcLifeTimeUs: sometimes('gc', 6, fraction('gc-life-time', leastLife)),
    splitMergeIntervalUs: sometimes('merges', 1, fraction('split-merge-interval', 1)),
    maxStoreDownTimeUs: sometimes('repairs', 4, logUniform(stream('store-down'), least, most)),
  };
}

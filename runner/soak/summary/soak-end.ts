import type { SoakSummary } from './soak-summary.ts';

/**
 * Why a soak ended, from best to worst: all seeds finished, `--for` expired, `--until-failure` found
 * one, it was interrupted, its files contradict each other, or its folder could not be written.
 */
export const ENDINGS = ['complete', 'time', 'failure', 'stopped', 'damaged', 'failed'] as const;

export type SoakEnding = (typeof ENDINGS)[number];

/** What a soak has done, over all its sessions. */
export interface SoakEnd {
  readonly ending: SoakEnding;
  /** What went wrong, if the ending is `damaged` or `failed`. */
  readonly error?: string;
  /** Shards that a merge did not get, such as `3/8`; absent unless it is merged. */
  readonly missing?: readonly string[];
  readonly summary: SoakSummary;
  /** The number of planned seeds that have no result. */
  readonly seedsWithoutResult: number;
  /** The number of seeds that had a result when the last session began. */
  readonly earlierSeeds?: number;
  /** The size of the results log. */
  readonly logBytes?: number;
  readonly wallSeconds: number;
}

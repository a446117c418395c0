import { SECOND_US } from '../../base/time-units.ts';

/**
 * The delays of background work, µs. By default they are ten minutes or more, which a short run
 * never reaches.
 */
export interface BackgroundWork {
  /** `tidb_gc_life_time` and `tidb_gc_run_interval`; it may be below TiDB's minimum. */
  readonly gcLifeTimeUs?: number;
  /** PD's `split-merge-interval`. */
  readonly splitMergeIntervalUs?: number;
  /** PD's `max-store-down-time`, and TiKV's `max-peer-down-duration`. */
  readonly maxStoreDownTimeUs?: number;
}

/** PD's defaults. That of the GC lifetime is in the catalogue of system variables. */
export const PD_DELAYS = {
  splitMergeIntervalUs: 60 * 60 * SECOND_US,
  maxStoreDownTimeUs: 30 * 60 * SECOND_US,
} satisfies BackgroundWork;

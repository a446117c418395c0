import { SECOND_US } from '../../base/time-units.ts';
import { PD_DELAYS } from '../shared/background-work.ts';

const MINUTE_US = 60 * SECOND_US;
const MIB = 1024 * 1024;

export const DEFAULT_SCHEDULERS = ['balance-leader-scheduler', 'balance-region-scheduler'];

/**
 * The configuration of PD's scheduling: `[schedule]` and `[replication]` of `pd.toml`, and the
 * constants beside them.
 */
export type ScheduleConfig = Readonly<ReturnType<typeof defaults>>;

/** The defaults of PD v6.0.0. */
function defaults(denominator: number, mergeMib: number) {
  const shrink = (amount: number): number => Math.max(1, Math.floor(amount / denominator));
  return {
    /** Voters a region should have. */
    maxReplicas: 3,
    /**
     * Maximum running operators for leader transfers, peer moves, replica repairs and merges; both
     * operators of a merge count.
     */
    leaderScheduleLimit: 4,
    regionScheduleLimit: 2048,
    replicaScheduleLimit: 64,
    mergeScheduleLimit: 8,
    /** A store with more pending peers than this gets no new ones. */
    maxPendingPeerCount: 64,
    /** Operators of one scheduler that may wait to be started. */
    maxWaitingOperators: 5,
    /** An operator that was not started within this time is dropped. */
    operatorExpiryUs: 3 * SECOND_US,
    /** Peers that may be added to a store per minute, and likewise removed. */
    storeLimitPerMinute: 15,
    /** A region up to this size costs a fifth of the store limit. */
    smallRegionBytes: shrink(20 * MIB),
    /** A region up to this size does not count against the store limit. */
    emptyRegionBytes: shrink(MIB),
    /** Bytes that count as a megabyte in timeouts that grow with a region's size. */
    megabyteBytes: shrink(MIB),
    /** The merge checker skips regions above either of these. */
    maxMergeRegionBytes: shrink(mergeMib * MIB),
    maxMergeRegionKeys: shrink(mergeMib * 10_000),
    /** It also skips regions that were split within this time, and all regions after PD's start. */
    splitMergeIntervalUs: PD_DELAYS.splitMergeIntervalUs,
    /** A region may not be merged into a neighbour larger than this. */
    maxMergeTargetBytes: shrink(500 * MIB),
    /** Time without a heartbeat after which a store is disconnected and gets no more work. */
    storeDisconnectedUs: 20 * SECOND_US,
    /** Time without a heartbeat after which a store is down and its peers are replaced. */
    maxStoreDownTimeUs: PD_DELAYS.maxStoreDownTimeUs,
    /** How often PD checks for operators that need to be pushed. */
    pushIntervalUs: 500_000,
    /** Time after which a new PD leader schedules even if too few regions have reported. */
    collectTimeoutUs: 5 * MINUTE_US,
  };
}

/**
 * The defaults for a cluster at scale `1 / denominator`: times stay, sizes and keys shrink.
 *
 * @param mergeMib `max-merge-region-size`; the key limit is 10,000 per MiB
 */
export function scheduleConfig(
  denominator = 1,
  changes: Partial<ScheduleConfig> = {},
  mergeMib = 20,
): ScheduleConfig {
  return { ...defaults(denominator, mergeMib), ...changes };
}

/** The interval of a scheduler, or of the patrol, while it finds work. */
export const BUSY_INTERVAL_US = 10_000;

/** While it finds none, the interval grows by 30 % each time, so that an idle cluster is cheap. */
export function longerIntervalUs(intervalUs: number): number {
  return Math.min(5 * SECOND_US, Math.floor((intervalUs * 13) / 10));
}

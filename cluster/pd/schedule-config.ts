const SECOND_US = 1_000_000;
const MINUTE_US = 60 * SECOND_US;
const MIB = 1024 * 1024;

export const DEFAULT_SCHEDULERS = ['balance-leader-scheduler', 'balance-region-scheduler'];

/**
 * The configuration of PD's scheduling: `[schedule]` and `[replication]` of `pd.toml`, and the
 * constants beside them.
 */
export type ScheduleConfig = Readonly<ReturnType<typeof defaults>>;

/** PD v6.0.0 as it comes. */
function defaults(denominator: number, mergeMib: number) {
  const shrink = (amount: number): number => Math.max(1, Math.floor(amount / denominator));
  return {
    /** Voters a region should have. */
    maxReplicas: 3,
    /**
     * How many operators may run that began as transfers of leaders, moves of peers, repairs and
     * merges; both halves of a merge count.
     */
    leaderScheduleLimit: 4,
    regionScheduleLimit: 2048,
    replicaScheduleLimit: 64,
    mergeScheduleLimit: 8,
    /** A store with more peers that lag behind takes no others. */
    maxPendingPeerCount: 64,
    /** Operators of one scheduler that may wait to be started. */
    maxWaitingOperators: 5,
    /** An operator that was not started within this time is dropped. */
    operatorExpiryUs: 3 * SECOND_US,
    /** Peers that a store may be given, and peers that may be taken from it, per minute. */
    storeLimitPerMinute: 15,
    /** A region up to this size costs a fifth of the store limit. */
    smallRegionBytes: shrink(20 * MIB),
    /** A region up to this size costs nothing of it. */
    emptyRegionBytes: shrink(MIB),
    /** Bytes that count as a megabyte where a time allowed grows with a region's size. */
    megabyteBytes: shrink(MIB),
    /** The merge checker leaves regions above either of these alone. */
    maxMergeRegionBytes: shrink(mergeMib * MIB),
    maxMergeRegionKeys: shrink(mergeMib * 10_000),
    /** And regions that were split, or a PD that was started, within this time. */
    splitMergeIntervalUs: 60 * MINUTE_US,
    /** A region may not be merged into a neighbour larger than this. */
    maxMergeTargetBytes: shrink(500 * MIB),
    /** Merge only with the next region, never with the one before. */
    oneWayMerge: false,
    /** Silence after which a store counts as disconnected: it gets no more work. */
    storeDisconnectedUs: 20 * SECOND_US,
    /** Silence after which a store counts as down: its peers are replaced. */
    maxStoreDownTimeUs: 30 * MINUTE_US,
    /** How often operators are looked at that have not been heard of. */
    pushIntervalUs: 500_000,
    /** Time after which a new leader of PD schedules even if it does not know all regions. */
    collectTimeoutUs: 5 * MINUTE_US,
  };
}

/**
 * The defaults for a cluster at scale `1 / denominator`: times stay, sizes and keys shrink.
 *
 * @param mergeMib `max-merge-region-size`; as many keys as MiB, times 10,000, are too many
 */
export function scheduleConfig(
  denominator = 1,
  changes: Partial<ScheduleConfig> = {},
  mergeMib = 20,
): ScheduleConfig {
  return { ...defaults(denominator, mergeMib), ...changes };
}

/** The pause of a scheduler, or of the patrol, that finds something to do. */
export const BUSY_INTERVAL_US = 10_000;

/** One that finds nothing waits a third longer each time: a cluster at rest costs little. */
export function longerIntervalUs(intervalUs: number): number {
  return Math.min(5 * SECOND_US, Math.floor((intervalUs * 13) / 10));
}

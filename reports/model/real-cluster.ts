import type { PressureEnding } from '../../checker/quota/pressure-record.ts';
import type { ServerGrowth, ServerResource } from '../../rules/growth.ts';

/** The state of real servers during a run, as far as it shows from outside. */
export interface RealClusterReport {
  readonly samples: readonly ClusterSample[];
  /** Only in reports without `verificationUsage`. */
  readonly verifications?: readonly VerificationUsage[];
  /** Only of servers that Wavetank has started. A long run keeps an even sample. */
  readonly resources?: readonly ResourceSample[];
}

export interface ResourceSample {
  readonly atUs: number;
  /** Without the servers that were down, and the resources that could not be read. */
  readonly servers: Readonly<Record<string, Partial<Record<ServerResource, number>>>>;
}

/** Totals of a run on real servers. */
export interface ServersSummary {
  /** Each component with its version, such as `TiKV v8.5.5`; without PD's API only TiDB. */
  readonly versions: readonly string[];
  /** The changes of the workload's regions; absent without PD's API. */
  readonly regionChanges?: RegionChanges;
  /** Commits since the workload began; absent without TiDB's status port. */
  readonly commits?: CommitCounts;
  /** Commits of clients that fault points have interrupted; absent without failpoints. */
  readonly interruptedCommits?: InterruptedCommits;
  /** How the first rests raised the ledger's rate; absent unless Wavetank may adjust it. */
  readonly rateSteps?: readonly RateStep[];
  /** By situation, such as `held commit`; absent unless Wavetank has started the cluster. */
  readonly aimedReads?: Readonly<Record<string, AimedReadCounts>>;
  /** What kept growing in servers that Wavetank has started; absent if nothing did. */
  readonly growth?: readonly ServerGrowth[];
  /** Limits of what the run has tested, each with its remedy, such as a fault that was dropped. */
  readonly shortfalls: readonly string[];
  /** Where the servers' data is after an invalid run on `--target=local`, or why it is not kept. */
  readonly data?: string;
  /** The seeds of the soak that this cluster had run before; absent for a new cluster. */
  readonly earlierSeeds?: readonly string[];
  /** Present if the run was valid, and a server of its soak failed before another seed began. */
  readonly failedAfterRun?: true;
}

/** A change of the transfers per second. */
export interface RateStep {
  /** When it was made, in seconds from the start of the run. */
  readonly at: number;
  /** The rate before it. */
  readonly from: number;
  /** The rate after it. */
  readonly to: number;
}

/** The reads that were aimed at one kind of situation. */
export interface AimedReadCounts {
  /** Those that got a result. */
  readonly answered: number;
  /** Those of them that were sent while the situation lasted. */
  readonly met: number;
  /** Those that another session has repeated at their timestamp afterwards. */
  readonly repeated: number;
}

/** Regions are polled once a second, so these are lower bounds. */
export interface RegionChanges {
  /** Leaders that moved to another store. */
  readonly leaderChanges: number;
  /** Voters that appeared on another store. */
  readonly peerMoves: number;
  /** Regions that were split off. */
  readonly splits: number;
  /** Regions that were merged into another. */
  readonly merges: number;
}

/** From TiDB's metrics, whose counts by protocol include its internal transactions. */
export interface CommitCounts {
  /** Commits in two phases. */
  readonly twoPhase: number;
  /** Async commits. */
  readonly async: number;
  /** One-phase commits. */
  readonly onePhase: number;
  /** Prewrites of clients. The retry of one batch counts as another. */
  readonly prewrites: number;
  /** Those of them that went to a single region. */
  readonly singleRegionPrewrites: number;
  /** Transactions whose lock a resolver met, and whose primary key it found committed. */
  readonly resolvedForward: number;
  /** Those that it rolled back, or found rolled back. */
  readonly resolvedBack: number;
}

/** From TiDB's log. A transaction counts once. */
export interface InterruptedCommits {
  /** The response to one of their prewrite or commit requests was lost. */
  readonly lostResponse: number;
  /** Their TiDB node was killed after the prewrite, and before the commit of the primary key. */
  readonly killed: number;
}

export interface ClusterSample {
  readonly atUs: number;
  /** The workload's regions on each store; absent while PD does not respond. */
  readonly stores?: Readonly<Record<string, StoreShare>>;
  /** Since the workload began. */
  readonly commits?: CommitCounts;
}

export interface StoreShare {
  readonly leaders: number;
  readonly regions: number;
}

export interface VerificationUsage {
  /** When it began if `endedUs` is present, and otherwise when it ended. */
  readonly atUs: number;
  readonly endedUs?: number;
  /** In a report without `rows`, `cancelled` stands for any error. */
  readonly ending: PressureEnding;
  /** The rows of the ledger when it began. */
  readonly rows?: number;
  /** 0 if it had none. */
  readonly quotaBytes: number;
  /** Absent if the statement summary did not show it. */
  readonly memoryBytes?: number;
}

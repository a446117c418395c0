import type { CheckResult } from '../../checker/checker.ts';
import type { Op } from '../../checker/history.ts';
import type { ContractSummary } from '../../checker/quota/run-contract.ts';
import type { FaultRecord, PlannedFault } from '../../nemesis/faults/fault.ts';
import type { TargetKind } from '../../nemesis/faults/targets.ts';
import type { MarkedDiff } from './change-coverage.ts';
import type { FindingOrigin } from './finding-origin.ts';
import type { MemoryReport } from './memory-report.ts';
import type { RealClusterReport, VerificationUsage } from './real-cluster.ts';
import type { Retraced } from './retraced.ts';
import type { Headline, RunSummary } from './run-summary.ts';
import type { Sequence } from './sequence.ts';

/**
 * The run report: one JSON value that all output formats are rendered from (HTML, JUnit, terminal,
 * `--json`). It is saved first, so a rendering error loses nothing.
 *
 * Times are virtual, in integer µs from the start of the run (names end in `Us`). Only the summary,
 * which people and scripts read directly, uses seconds.
 */
export interface RunReport {
  readonly summary: RunSummary;
  /** Present while the run is in progress: its verdict and checks are then only those so far. */
  readonly running?: Running;
  /** Every resolved option, in the order of the help text, as name and printed value. */
  readonly configuration: readonly ReportedSetting[];
  readonly versions: Versions;
  readonly nodes: readonly ReportedNode[];
  readonly phases: readonly Phase[];
  /** The fault plan, as generated before the run. */
  readonly plan: readonly PlannedFault[];
  /** The faults that were actually injected; drawn as bands in the charts. */
  readonly faults: readonly FaultRecord[];
  /** Periods in which real servers did not respond; absent in a simulated run. */
  readonly outages?: readonly Outage[];
  /** Only on real TiDB servers. */
  readonly realCluster?: RealClusterReport;
  readonly series: Series;
  /** Memory usage of statements against their quota; absent if none had a quota. */
  readonly memory?: MemoryReport;
  /** The verifications of a simulated ledger. A long run keeps an even sample. */
  readonly verificationUsage?: readonly VerificationUsage[];
  readonly checks: readonly ReportedCheck[];
  /** The main result; absent if the run is valid. */
  readonly headline?: Headline;
  /** The one-line rule of each check, by check name. */
  readonly rules: Readonly<Record<string, string>>;
  readonly firstViolation?: ViolationWindow;
  /** The transactions that the headline is about, if the run could be replayed up to them. */
  readonly retraced?: Retraced;
  /** Present until the failure has been replayed, which adds its statements and requests. */
  readonly awaitsReplay?: true;
  readonly remarks?: Remarks;
  /** The events that led to the headline's violation. */
  readonly sequence?: Sequence;
  /** Log lines from the whole run. An earlier release has them only without a first violation. */
  readonly logSample?: Pick<ViolationWindow, 'logs' | 'logsOmitted'>;
  /** The few operations that the checks refer to, in order of completion. */
  readonly keyOperations: readonly KeyOperation[];
  /** Gaps that the checks do not cover, one sentence each. */
  readonly notChecked: readonly string[];
  readonly contract?: ContractSummary & { readonly origin: FindingOrigin };
  /** The diff against the base, if the build has coverage. */
  readonly change?: readonly MarkedDiff[];
  readonly replayCommand: string;
  /**
   * The run's options, which the page uses to repeat it; absent if the run used real servers, or
   * has a user-defined case.
   */
  readonly options?: object;
  /** Shell commands for further investigation, the most useful first. */
  readonly commands: readonly NextCommand[];
}

/** Marks the data of a run or a soak that has not ended. */
export interface Running {
  /** When the data was written, in ISO 8601. */
  readonly updatedAt: string;
  /** Of a run: `27 %, 12 min left`. */
  readonly progress?: string;
}

/** The result of a check. Its counts are absent if they were not recorded. */
export type ReportedCheck = Omit<CheckResult, 'examined' | 'unit'> &
  Partial<Pick<CheckResult, 'examined' | 'unit'>>;

/** A period in which a real server did not respond to health probes. */
export interface Outage {
  readonly node: string;
  readonly fromUs: number;
  /** When it responded again, or when the run ended. */
  readonly untilUs: number;
  /** The network or server error that the probe received. */
  readonly why: string;
  /** The longest time without a successful client operation during the outage. */
  readonly waitedUs: number;
  /** The planned fault that caused it; absent if no fault explains it. */
  readonly fault?: string;
}

export interface NextCommand {
  readonly purpose: string;
  readonly command: string;
}

export interface ReportedSetting {
  readonly name: string;
  readonly value: string;
}

export interface ReportedNode {
  readonly name: string;
  readonly kind: TargetKind;
}

/**
 * The phases of a run, in order. `setup` creates and loads the tables. In `safety` faults are
 * injected, and no result may be wrong. In `liveness` all faults are healed, every client must
 * succeed again, and the final reads are made.
 */
export type PhaseName = 'setup' | 'safety' | 'liveness';

export interface Phase {
  readonly name: PhaseName;
  readonly fromUs: number;
  readonly untilUs: number;
}

/** Series over virtual time, in buckets of equal length. */
export interface Series {
  /** Length of a bucket in µs. Bucket i covers `[i * bucketUs, (i + 1) * bucketUs)`. */
  readonly bucketUs: number;
  /** One entry for each kind of operation (`f`), in order of first appearance. */
  readonly operations: readonly OperationSeries[];
}

/**
 * Operations of one kind. The arrays have one value per bucket. An operation counts in the bucket
 * in which it completed.
 */
export interface OperationSeries {
  readonly f: string;
  readonly ok: readonly number[];
  readonly fail: readonly number[];
  readonly info: readonly number[];
  /** Latency of the `ok` operations in µs; null in a bucket that has none. */
  readonly p50Us: readonly (number | null)[];
  readonly p95Us: readonly (number | null)[];
  readonly p99Us: readonly (number | null)[];
  readonly maxUs: readonly (number | null)[];
}

/** The first violation and the lines that the nodes logged around it. */
export interface ViolationWindow {
  /** Name of the check that found it. */
  readonly check: string;
  readonly atUs: number;
  /** Start of the transaction that it is about, if it is about one. */
  readonly beganUs?: number;
  /** The time window of the log lines. */
  readonly fromUs: number;
  readonly untilUs: number;
  /** In order of time; at most a few hundred. */
  readonly logs: readonly LogLine[];
  /** Lines of the window that were left out because there were too many. */
  readonly logsOmitted: number;
  /** The events before it, if it is about leaders, timestamps or a transaction. */
  readonly scene?: Scene;
}

/** The leader history of a region or of PD, and other events before the first violation. */
export interface Scene {
  readonly title: string;
  /** Periods in which a node was leader, or believed so, in order of time. */
  readonly reigns: readonly LeaderPeriod[];
  /** In order of time. */
  readonly steps: readonly SceneStep[];
}

/** A period in which a node was leader; `label` names its Raft term, if it has one. */
export interface LeaderPeriod {
  readonly node: string;
  readonly fromUs: number;
  readonly untilUs: number;
  readonly label: string;
}

export interface SceneStep {
  readonly atUs: number;
  readonly node: string;
  readonly text: string;
}

/** One line of one node's log, as TiDB writes it. */
export interface LogLine {
  readonly atUs: number;
  readonly node: string;
  readonly line: string;
}

export interface KeyOperation {
  readonly op: Op;
  /** Name of the check that refers to it. */
  readonly why: string;
  /** Commit timestamp of its transaction, where that is known. */
  readonly commitTs?: number;
}

export interface Versions {
  readonly wavetank: string;
  readonly node: string;
  /** Trace version. Runs replay identically only within one version. */
  readonly trace: number;
  /** The commit that CI was testing, if known. */
  readonly commit?: string;
  /** The id of that run of CI. */
  readonly ciRun?: string;
  /** The processor and the memory of the machine on which Wavetank ran. */
  readonly machine?: string;
}

/** What the rows of a result add to their counts. */
export interface Remarks {
  /** The rows with which an aged ledger started. */
  readonly loaded?: string;
  /** How to cause a quota breach, if there was none. */
  readonly memory?: string;
  /** When the first verification of the ledger that exceeded its quota began. */
  readonly outgrownAtUs?: number;
  /** By the name of each situation that did not arise: how to provoke it. */
  readonly advice?: Readonly<Record<string, string>>;
  /** Outages of real servers, and a scheduler without effect. */
  readonly faults: readonly string[];
}

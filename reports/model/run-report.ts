import type { ErrorSummary } from '../../checker/causes/error-summary.ts';
import type { CheckResult, VerdictKind } from '../../checker/checker.ts';
import type { BriefFinding } from '../../checker/contract/finding.ts';
import type { ContractSummary } from '../../checker/contract/run-contract.ts';
import type { Op } from '../../checker/history.ts';
import type { ClusterCounters } from '../../cluster/surface.ts';
import type { MemoryLevel, StatementEvent } from '../../cluster/tidb/index.ts';
import type { FaultRecord, PlannedFault } from '../../nemesis/fault.ts';
import type { TargetKind } from '../../nemesis/targets.ts';
import type { RuleCounts } from '../../rules/collector.ts';
import type { Evidence } from '../../rules/evidence.ts';
import type { Coverage } from './coverage.ts';
import type { FindingOrigin } from './finding-origin.ts';
import type { RealClusterReport, ServersSummary } from './real-cluster.ts';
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
  /** Only on real TiDB servers, and not before 0.5.0. */
  readonly realCluster?: RealClusterReport;
  readonly series: Series;
  /** Memory usage of statements against their quota; absent if none had a quota. */
  readonly memory?: MemoryReport;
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
  /** Absent up to release 0.4.0, where only the cause of a valid run has them. */
  readonly remarks?: Remarks;
  /** The events that led to the headline's violation; absent in release 0.2.0 and earlier. */
  readonly sequence?: Sequence;
  /** Log lines from the whole run, if it has no first violation. */
  readonly logSample?: Pick<ViolationWindow, 'logs' | 'logsOmitted'>;
  /** The few operations that the checks refer to, in order of completion. */
  readonly keyOperations: readonly KeyOperation[];
  /** Gaps that the checks do not cover, one sentence each. */
  readonly notChecked: readonly string[];
  readonly contract?: ContractSummary & { readonly origin: FindingOrigin };
  readonly replayCommand: string;
  /**
   * The run's options, which the page uses to repeat it; absent if the run is valid, used real
   * servers, or has a user-defined case.
   */
  readonly options?: object;
  /** Shell commands for further investigation, the most useful first. */
  readonly commands: readonly NextCommand[];
}

/** Marks the data of a run or a soak that has not ended. */
export interface Running {
  /** When the data was written, in ISO 8601. */
  readonly updatedAt: string;
}

/** The result of a check. Reports of release 0.2.0 and earlier do not count the cases. */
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

/** The main result of a run. */
export interface Headline {
  /** The cause in one sentence, or the symptom if only that is known. */
  readonly sentence: string;
  /** The violated check, invariant (`raft.one-leader`) or sub-rule. */
  readonly violated: string;
  /** Its rule in one line; empty if it has none. */
  readonly rule: string;
  /** The facts that show it; absent if the verdict is unknown, and in 0.2.0 and earlier. */
  readonly evidence?: Evidence;
  /** The check's own violation, if the sentence states a cause that was traced from it. */
  readonly symptom?: string;
  /** A faulty step without a proven link to the violation; the evidence is then of that step. */
  readonly suspect?: string;
}

export interface NextCommand {
  readonly purpose: string;
  readonly command: string;
}

/** Output of `--json`. Seconds are virtual unless the name says otherwise. */
export interface RunSummary {
  /** Name and version of this format. */
  readonly schema: 'wavetank.run/1';
  /** The worst verdict of all checks. */
  readonly verdict: VerdictKind;
  /** The exit code of the process; `wavetank --help` lists them. */
  readonly exitCode: number;
  /** Reason for the verdict, in one sentence. Never empty. */
  readonly cause: string;
  /** The check that decided the verdict; empty if the run is valid, absent before 0.4.0. */
  readonly check?: string;
  /** Name of the case. */
  readonly case: string;
  /** The simulated TiDB version, such as `v8.5.0`, or the product and version of real servers. */
  readonly profile: string;
  /** Scale of the run, such as `1/64` or `1`. */
  readonly scale: string;
  /** Name of the preset: `oom` or `hot`. */
  readonly preset: string;
  /** The 64-bit seed as a decimal string, because a JSON number would lose digits. */
  readonly seed: string;
  /** Seeded defects that were enabled, so that a failure is expected; absent if there are none. */
  readonly seededDefects?: readonly SeededDefect[];
  /** The main result with its evidence; absent if the run is valid, and in 0.2.0 and earlier. */
  readonly headline?: Headline;
  /** Trace hash at the end of the run: 16 hexadecimal digits; empty on real servers. */
  readonly hash: string;
  /** Duration of the run in virtual time; wall time on real servers. */
  readonly simulatedSeconds: number;
  /** Present if the workload ended before the run time was over. */
  readonly endedEarly?: EarlyEnd;
  /** Present if an interrupt kept the run from completing; absent before 0.4.0. */
  readonly interrupted?: true;
  /** Present if that interrupt stopped it at once, without the final reads. */
  readonly aborted?: true;
  /** Wall time that the run took. */
  readonly wallSeconds: number;
  /** Number of simulated events; 0 on real servers. */
  readonly events: number;
  /** Peak resident memory of the Wavetank process, in bytes. */
  readonly peakMemoryBytes: number;
  /** Number of workload operations by outcome. */
  readonly operations: { readonly ok: number; readonly fail: number; readonly info: number };
  /** Operations in flight when the run was stopped; absent if there were none. */
  readonly unfinishedOperations?: number;
  /** Number of ledger verifications that returned a total, and that failed. */
  readonly verifications: { readonly ok: number; readonly failed: number };
  /** The faults that were injected. */
  readonly faults: readonly SummaryFault[];
  /** Counters of events in the simulated cluster; absent on real servers. */
  readonly cluster?: ClusterCounters;
  /** Versions, commits and shortfalls of a run on real servers; absent before 0.5.0. */
  readonly servers?: ServersSummary;
  /** Tracked memory and quota actions; absent on real servers. */
  readonly memory?: MemorySummary;
  /** How much the run exercised; absent in runs of release 0.2.0 and earlier. */
  readonly coverage?: Coverage;
  /** The causes of its errors; absent for an application, and up to release 0.4.0. */
  readonly errors?: ErrorSummary;
  /** Of generated SQL: the operators and edge cases that met, as in `UNION: NULL on the left`. */
  readonly sqlCombinations?: readonly string[];
  /**
   * The findings of the quota contract, worst first: on real TiDB servers, and of the case
   * `memory`.
   */
  readonly findings?: readonly BriefFinding[];
  /** The result of each check. */
  readonly checks: readonly SummaryCheck[];
  /** Folder of the run. */
  readonly runDir: string;
  /** Path of the HTML report; empty if it could not be written. */
  readonly report: string;
  /** One message for each report file that could not be rendered. */
  readonly warnings?: readonly string[];
}

/** Why a workload ended before its run time was over. */
export type EarlyEndReason =
  | 'wall-time'
  | 'stop-at'
  | 'panic'
  | 'interrupt'
  | 'memory'
  | 'disk'
  | 'faults';

/** The early end of a workload, which was followed by the heal, the final reads and all checks. */
export interface EarlyEnd {
  /**
   * Planned: `wall-time` (`--for`), `stop-at` or `panic` (`--on-panic=finish`). Not planned:
   * `interrupt`, or a shortage of `memory`, of `disk` space or of room for more `faults`.
   */
  readonly reason: EarlyEndReason;
  /** Virtual time since the safety phase began. */
  readonly atSeconds: number;
}

/** A check in the summary. Runs of release 0.2.0 and earlier have only the first three fields. */
export interface SummaryCheck {
  /** Name of the check, such as `ledger.total-zero`. */
  readonly name: string;
  /** Verdict of this check. */
  readonly verdict: VerdictKind;
  /** The violation, or why the check could not decide; empty if it is valid. */
  readonly cause: string;
  /** Number of cases that it examined. */
  readonly examined?: number;
  /** Singular noun for one such case, such as `transfer`. */
  readonly unit?: string;
  /** False if it is valid only because it examined no case. */
  readonly exercised?: boolean;
  /** Number of cases that it left out, for the reason that its rule states; absent if none. */
  readonly skipped?: number;
  /** The counts of its sub-rules or invariants, if it has any. */
  readonly rules?: readonly RuleCounts[];
  /** Id of the violated rule, if it is invalid. */
  readonly rule?: string;
  /** Tells apart violations of that rule: the name of an anomaly, or the words of a server. */
  readonly variant?: string;
}

/** A defect that was deliberately enabled in the simulated cluster. */
export interface SeededDefect {
  /** Its name, as given to `--bug`. */
  readonly name: string;
  /** The rule that it breaks, in one line. */
  readonly effect: string;
}

/** A fault in the summary; `at` and `until` in seconds of virtual time. */
export interface SummaryFault {
  /** The nemesis that planned it. */
  readonly nemesis: string;
  /** Kind of fault, such as `kill`. */
  readonly fault: string;
  /** The target as written in the plan. */
  readonly target: string;
  /** The node that was affected; for a role such as `pd-leader`, the node that had it. */
  readonly hit: string;
  /** When it was injected, in seconds from the start of the run. */
  readonly at: number;
  /** When it ended, in seconds from the start of the run. */
  readonly until: number;
  /** Whether it was observed to affect its target. */
  readonly tookEffect: boolean;
  /** The work in flight inside which it began, if it was timed to. */
  readonly during?: 'commit' | 'spill';
  /** Whether another fault prevented it. */
  readonly crowdedOut: boolean;
  /** Present if it had nothing to act on, such as a scheduler that can move no peer. */
  readonly wasIdle?: true;
  /** Whether it was observed to end after it was healed. */
  readonly healed: boolean;
}

export interface MemoryReport {
  /** The quota of most statements, in bytes. */
  readonly quota: number;
  /** Length of the intervals of `levels`, µs. */
  readonly levelUs: number;
  /** Peak memory of each node's sessions per interval; intervals without growth are omitted. */
  readonly levels: readonly Readonly<MemoryLevel>[];
  /** Quota actions, sampled if there are too many. */
  readonly actions: readonly QuotaAction[];
  readonly actionsMeasured: number;
  /** The statement that the headline is about, or else the one that used most of its quota. */
  readonly worst?: WorstStatement;
}

/**
 * A quota action (`rate-limit`, `spill`, `cancel`, …) and the bytes tracked at that time.
 * A `cancel` that ended in a session panic is called `panic`.
 */
export interface QuotaAction {
  readonly atUs: number;
  readonly node: string;
  readonly action: string;
  readonly consumed: number;
  /** The limit that triggered it; absent in release 0.2.0 and earlier, and for a server kill. */
  readonly quota?: number;
}

/** A statement, its quota actions, and its memory trackers at the peak. */
export interface WorstStatement
  extends Pick<
    StatementEvent,
    'node' | 'connection' | 'sql' | 'beganUs' | 'endedUs' | 'maxConsumed' | 'maxDisk' | 'quota'
  > {
  readonly errorCode?: number;
  readonly errorText?: string;
  /** Whether it is the one that the headline is about. */
  readonly isCulprit: boolean;
  /** Its results with and without a quota; only if they were compared. */
  readonly answers?: readonly [limited: string, unlimited: string];
  /** Whether it leaked memory: it has ended, but bytes are still tracked. */
  readonly isLeft: boolean;
  readonly actions: readonly StatementQuotaAction[];
  readonly peak?: TrackedBytes;
  /** The log of its node, from the first action to the end of the statement. */
  readonly logs: readonly LogLine[];
}

export interface StatementQuotaAction extends Omit<QuotaAction, 'node'> {
  /** Tokens that the table reader had before this action destroyed one. */
  readonly tokensLeft?: number;
}

/** Memory of a tracker, including its children, at one point in time. */
export interface TrackedBytes {
  readonly name: string;
  readonly consumed: number;
  /** The largest first. */
  readonly children: readonly TrackedBytes[];
}

/** Memory usage of a run against its quota. */
export interface MemorySummary {
  /** The quota of most statements, in bytes. */
  readonly quota: number;
  /** Peak tracked memory, in bytes. */
  readonly peakTracked: number;
  /** Number of quota actions by name, such as `spill` and `cancel`. */
  readonly actions: Readonly<Record<string, number>>;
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

/** Transactions statement by statement, and the rows that they touched. */
export interface Retraced {
  readonly ops: readonly number[];
  /** In order of time. */
  readonly steps: readonly RetracedStep[];
  /** Names of rows: `ledger_accounts(acc7, 4)`. */
  readonly rows: readonly string[];
  /** Output of EXPLAIN for the statement that the headline is about, if it is about one. */
  readonly plan?: {
    readonly columns: readonly string[];
    readonly rows: readonly (readonly string[])[];
  };
}

export interface RetracedStep {
  /** The operation and its client: `transfer #12, client 3`. */
  readonly who: string;
  readonly node: string;
  readonly atUs: number;
  readonly untilUs: number;
  readonly sql: string;
  /** Its rows, or its error. */
  readonly answer: string;
  readonly failed: boolean;
  /** The store requests made for this statement. */
  readonly requests: readonly RetracedRequest[];
  /** The committed state of each of `rows` after this step. */
  readonly data: readonly RetracedRow[];
}

export interface RetracedRequest {
  readonly atUs: number;
  readonly store: string;
  /** `locked ledger_accounts(acc7, 4)`. */
  readonly text: string;
  /**
   * Why the request is highlighted. `odd`: served by a store that should have rejected it.
   * `replica`: served by a lagging replica. `commit`: the first to commit rows at its timestamp.
   */
  readonly sign?: 'odd' | 'replica' | 'commit';
}

export interface RetracedRow {
  /** `amount=5, balance=7`; empty if it does not exist. */
  readonly row: string;
  /** Stores that have a different value although they have applied the same log entries. */
  readonly differs?: readonly string[];
  /** The operation whose transaction holds its lock: `transfer #12, client 3`. */
  readonly lockedBy?: string;
}

export interface Versions {
  readonly wavetank: string;
  readonly node: string;
  /** Trace version. Runs replay identically only within one version; absent: version 1. */
  readonly trace?: number;
  /** The commit that CI was testing, if known. */
  readonly commit?: string;
}

/** What the rows of a result add to their counts. */
export interface Remarks {
  /** How to cause a quota breach, if there was none. */
  readonly memory?: string;
  /** Outages of real servers, and a scheduler without effect. */
  readonly faults: readonly string[];
}

import type { CheckResult, VerdictKind } from '../../checker/checker.ts';
import type { Op } from '../../checker/history.ts';
import type { ClusterCounters } from '../../cluster/surface.ts';
import type { MemoryLevel, StatementEvent } from '../../cluster/tidb/index.ts';
import type { FaultRecord, PlannedFault } from '../../nemesis/fault.ts';
import type { TargetKind } from '../../nemesis/targets.ts';
import type { Coverage } from './coverage.ts';

/**
 * The run report: one JSON value that every rendering starts from (HTML, JUnit, terminal,
 * `--json`). It is saved before anything is rendered, so a rendering that fails loses nothing.
 *
 * Times inside it are virtual, integer µs from the start of the run (names end in `Us`); only the
 * summary, which people and scripts read raw, counts in seconds.
 */
export interface RunReport {
  readonly summary: RunSummary;
  /** Every resolved option, in the order of the help text, as name and printed value. */
  readonly configuration: readonly Setting[];
  readonly versions: Versions;
  readonly nodes: readonly ReportedNode[];
  readonly phases: readonly Phase[];
  /** The schedule as it was decided before the run. */
  readonly plan: readonly PlannedFault[];
  /** The faults as they happened: the fault bands of the charts. */
  readonly faults: readonly FaultRecord[];
  /** When real servers did not answer; absent in a simulated run. */
  readonly outages?: readonly Outage[];
  readonly series: Series;
  /** Memory that statements held against their quota; absent if none had one. */
  readonly memory?: MemoryReport;
  readonly checks: readonly ReportedCheck[];
  /** The finding to tell a colleague; absent if the run is valid. */
  readonly headline?: Headline;
  /** The rule in one line of each check that did not hold, by its name. */
  readonly rules: Readonly<Record<string, string>>;
  readonly firstViolation?: Violation;
  /** The transactions that the headline is about, if the run could be run again up to them. */
  readonly retraced?: Retraced;
  /** Operations a person should look at, in order of completion; few. */
  readonly keyOperations: readonly KeyOperation[];
  /** Gaps of the checks, one plain sentence each. */
  readonly notChecked: readonly string[];
  readonly replayCommand: string;
  /**
   * The run's options as its record has them, by which the page runs it again; absent if the run is
   * valid, took place on real servers, or has a case that is defined elsewhere.
   */
  readonly options?: object;
  /** Shell lines by which to go on from here, the most useful first. */
  readonly commands: readonly NextCommand[];
}

/** The result of a check. Reports of release 0.2.0 and earlier do not count the cases. */
export type ReportedCheck = Omit<CheckResult, 'examined' | 'unit'> &
  Partial<Pick<CheckResult, 'examined' | 'unit'>>;

/** A stretch in which a real server did not answer when it was asked again and again. */
export interface Outage {
  readonly node: string;
  readonly fromUs: number;
  /** When it answered again, or the run was over. */
  readonly untilUs: number;
  /** The answer of the network instead, or of the server. */
  readonly why: string;
  /** The longest that clients went without a success meanwhile. */
  readonly waitedUs: number;
  /** The fault of the plan that it belongs to; absent: none explains it. */
  readonly fault?: string;
}

export interface Headline {
  readonly sentence: string;
  /** The violated invariant (`raft.one-leader`) or check. */
  readonly violated: string;
  /** That in one line; empty if it has none. */
  readonly rule: string;
}

export interface NextCommand {
  readonly purpose: string;
  readonly command: string;
}

/** Output of `--json`. Seconds are virtual unless the name says otherwise. */
export interface RunSummary {
  readonly schema: 'wavetank.run/1';
  readonly verdict: VerdictKind;
  /** The exit code of the process, see {@link import('../../runner/store/exit-code.ts').EXIT}. */
  readonly exitCode: number;
  /** Reason for the verdict, in one sentence. Never empty. */
  readonly cause: string;
  readonly case: string;
  /** Behaviour profile of the TiDB nodes, e.g. `v8.5.0`. */
  readonly profile: string;
  /** `1/64`, `1`. */
  readonly scale: string;
  readonly preset: string;
  /** Decimal spelling of a 64-bit number: text, because a double would lose digits. */
  readonly seed: string;
  /** Defects that were switched on for this run: it fails by them, not by a new one. */
  readonly seededDefects?: readonly SeededDefect[];
  /** Trace hash at the end of the run: 16 hexadecimal digits; empty outside the simulation. */
  readonly hash: string;
  readonly simulatedSeconds: number;
  readonly wallSeconds: number;
  readonly events: number;
  /** Largest resident memory of the harness process that was seen, in bytes. */
  readonly peakMemoryBytes: number;
  readonly operations: { readonly ok: number; readonly fail: number; readonly info: number };
  readonly verifications: { readonly ok: number; readonly failed: number };
  readonly faults: readonly SummaryFault[];
  /** Events inside the simulated cluster; absent where real servers were tested. */
  readonly cluster?: ClusterCounters;
  readonly memory?: MemorySummary;
  /** How much the run exercised; absent in runs of release 0.2.0 and earlier. */
  readonly coverage?: Coverage;
  readonly checks: readonly SummaryCheck[];
  /** Folder of the run. */
  readonly runDir: string;
  /** Path of the HTML report; empty if it could not be written. */
  readonly report: string;
  /** One message for each report file that could not be rendered. */
  readonly warnings?: readonly string[];
}

/** A check in the summary. Runs of release 0.2.0 and earlier have only the first three fields. */
export interface SummaryCheck {
  readonly name: string;
  readonly verdict: VerdictKind;
  /** The finding, or why the check could not decide; empty if it is valid. */
  readonly cause: string;
  /** Number of cases that it examined. */
  readonly examined?: number;
  /** Singular noun for one such case, such as `transfer`. */
  readonly unit?: string;
  /** False if it is valid only because it examined no case. */
  readonly exercised?: boolean;
}

/** A rule of the cluster that was broken on purpose. */
export interface SeededDefect {
  readonly name: string;
  /** The rule that it breaks, in one line. */
  readonly effect: string;
}

/** A fault in the summary; `at` and `until` in seconds of virtual time. */
export interface SummaryFault {
  readonly nemesis: string;
  readonly fault: string;
  /** As the plan has it. */
  readonly target: string;
  /** The target that it hit; for a role (`pd-leader`) the node that filled it. */
  readonly hit: string;
  readonly at: number;
  readonly until: number;
  readonly tookEffect: boolean;
  /** Whether other faults of the plan kept it from happening. */
  readonly crowdedOut: boolean;
  readonly healed: boolean;
}

export interface MemoryReport {
  /** The largest that any statement had, bytes. */
  readonly quota: number;
  /** Length of the stretches of `levels`, µs. */
  readonly levelUs: number;
  /** Most that a node's sessions held; stretches in which nothing grew are left out. */
  readonly levels: readonly Readonly<MemoryLevel>[];
  /** Actions on quotas, thinned if there are too many. */
  readonly actions: readonly MemoryAct[];
  readonly actionsMeasured: number;
  /** The statement that the headline is about, or else the one that fared worst. */
  readonly worst?: WorstStatement;
}

/** An action on a quota, and the bytes held at that time: `rate-limit`, `spill`, `cancel`, … */
export interface MemoryAct {
  readonly atUs: number;
  readonly node: string;
  readonly action: string;
  readonly consumed: number;
}

/** A statement, the actions on its memory, and the trackers that held it at the peak. */
export interface WorstStatement
  extends Pick<
    StatementEvent,
    'node' | 'connection' | 'sql' | 'beganUs' | 'endedUs' | 'maxConsumed' | 'maxDisk' | 'quota'
  > {
  readonly errorCode?: number;
  readonly errorText?: string;
  /** Whether it is the one that the headline is about. */
  readonly isCulprit: boolean;
  /** Its answer, and the one without a quota; only if they were compared. */
  readonly answers?: readonly [limited: string, unlimited: string];
  /** Whether it has ended though it still holds memory. */
  readonly isLeft: boolean;
  readonly actions: readonly StatementAct[];
  readonly peak?: TrackedBytes;
  /** Of its node, from the first action to its end. */
  readonly logs: readonly LogLine[];
}

export interface StatementAct extends Omit<MemoryAct, 'node'> {
  /** Tokens that a reader had left, before this one was destroyed. */
  readonly tokensLeft?: number;
}

/** Memory that a tracker and those below it held at one moment. */
export interface TrackedBytes {
  readonly name: string;
  readonly consumed: number;
  /** The largest first. */
  readonly children: readonly TrackedBytes[];
}

/** Memory against quota; bytes. `actions` counts each action by name. */
export interface MemorySummary {
  readonly quota: number;
  readonly peakTracked: number;
  readonly actions: Readonly<Record<string, number>>;
}

export interface Setting {
  readonly name: string;
  readonly value: string;
}

export interface ReportedNode {
  readonly name: string;
  readonly kind: TargetKind;
}

/**
 * The acts of a run, in their order: tables are made and filled; anything in the plan may happen
 * and nothing may lie; all is healed, everything must succeed again, and the final reads are made.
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
 * Operations of one kind. Arrays have one value a bucket, all of one length. An operation counts in
 * the bucket in which it completed.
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
export interface Violation {
  /** Name of the check that saw it. */
  readonly check: string;
  readonly atUs: number;
  /** When the transaction began that it is about, if it is about one. */
  readonly beganUs?: number;
  /** The window the log lines are from. */
  readonly fromUs: number;
  readonly untilUs: number;
  /** In order of time; at most a few hundred. */
  readonly logs: readonly LogLine[];
  /** Lines of the window that were left out because there were too many. */
  readonly logsOmitted: number;
  /** The events before it, if it is about leaders, timestamps or a transaction. */
  readonly scene?: Scene;
}

/** Events before the first violation: reigns over a region or PD, or the times of a transaction. */
export interface Scene {
  readonly title: string;
  /** Stretches in which nodes led, or believed so, in order of time. */
  readonly reigns: readonly SceneReign[];
  /** In order of time. */
  readonly steps: readonly SceneStep[];
}

/** A node led meanwhile; `label` is its term, if it has one. */
export interface SceneReign {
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
  /** Name of the check that points at it. */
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
  /** EXPLAIN's answer for the SQL statement that the headline is about, if it is about one. */
  readonly plan?: {
    readonly columns: readonly string[];
    readonly rows: readonly (readonly string[])[];
  };
}

export interface RetracedStep {
  /** The operation and its client: `#12, client 3`. */
  readonly who: string;
  readonly node: string;
  readonly atUs: number;
  readonly untilUs: number;
  readonly sql: string;
  /** Its rows, or its error. */
  readonly answer: string;
  readonly failed: boolean;
  /** Requests that stores answered for it. */
  readonly requests: readonly RetracedRequest[];
  /** By the place of the row in `rows`: what a transaction that begins after it finds. */
  readonly data: readonly RetracedRow[];
}

export interface RetracedRequest {
  readonly atUs: number;
  readonly store: string;
  /** `locked ledger_accounts(acc7, 4)`. */
  readonly text: string;
  /**
   * Why it is worth telling beside the statement: a store answered that should not have, or as a
   * replica, or the request was the first to commit rows at its timestamp.
   */
  readonly sign?: 'odd' | 'replica' | 'commit';
}

export interface RetracedRow {
  /** `amount=5, balance=7`; empty if it does not exist. */
  readonly row: string;
  /** Stores that hold something else, though they have applied as much. */
  readonly differs?: readonly string[];
  /** The operation whose transaction has it locked: `#12, client 3`. */
  readonly lockedBy?: string;
}

export interface Versions {
  readonly wavetank: string;
  readonly node: string;
  /** Runs are the same, event by event, only within one; absent: the first. */
  readonly trace?: number;
  /** The commit that CI was testing, where it says so. */
  readonly commit?: string;
}

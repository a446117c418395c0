import type { ServerAccess } from '../../cases/memory/server-access.ts';
import type { Case } from '../../cases/shared/case.ts';
import type { CaseRandom } from '../../cases/shared/case-definition.ts';
import type { RecordedSource } from '../../cases/shared/statements/recorded-session.ts';
import type { TargetContext } from '../../cases/shared/target-context.ts';
import type { ErrorSummary } from '../../checker/causes/error-summary.ts';
import type { CheckResult } from '../../checker/checker.ts';
import type { Invocation, Op, Origin } from '../../checker/history.ts';
import type { BreachesByOutcome } from '../../checker/quota/breach-counts.ts';
import type { MechanismEvidence } from '../../checker/quota/memory-mechanisms.ts';
import type { PressureRecord } from '../../checker/quota/pressure-record.ts';
import type { ContractSummary } from '../../checker/quota/run-contract.ts';
import type { RecoveryPeriod } from '../../checker/recovery/summary.ts';
import type { Waits } from '../../checker/recovery/waits.ts';
import type { CatalogueChecks } from '../../checker/rows/catalogue-checks.ts';
import type { RegionEvents } from '../../checker/rows/run-check.ts';
import type { MemoryUsage } from '../../cluster/checks/memory/memory-record.ts';
import type { Truth } from '../../cluster/inspect/truth.ts';
import type { Checkpoint } from '../../cluster/sim/trace.ts';
import type { ClusterCounters } from '../../cluster/surface.ts';
import type { FaultRecord } from '../../nemesis/faults/fault.ts';
import type { FaultSite } from '../../nemesis/inject/index.ts';
import type { FaultPlan, FaultSource } from '../../nemesis/plan/plan.ts';
import type { RealClusterReport, ServersSummary } from '../../reports/model/real-cluster.ts';
import type {
  LogLine,
  Outage,
  Phase,
  PhaseName,
  ReportedNode,
  Scene,
  Series,
} from '../../reports/model/run-report.ts';
import type { EarlyEnd, EarlyEndReason } from '../../reports/model/run-summary.ts';
import type { ComparisonFacts } from '../../reports/wording/base-answer.ts';
import type { Label } from '../../rules/label.ts';
import type { Violation } from '../../rules/violation.ts';
import type { ClientReports } from './client-reports.ts';
import type { Embedding } from './embedding.ts';
import type { RateSearch } from './rate-search.ts';
import type { Tally } from './series.ts';
import type { TargetPhases } from './target-phases.ts';
import type { World } from './world.ts';

/**
 * A run, as `simulation/assemble.ts` or `extensions/servers/run/assemble-target.ts` has built it.
 */
export interface PhasesInput {
  readonly cluster: World;
  readonly target: TargetPhases;
  /** Where the planned faults are injected. */
  readonly faults: FaultSite;
  /** The TiDB version, simulated or real. */
  readonly version: string;
  readonly case: Case;
  /** Source of the case's sessions. */
  readonly source: RecordedSource;
  /** What the target tells the case about itself. */
  readonly context: TargetContext;
  readonly plan: FaultPlan;
  /** Length of the safety phase in µs. */
  readonly runTimeUs: number;
  /** Returns the random stream with a label. */
  readonly random: (label: string) => CaseRandom;
  readonly observer: Observer;
  /** Absent for an application, whose run tests only the application. */
  readonly reports?: ClientReports | undefined;
  /** Only of an application. */
  readonly embedding?: Embedding;
  /** Present if the rate of the load may be adjusted. */
  readonly rate?: RateSearch | undefined;
  /** Only for a case that searches for memory defects. */
  readonly server?: ServerAccess | undefined;
  readonly furtherServers?: readonly ServerAccess[];
  /** Present if a fault of the run needs the client that changes the schema. */
  readonly schemaChanges?: SchemaAccess | undefined;
  /** Adds faults to the plan as an open-ended run goes on. */
  readonly generator?: FaultSource | undefined;
  /** Ends the safety phase early, this long after it began; µs. */
  readonly stopAtUs?: number | undefined;
  /** The first session panic ends the safety phase early. */
  readonly finishesOnPanic?: boolean;
  /** The quota panic of TiDB issue 32624 is counted, and is not a violation. */
  readonly expectsKnownPanic?: boolean;
  readonly expectedFindings?: readonly string[] | undefined;
}

/** How the caller of `runPhases` ends a run. */
export interface PhasesControl {
  /** Why the run that is being repeated ended at `stopAtUs`; default `stop-at`. */
  readonly stopReason?: EarlyEndReason | undefined;
  /**
   * Halts the simulation at this time, or at an earlier invariant violation, without healing any
   * fault. Virtual µs from the start of the run; absent: the run continues to its end.
   */
  readonly haltUs?: number;
  /** Returns the first unhandled rejection, if there was one. */
  readonly stray?: () => { readonly error: unknown } | undefined;
}

export interface SchemaAccess {
  readonly isDisposable: boolean;
  /** The name of the TiDB node with an index of the source. */
  nodeAt(index: number): string | undefined;
}

export interface ServersOutcome {
  readonly summary: ServersSummary;
  readonly cluster?: RealClusterReport | undefined;
  /** Why faults of a given plan could not be injected, one line for each reason. */
  readonly omitted?: readonly string[];
}

/** Receives the events of a run. An observer that throws ends the run. */
export interface Observer {
  operation(op: Op, origin?: Origin): void;
  /** Only if the case's checks need the operations in flight to judge a partial history. */
  invocation?(invocation: Invocation): void;
  log(line: LogLine): void;
  /** A message from the case to the user. */
  say(text: string): void;
  safetyBegins?(atUs: number): void;
  /** Called after every step of virtual time. The run waits for a promise that it returns. */
  step(state: RunState): unknown;
  /** Whether the run should be aborted now, without its final reads. */
  stopping(): boolean;
  /** What aborts it, unless that is an interrupt. */
  stoppedBy?(): string | undefined;
  /** Why the workload should end now, if it should. The run then heals and checks as usual. */
  finishing?(): EarlyEndReason | undefined;
  /** Called when the workload ends early. */
  endedEarly?(end: EarlyEnd): void;
}

/** An observer that ignores all events and never stops the run. */
export const UNWATCHED: Observer = {
  operation() {},
  log() {},
  say() {},
  step() {},
  stopping: () => false,
};

export interface RunState {
  readonly phase: PhaseName;
  readonly nowUs: number;
  /** When the safety phase began and will end; undefined while the tables are loaded. */
  readonly safety: { readonly fromUs: number; readonly untilUs: number } | undefined;
  readonly tally: Tally;
  readonly version: string;
  readonly faults: {
    /** Those that have ended, and that the result counts. The other numbers are of plan entries. */
    readonly acted: number;
    readonly begun: number;
    readonly running: number;
    readonly planned: number;
  };
  /** `kill tikv-1`, in the order in which they began, and without fault points. */
  activeFaults(): readonly string[];
  readonly events: number;
  readonly breaches: BreachesByOutcome;
  /** Signatures of the quota contract so far; absent where there are none. */
  readonly findings?: number;
  /** The first violation of each rule so far, in the order in which they were found. */
  readonly violations: readonly Required<Pick<Violation, 'rule' | 'cause' | 'atUs'>>[];
  /** The checks that have had an expected violation. */
  readonly expectedChecks?: readonly string[];
  /** The result of the run so far, in which every check without a violation is `unknown`. */
  resultSoFar(): PhasesResult;
}

export interface PhasesResult {
  readonly phases: readonly Phase[];
  readonly nodes: readonly ReportedNode[];
  /** Complete, also if it was generated during the run. */
  readonly plan: FaultPlan;
  readonly faults: readonly FaultRecord[];
  readonly endedEarly?: EarlyEnd | undefined;
  /** The time that was left until its deadline when the workload returned. */
  readonly unusedUs?: number;
  /** Only on real servers: the simulated cluster has no unplanned outages. */
  readonly outages?: readonly Outage[];
  readonly waits?: Waits;
  readonly recovery?: readonly RecoveryPeriod[] | undefined;
  readonly ofServers?: ServersOutcome | undefined;
  /** The output of `tidb_version()` on a real server. */
  readonly build?: string | undefined;
  /** When the safety phase began: the plan's time 0. */
  readonly planStartUs: number;
  readonly series: Series;
  /** The run's own checks, then those of the case. */
  readonly checks: readonly CheckResult[];
  /** The entries of `expected-findings` that would accept their violations. */
  readonly unexpected?: readonly string[];
  /** Only with `--base`. Each label is under the entry that would accept its violation. */
  readonly base?: ComparisonFacts & { readonly labels: ReadonlyMap<string, Label> };
  /** How often each kind of schema change has occurred. */
  readonly schemaChanges?: Readonly<Record<string, number>> | undefined;
  readonly tally: Tally;
  /** The checks that count for the rows of the result. */
  readonly catalogue: CatalogueChecks;
  /** The statements under memory pressure, in order of their start. */
  readonly pressure: readonly PressureRecord[];
  /** Absent unless the servers are TiDB. */
  readonly mechanisms?: MechanismEvidence | undefined;
  /** Only on real TiDB servers, and of the case `memory`. */
  readonly contract?: ContractSummary | undefined;
  readonly errors?: ErrorSummary | undefined;
  /** Absent on real servers. */
  readonly counters?: ClusterCounters;
  /** Those of the safety phase; absent on real servers. */
  readonly regionEvents?: RegionEvents | undefined;
  readonly memory?: MemoryUsage;
  /** The leader history, if a region or PD invariant was violated. */
  readonly scene?: Scene | undefined;
  readonly truth?: Truth;
  /** Only of an application. */
  readonly embedding?: Embedding | undefined;
  /** Number of simulated events; 0 on real servers. */
  readonly events: number;
  /** Trace hash; empty on real servers. */
  readonly hash: string;
  readonly checkpoints?: readonly Checkpoint[];
  readonly simulatedUs: number;
  /** Whether the run ended because the code of the case threw. */
  readonly crashed: boolean;
  /** Whether an interrupt kept it from completing. */
  readonly interrupted?: boolean;
  /** Whether that interrupt stopped it at once. */
  readonly aborted?: boolean;
  /** Only of real servers: the fields that change with what they have shown since. */
  recheck?(): Partial<PhasesResult>;
}

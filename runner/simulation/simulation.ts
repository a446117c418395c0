import type { Case } from '../../cases/case.ts';
import type { CaseRandom } from '../../cases/case-definition.ts';
import type { CheckResult } from '../../checker/checker.ts';
import type { Op } from '../../checker/history.ts';
import type { QuotaBreach } from '../../checker/quota/breaches.ts';
import type { MemoryUsage } from '../../cluster/inspect/memory-record.ts';
import type { Truth } from '../../cluster/inspect/truth.ts';
import type { SessionSource } from '../../cluster/shared/session.ts';
import type { ClusterCounters, Evidence } from '../../cluster/surface.ts';
import type { FaultRecord } from '../../nemesis/fault.ts';
import type { FaultSite } from '../../nemesis/inject/index.ts';
import type { Plan } from '../../nemesis/plan.ts';
import type {
  LogLine,
  Outage,
  Phase,
  PhaseName,
  ReportedNode,
  Scene,
  Series,
} from '../../reports/model/run-report.ts';
import type { Tally } from './series.ts';
import type { World } from './world.ts';

export interface SimulationInput {
  readonly cluster: World;
  /** Where the plan is carried out. */
  readonly faults: FaultSite;
  /** Absent where only the outside can be seen: the checks that need it are left out. */
  readonly evidence?: Evidence;
  /** Where the case's sessions come from; absent: from the cluster itself. */
  readonly source?: SessionSource;
  /** Version that the TiDB nodes behave like. */
  readonly version: string;
  readonly case: Case;
  readonly plan: Plan;
  /** Length of the safety phase in µs. */
  readonly runTimeUs: number;
  /** The first session panic ends the safety phase early. */
  readonly finishesOnPanic?: boolean;
  /**
   * The world is left as it is at this moment, or at a violated assertion before it, with nothing
   * healed. Virtual µs from the start of the run; absent: the run goes on to its end.
   */
  readonly haltUs?: number;
  /** Told when the safety phase begins; virtual µs. */
  readonly safetyBegins?: (atUs: number) => void;
  /** The stream of chances of a label. */
  readonly random: (label: string) => CaseRandom;
  readonly observer: Observer;
  /** The error of a promise that failed and that nothing awaited. */
  readonly stray?: () => { readonly error: unknown } | undefined;
}

/** Listener to a run. Called synchronously; an observer that throws ends the run. */
export interface Observer {
  operation(op: Op): void;
  log(line: LogLine): void;
  /** A line from the case for a person. */
  say(text: string): void;
  /** After every step of virtual time. */
  step(state: RunState): void;
  /** Whether the run should end now. */
  stopping(): boolean;
}

/** Ignores all events, and lets a run go on to its end. */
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
  readonly faults: {
    readonly begun: number;
    readonly running: number;
    readonly planned: number;
  };
  readonly events: number;
}

export interface SimulationResult {
  readonly phases: readonly Phase[];
  readonly nodes: readonly ReportedNode[];
  readonly faults: readonly FaultRecord[];
  /** Absent where the plan's faults are all that happens. */
  readonly outages?: readonly Outage[];
  /** When the safety phase began: the plan's time 0. */
  readonly planStartUs: number;
  readonly series: Series;
  /** The run's own checks, then those of the case. */
  readonly checks: readonly CheckResult[];
  readonly tally: Tally;
  readonly breaches: readonly QuotaBreach[];
  /** Absent without evidence. */
  readonly counters?: ClusterCounters;
  readonly memory?: MemoryUsage;
  /** The leaders, if an invariant about them was violated. */
  readonly scene?: Scene | undefined;
  readonly truth?: Truth;
  /** 0 without evidence, … */
  readonly events: number;
  /** … and empty. */
  readonly hash: string;
  readonly simulatedUs: number;
  /** Whether the case, and not the database, was at fault. */
  readonly crashed: boolean;
}

import type { Excuse } from '../../checker/causes/fault-periods.ts';
import type { HistoryChecker } from '../../checker/checker.ts';
import type { Symptom } from '../../checker/errors/symptoms.ts';
import type { HistorySink } from '../../checker/history.ts';
import type { SteadyLoad } from '../../checker/recovery/periods.ts';
import type { CaseKeys } from '../../checker/timestamps/of-run.ts';
import type { ObservedViolation } from '../../rules/violation.ts';
import type { ServerAccess } from '../memory/server-access.ts';
import type { CaseRandom } from './case-definition.ts';
import type { Deadline } from './client/deadline.ts';
import type { LivenessClock } from './client/liveness-clock.ts';
import type { SharedSchedule } from './client/shared-schedule.ts';
import type { ReadTable } from './reads/index.ts';
import type { RecordedSource } from './statements/recorded-session.ts';
import type { TargetContext } from './target-context.ts';
import type { WorkloadTable } from './workload-table.ts';

/** Everything that a case may use: sessions, time, randomness and the history. */
export interface CaseContext extends TargetContext {
  readonly source: RecordedSource;
  /** Receives every operation that the case completes. */
  readonly history: HistorySink;
  /** Resolves after `us` µs of virtual time. */
  sleepUs(us: number): Promise<void>;
  /** Virtual time in µs. */
  nowUs(): number;
  /** Shared by all clients of the run. */
  readonly liveness: LivenessClock;
  /** A TiDB node with its evidence, for a case that searches for memory defects. */
  readonly server?: ServerAccess | undefined;
  /** One for each further job of that search. They share no data. */
  readonly furtherServers?: readonly ServerAccess[] | undefined;
  /** The fault that explains a symptom on any node since that time. */
  excuseFor?(symptom: Symptom, fromUs: number): Excuse | undefined;
  /** Paces the ledger's transfers, where the runner adjusts their rate. */
  readonly schedule?: SharedSchedule | undefined;
  /** The indexes that schema changes have added to a table; absent in a run without any. */
  readonly newIndexesOf?: ((table: string) => readonly string[]) | undefined;
  /** Only for a case with a `steadyLoad`, from the safety phase on. */
  loadListener?(): LoadListener | undefined;
  /** The random stream with this label. Request each label only once. */
  rng(label: string): CaseRandom;
  /** Whether the run is being aborted; clients must then start no new operation. */
  stopping(): boolean;
  /** Whether `expected-findings` accepts a violation, so that the workload should go on. */
  tolerates?(violation: Pick<ObservedViolation, 'rule' | 'variant'>): boolean;
  /** Prints a line for the person watching the run. */
  log(text: string): void;
}

/** Measures whether the load of the paced clients recovers from faults. */
export interface LoadListener {
  /** A client begins (1) or ceases (-1) to wait for an operation, or for a refused connection. */
  waiting(change: 1 | -1): void;
  /**
   * @param error empty after a success
   * @param idleSinceUs when the client's previous operation ended
   */
  ended(error: string, idleSinceUs: number, invokedAtUs: number): void;
  /** Until when the load must go on after the heal; undefined if recovery is already decided. */
  finalLoad(ctx: CaseContext): Deadline | undefined;
}

/**
 * One workload with its checker. The runner calls the methods in this order, each once:
 *
 *     setup ─▶ run (faults) ─▶ [runner heals all] ─▶ finish (liveness, final reads) ─▶ check
 *
 * Methods reject only when the harness itself cannot continue: a database error is an
 * operation in the history, not an exception.
 */
export interface Case {
  /** Name on the command line. */
  readonly name: string;
  /** Likely mistakes that a user's case has made so far. They do not affect the verdict. */
  readonly warnings?: ReadonlySet<string>;
  /** Every option with its value, in the order of the help text. */
  readonly settings: readonly (readonly [name: string, value: string])[];
  /** Whether it uses `CaseContext.server` where the servers are disposable. */
  readonly usesServer?: boolean;
  /** The time in which a client must be served, if the case has an option for it. */
  readonly livenessBoundUs?: number;
  /** Present if its reads identify their writes, so that timestamps can be checked. */
  readonly keys?: CaseKeys | undefined;
  /** Present if its statements keep their meaning under schema changes of this table. */
  readonly table?: WorkloadTable | undefined;
  /** Present if the timestamps can judge any read of that table. */
  readonly readTable?: ReadTable | undefined;
  /** Present if one period of its load can be compared with another. */
  readonly steadyLoad?: SteadyLoad | undefined;
  /** Creates the schema and the initial rows, without faults. Rejects if that fails. */
  setup(ctx: CaseContext): Promise<void>;
  /**
   * The safety phase. Starts every client and resolves at the deadline, or once all clients have
   * stopped because of `ctx.stopping()`. Operations still in flight are collected by `finish`.
   */
  run(ctx: CaseContext, deadline: Deadline): Promise<void>;
  /**
   * The liveness phase, after all faults are healed: every client must succeed again within a time
   * bound, and then the final reads are made. Resolves in bounded virtual time even if the database
   * is unavailable.
   */
  finish(ctx: CaseContext): Promise<void>;
  /** Creates a checker for histories of this case and its options. Works without a run. */
  checker(): HistoryChecker;
}

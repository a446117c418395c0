import type { Case, CaseContext } from '../../cases/shared/case.ts';
import type { Waits } from '../../checker/recovery/waits.ts';
import type { RegionEvents } from '../../checker/rows/run-check.ts';
import type { SchemaLog } from '../../checker/schema-changes.ts';
import type { FaultRecord } from '../../nemesis/faults/fault.ts';
import type { Injector } from '../../nemesis/inject/inject.ts';
import type { Observer, PhasesInput, PhasesResult } from './input-and-result.ts';
import type { RunChecker } from './run-checker.ts';

/** What a target adds to the phases of a run, in the order in which `run-phases.ts` needs it. */
export interface TargetPhases {
  checker(input: PhasesInput, schemaLog: SchemaLog | undefined): RunChecker;
  /** Prepares the loaded tables, as the last step of the setup phase. */
  afterSetup(ctx: CaseContext, workload: Case): Promise<void>;
  /** What has happened to regions since the cluster started; undefined if that is not visible. */
  regionEvents(): RegionEvents | undefined;
  /** Called whenever time has advanced. Throws if an invariant is violated. */
  afterStep(): void;
  /** Why the run cannot go on, if it cannot. Clients that fail from then on prove nothing. */
  obstacle(injector: Injector | undefined): string | undefined;
  /** How far the TSO is known to be ahead of the clock; 0 if locks still expire in time. */
  tsoLeadUs(): number;
  /** Whether a prewrite is known to have waited for a live transaction since that time. */
  wasPrewriteBlocked(sinceUs: number): boolean;
  /** Called when all faults are healed, before the final reads. */
  afterHeal(): Promise<void>;
  /** Whether the load after the heal must end now, although its recovery is undecided. */
  endsFinalLoad(observer: Observer): boolean;
  /** The last step of the liveness phase. */
  afterFinalReads(): Promise<void>;
  /** Its part of the result so far. */
  outcome(faults: readonly FaultRecord[], waits: Waits, pairs: readonly string[]): TargetOutcome;
}

export type TargetOutcome = Pick<
  PhasesResult,
  'hash' | 'counters' | 'memory' | 'truth' | 'build' | 'outages' | 'ofServers'
>;

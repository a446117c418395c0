import type { CheckResult } from '../../checker/checker.ts';
import type { Sources, Uptime } from '../../checker/contract/contract-checker.ts';
import type { MachineLoad } from '../../checker/recovery/other-causes.ts';
import type { SessionSource } from '../../cluster/shared/session.ts';
import type { FaultRecord } from '../../nemesis/fault.ts';
import type { FaultHost } from '../../nemesis/inject/index.ts';
import type { Target } from '../../nemesis/targets.ts';
import type { TimedRecord } from './client-reports.ts';
import type { SeenOutage } from './outages.ts';

/**
 * The system under test: it provides sessions for the case, targets for faults, and a clock. This
 * is either the simulated cluster on virtual time, or real servers on wall-clock time.
 */
export interface World extends Pick<FaultHost, 'nowUs'> {
  /** Its time is simulated, and Wavetank cannot lose control of it. */
  readonly isVirtual?: boolean;
  nodes(): readonly Target[];
  readonly source: SessionSource;
  /** Resolves after `us` µs. */
  sleep(us: number): Promise<void>;
  /** Advances time to `untilUs`, or waits until then. */
  advanceTo(untilUs: number): Promise<void>;
  /**
   * Passes the log lines written since the last call to `sink`, in order and with their timestamps
   * if known, then discards them.
   */
  drainLogs(sink: (node: string, line: string, atUs?: number) => void): void;
  /** Only the simulation can create a table at any time, whatever the faults are. */
  defineProbeTable?(sql: string): void;
  /** Whether no server is left that could respond, now or later. */
  isGone?(): boolean;
  /** Why Wavetank can no longer control or observe the servers, if that is so. */
  lostControl?(): string | undefined;
  /** Periods in which a real server did not respond; absent in the simulated cluster. */
  outagesSeen?(): readonly SeenOutage[];
  /** Only of real servers; undefined if Wavetank cannot see their machine. */
  machineLoad?(fromUs: number, untilUs: number): MachineLoad | undefined;
  /** Only of real TiDB servers. */
  readonly contract?: ContractEvidence | undefined;
  /** Once the run is over: reports the remaining crashes, and says how well they could be seen. */
  uptime?(faults: readonly FaultRecord[]): Uptime | undefined;
  /** Results of the final audit of real servers. */
  auditResults?(): readonly CheckResult[];
  /** Cleans up after the run: pending sessions reject, servers started for it are stopped. */
  stop(): void | Promise<void>;
}

/** The evidence of real servers, which joins the records of `ClientReports`. */
export interface ContractEvidence {
  /** Returns whether a record of the search must wait for the log. `collect` then reports it. */
  defer(ofSearch: TimedRecord): boolean;
  /** @param isLast whether the servers have stopped, so that no more evidence will come */
  collect(isLast: boolean): void;
  sources(): Sources;
}

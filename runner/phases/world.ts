import type { MachineLoad } from '../../checker/recovery/other-causes.ts';
import type { SessionSource } from '../../cluster/shared/session.ts';
import type { Target } from '../../nemesis/faults/targets.ts';
import type { FaultHost } from '../../nemesis/inject/index.ts';

/**
 * The system under test: it provides sessions for the case, targets for faults, and a clock. This
 * is either the simulated cluster on virtual time, or real servers on wall-clock time.
 */
export interface World extends Pick<FaultHost, 'nowUs'> {
  /** Simulated events so far; 0 on real servers. */
  readonly events: number;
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
  defineProbeTable?(sql: string): string;
  /** Only of real servers; undefined if Wavetank cannot see their machine. */
  machineLoad?(fromUs: number, untilUs: number): MachineLoad | undefined;
  /** Cleans up after the run: pending sessions reject, servers started for it are stopped. */
  stop(): void | Promise<void>;
}

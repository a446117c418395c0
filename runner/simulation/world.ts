import type { CheckResult } from '../../checker/checker.ts';
import type { SessionSource } from '../../cluster/shared/session.ts';
import type { Evidence } from '../../cluster/surface.ts';
import { type FaultHost, simulatedSite } from '../../nemesis/inject/index.ts';
import type { Target } from '../../nemesis/targets.ts';
import type { SeenOutage } from './outages.ts';

/**
 * Where a run takes place: sessions for the case, faults for the plan, time for both. The simulated
 * cluster is one, where time is virtual; servers that others wrote are another, where it passes as
 * on the wall.
 */
export interface World extends Pick<FaultHost, 'nowUs'> {
  nodes(): readonly Target[];
  readonly source: SessionSource;
  /** Resolves after `us` µs. */
  sleep(us: number): Promise<void>;
  /** Lets time pass until `untilUs`. */
  advanceTo(untilUs: number): Promise<void>;
  /**
   * Hands every log line written since the last call to `sink`, in order, and forgets it; with the
   * time at which it was written, if that is known.
   */
  drainLogs(sink: (node: string, line: string, atUs?: number) => void): void;
  /** Whether no server is left that could answer, now or later. */
  isGone?(): boolean;
  /** Why Wavetank can no longer control or observe the servers, if that is so. */
  lostControl?(): string | undefined;
  /** When its servers did not answer; absent: that is no secret. */
  outagesSeen?(): readonly SeenOutage[];
  /** Checks by the world itself, once the run is over. */
  findings?(): readonly CheckResult[];
  /** Cleans up after the run: pending sessions reject, servers started for it are stopped. */
  stop(): void | Promise<void>;
}

/** The parts of a run that takes place in a simulated cluster. */
export function simulated<C extends World & Evidence & FaultHost>(cluster: C) {
  return { cluster, evidence: cluster, faults: simulatedSite(cluster) };
}

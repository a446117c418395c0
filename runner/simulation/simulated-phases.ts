import { SECOND_US } from '../../base/time-units.ts';
import { VERIFY } from '../../cases/ledger/ledger-sql.ts';
import type { SimulatedCluster } from '../../cluster/surface.ts';
import type { TargetPhases } from '../phases/target-phases.ts';
import { SimulatedChecker } from './simulated-checker.ts';

/** Longer than any RPC timeout. */
const WIND_DOWN_US = 120 * SECOND_US;
/** The liveness bound covers a TSO that is this far ahead of the clock. */
const COVERED_TSO_LEAD_US = 30 * SECOND_US;

/** @param isAudited false for an application, whose run tests only the application */
export function simulatedPhases(cluster: SimulatedCluster, isAudited: boolean): TargetPhases {
  cluster.memory().follow(VERIFY);
  return {
    checker: (input, schemaLog) => new SimulatedChecker(input, schemaLog, cluster, isAudited),
    async afterSetup() {},
    regionEvents: () => cluster.counters(),
    afterStep() {
      if (isAudited) cluster.auditIfDue();
    },
    obstacle: () => undefined,
    tsoLeadUs() {
      const leadUs = cluster.truth.timestampUs() - cluster.nowUs();
      return leadUs > COVERED_TSO_LEAD_US ? leadUs : 0;
    },
    wasPrewriteBlocked: (sinceUs) => cluster.truth.prewriteBlockedUntilUs() > sinceUs,
    async afterHeal() {},
    // An interrupt comes by the wall clock, so the replay would differ.
    endsFinalLoad: () => false,
    async afterFinalReads() {
      // Clients that are ready set their timers first. That order is part of the trace.
      await Promise.resolve();
      // A worker of a cancelled statement may still be in an RPC or a backoff.
      if (cluster.truth.stranded() !== undefined) await cluster.sleep(WIND_DOWN_US);
    },
    outcome: (_faults, _waits, faultPairs) => ({
      counters: { ...cluster.counters(), faultPairs },
      memory: cluster.memory(),
      truth: cluster.truth,
      hash: cluster.hash(),
    }),
  };
}

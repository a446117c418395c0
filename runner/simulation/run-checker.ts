import { runCheck, runChecks } from '../../checker/check.ts';
import type { CheckResult, HistoryChecker } from '../../checker/checker.ts';
import type { Op } from '../../checker/history.ts';
import { breachesIn, type QuotaBreach } from '../../checker/quota/breaches.ts';
import { ClientQuotaView } from '../../checker/quota/client-view.ts';
import { checkQuota } from '../../checker/quota/quota.ts';
import {
  COMPLETE_CHECK,
  FAULT_CHECKS,
  INVARIANT_CHECK,
  type Violation,
} from '../../checker/run-checks.ts';
import { AcknowledgedOutcomes, OUTCOME_CHECK } from '../../checker/truth/acknowledged-outcomes.ts';
import { AUDIT_CHECKS } from '../../checker/truth/audit-checks.ts';
import { AT_REST_CHECK, ORDER_CHECK, REPLICA_CHECK } from '../../checker/truth/cluster-state.ts';
import { ROWS_CHECK, RowsRead } from '../../checker/truth/rows-read.ts';
import type { Evidence } from '../../cluster/surface.ts';
import type { FaultRecord } from '../../nemesis/fault.ts';
import type { LogLine } from '../../reports/model/run-report.ts';
import { withCircumstance } from './circumstance.ts';
import type { SimulationInput } from './simulation.ts';

/** How a run ended. */
export interface RunEnd {
  /** Phases that began. */
  readonly phases: number;
  /** Why the run ended early; empty if it did not. */
  readonly abortReason: string;
  /** Remark on a run that completed. */
  readonly note: string | undefined;
  readonly violation: Violation | undefined;
  readonly faults: readonly FaultRecord[];
  /** Simulated events; 0 on real servers. */
  readonly events: number;
}

/** Observers that compare the history with the state of the simulated cluster. */
interface TruthObservers {
  readonly evidence: Evidence;
  readonly outcomes: AcknowledgedOutcomes;
  readonly rows: RowsRead;
}

/** Selects the checks that apply to a run, passes them its operations and logs, and runs them. */
export class RunChecker {
  private readonly history: HistoryChecker;
  /** Only in a simulated run. */
  private readonly truth: TruthObservers | undefined;
  /** Only on real TiDB servers. */
  private readonly clientQuota: ClientQuotaView | undefined;

  constructor(private readonly input: SimulationInput) {
    const { evidence, version } = input;
    this.history = input.case.checker();
    this.truth = evidence && {
      evidence,
      outcomes: new AcknowledgedOutcomes(evidence.truth),
      rows: new RowsRead(evidence.truth),
    };
    const isRealTidb = evidence === undefined && version.startsWith('TiDB');
    this.clientQuota = isRealTidb ? new ClientQuotaView() : undefined;
  }

  observe(op: Op): void {
    this.truth?.outcomes.add(op);
    this.truth?.rows.add(op);
    this.clientQuota?.observe(op);
    this.history.observe(op);
  }

  observeLog({ atUs, node, line }: LogLine): void {
    if (this.clientQuota === undefined) return;
    const kind = this.input.cluster.nodes().find(({ name }) => name === node)?.kind;
    if (kind !== 'tikv' && kind !== 'pd') this.clientQuota.observeLog(atUs, node, line);
  }

  /** Compares the history with the simulated cluster. Must be called before the cluster stops. */
  compareWithCluster(atRest: boolean): CheckResult[] {
    if (this.truth === undefined) return [];
    const { evidence, outcomes, rows } = this.truth;
    const { truth } = evidence;
    const results = [runCheck(OUTCOME_CHECK, { outcomes, atRest })];
    if (rows.isComplete) results.push(runCheck(ROWS_CHECK, rows));
    results.push(runCheck(ORDER_CHECK, truth));
    if (!atRest) return results;
    // `truth.rows` compares the replicas, too.
    if (!rows.isComplete) results.push(runCheck(REPLICA_CHECK, truth));
    results.push(runCheck(AT_REST_CHECK, { truth, statements: evidence.memory().measured }));
    return results;
  }

  /** The checks of the run itself, of the quota, and of the case. */
  conclude(end: RunEnd): { checks: CheckResult[]; breaches: readonly QuotaBreach[] } {
    const quota = this.checkQuota(end.faults);
    const checks = [
      runCheck(COMPLETE_CHECK, end),
      ...(this.truth === undefined ? [] : [checkInvariants(end)]),
      ...runChecks(FAULT_CHECKS, end.faults),
      ...(this.input.cluster.findings?.() ?? []),
      ...quota.checks,
      ...this.history.conclude(),
    ];
    return { checks, breaches: quota.breaches };
  }

  /** The cluster's audits so far. The run of an application tests only the application. */
  audits(): CheckResult[] {
    const { evidence, embedding } = this.input;
    return evidence && !embedding ? runChecks(AUDIT_CHECKS, evidence.audits()) : [];
  }

  /** The quota is part of the ledger's contract. Other cases are checked if they used memory. */
  private checkQuota(faults: readonly FaultRecord[]): ReturnType<RunChecker['conclude']> {
    const { case: workload, version, expectsKnownPanic } = this.input;
    const isLedger = workload.name === 'ledger';
    const memory = this.truth?.evidence.memory();
    if (memory !== undefined && (isLedger || memory.measured > 0)) {
      const evidence = { version, expectsKnownPanic, ...memory };
      return { checks: checkQuota(evidence), breaches: breachesIn(evidence) };
    }
    const view = this.clientQuota;
    if (view === undefined) return { checks: [], breaches: [] };
    return { checks: view.conclude(faults), breaches: view.breaches };
  }
}

export function checkInvariants({
  violation,
  faults,
  events,
}: Pick<RunEnd, 'violation' | 'faults' | 'events'>): CheckResult {
  const explained = violation && {
    ...violation,
    message: withCircumstance(violation.message, faults, violation.atUs),
  };
  return runCheck(INVARIANT_CHECK, { violation: explained, events });
}

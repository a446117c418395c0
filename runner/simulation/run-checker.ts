import { capabilitiesOf } from '../../cases/index.ts';
import { runCheck, runChecks } from '../../checker/check.ts';
import type { CheckResult, HistoryChecker } from '../../checker/checker.ts';
import type { Op } from '../../checker/history.ts';
import {
  type BreachCounts,
  countByOutcome,
  type QuotaBreach,
} from '../../checker/quota/breaches.ts';
import { ClientQuotaView } from '../../checker/quota/client-view.ts';
import { isSessionPanic } from '../../checker/quota/quota.ts';
import { QuotaChecker } from '../../checker/quota/quota-checker.ts';
import { COMPLETE_CHECK, FAULT_CHECKS, INVARIANT_CHECK } from '../../checker/run-checks.ts';
import {
  AcknowledgedOutcomes,
  OUTCOME_CHECK,
  OUTCOME_CHECK_SO_FAR,
} from '../../checker/truth/acknowledged-outcomes.ts';
import { AUDIT_CHECKS } from '../../checker/truth/audit-checks.ts';
import { AT_REST_CHECK, ORDER_CHECK, REPLICA_CHECK } from '../../checker/truth/cluster-state.ts';
import { ROWS_CHECK, RowsRead } from '../../checker/truth/rows-read.ts';
import type { Inspection } from '../../cluster/surface.ts';
import type { FaultRecord } from '../../nemesis/fault.ts';
import type { LogLine } from '../../reports/model/run-report.ts';
import type { Collector } from '../../rules/collector.ts';
import type { Violation } from '../../rules/violation.ts';
import { withCircumstance } from './circumstance.ts';
import type { SimulationInput } from './simulation.ts';

/** How a run ended. */
export interface RunEnd {
  /** Phases that began. */
  readonly phases: number;
  /** Why the run ended early, if it did. */
  readonly abortReason: string | undefined;
  /** Remark on a run that completed. */
  readonly note: string | undefined;
  readonly violation: Violation | undefined;
  readonly faults: readonly FaultRecord[];
  /** Simulated events; 0 on real servers. */
  readonly events: number;
}

/** Observers that compare the history with the state of the simulated cluster. */
interface TruthObservers {
  readonly inspection: Inspection;
  readonly outcomes: AcknowledgedOutcomes;
  readonly rows: RowsRead;
  readonly quota: QuotaChecker;
}

/** Selects the checks that apply to a run, passes them its operations and logs, and runs them. */
export class RunChecker {
  private readonly history: HistoryChecker;
  /** Only in a simulated run. */
  private readonly truth: TruthObservers | undefined;
  /** Only on real TiDB servers. */
  private readonly clientQuota: ClientQuotaView | undefined;

  constructor(private readonly input: SimulationInput) {
    const { inspection, version, expectsKnownPanic } = input;
    this.history = input.case.checker();
    this.truth = inspection && {
      inspection,
      outcomes: new AcknowledgedOutcomes(inspection.truth),
      rows: new RowsRead(inspection.truth),
      quota: new QuotaChecker({ version, expectsKnownPanic }),
    };
    this.truth?.inspection.memory().copyEventsTo(this.truth.quota.pending);
    const isRealTidb = !input.cluster.isVirtual && version.startsWith('TiDB');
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

  /** Whether a session has panicked recently. */
  get hasNewPanic(): boolean {
    return this.truth?.quota.pending.panics.some(isSessionPanic) ?? false;
  }

  /** Checks and drops the records that can no longer change. */
  settle(nowUs: number): void {
    this.truth?.quota.settle(nowUs);
  }

  /** The checks that can fail while the run goes on. A violation among them is final. */
  soFar(): CheckResult[] {
    const { truth } = this;
    const ofHistory = this.history.soFar?.() ?? [];
    // The faults decide only whether a check is inconclusive.
    if (truth === undefined) return [...(this.clientQuota?.conclude([]) ?? []), ...ofHistory];
    return [
      ...this.simulatedQuotaChecks(truth),
      ...ofHistory,
      runCheck(OUTCOME_CHECK_SO_FAR, truth.outcomes),
      runCheck(ORDER_CHECK, truth.inspection.truth),
      ...this.audits(),
    ];
  }

  breaches(): readonly QuotaBreach[] {
    const { truth, clientQuota } = this;
    return truth?.quota.breaches(truth.inspection.memory()) ?? clientQuota?.breaches ?? [];
  }

  breachCounts(): BreachCounts {
    const { truth } = this;
    return truth?.quota.counts(truth.inspection.memory()) ?? countByOutcome(this.breaches());
  }

  /** Compares the history with the simulated cluster. Must be called before the cluster stops. */
  compareWithCluster(atRest: boolean): CheckResult[] {
    if (this.truth === undefined) return [];
    const { inspection, outcomes, rows } = this.truth;
    const { truth } = inspection;
    const results = [runCheck(OUTCOME_CHECK, { outcomes, atRest })];
    if (rows.isComplete) results.push(runCheck(ROWS_CHECK, rows));
    results.push(runCheck(ORDER_CHECK, truth));
    if (!atRest) return results;
    // `truth.rows` compares the replicas, too.
    if (!rows.isComplete) results.push(runCheck(REPLICA_CHECK, truth));
    results.push(runCheck(AT_REST_CHECK, { truth, statements: inspection.memory().measured }));
    return results;
  }

  /** The checks of the run itself, of the quota, and of the case. */
  conclude(end: RunEnd): CheckResult[] {
    const { truth, clientQuota } = this;
    const quota = truth ? this.simulatedQuotaChecks(truth) : clientQuota?.conclude(end.faults);
    return [
      runCheck(COMPLETE_CHECK, end),
      ...(truth === undefined ? [] : [checkInvariants(end, truth.inspection.collector)]),
      ...runChecks(FAULT_CHECKS, end.faults),
      ...(this.input.cluster.findings?.() ?? []),
      ...(quota ?? []),
      ...this.history.conclude(),
    ];
  }

  /** The cluster's audits so far. */
  audits(): CheckResult[] {
    const { inspection, auditing } = this.input;
    return inspection && auditing ? runChecks(AUDIT_CHECKS, inspection.collector) : [];
  }

  /** A case that does not require the quota is checked only if it used memory. */
  private simulatedQuotaChecks({ inspection, quota }: TruthObservers): CheckResult[] {
    const memory = inspection.memory();
    const { requiresQuota } = capabilitiesOf(this.input.case.name);
    return requiresQuota || memory.measured > 0 ? quota.results(memory) : [];
  }
}

export function checkInvariants(
  { violation, faults, events }: Pick<RunEnd, 'violation' | 'faults' | 'events'>,
  collector: Collector,
): CheckResult {
  const explained = violation && {
    ...violation,
    message: withCircumstance(violation.message, faults, violation.atUs ?? 0),
  };
  return runCheck(INVARIANT_CHECK, { violation: explained, events, collector });
}

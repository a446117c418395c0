import { capabilitiesOf } from '../../cases/index.ts';
import { RECOVERY_US } from '../../checker/causes/fault-table.ts';
import { QUORUM_CHECK, QuorumProgress } from '../../checker/causes/quorum-progress.ts';
import { notExercised, runCheck, runChecks } from '../../checker/check.ts';
import type { CheckResult, HistoryChecker } from '../../checker/checker.ts';
import { worst } from '../../checker/checker.ts';
import type { Uptime } from '../../checker/contract/contract-checker.ts';
import { EXECUTION } from '../../checker/contract/execution.ts';
import { comparisonIn } from '../../checker/contract/from-history.ts';
import { withKnownResponses } from '../../checker/contract/known-defects.ts';
import { type ContractSummary, RunContract } from '../../checker/contract/run-contract.ts';
import {
  acceptExpected,
  entryOf,
  excuseUndecided,
  isListed,
  violationsOf,
  withExpected,
} from '../../checker/expected-violations.ts';
import type { Op } from '../../checker/history.ts';
import { PROGRESS_CHECK } from '../../checker/progress.ts';
import {
  type BreachesByOutcome,
  countByOutcome,
  type QuotaBreach,
} from '../../checker/quota/breaches.ts';
import { isSessionPanic, QUOTA_CHECKS } from '../../checker/quota/quota.ts';
import { QuotaChecker } from '../../checker/quota/quota-checker.ts';
import { COMPLETE_CHECK, FAULT_CHECKS, INVARIANT_CHECK } from '../../checker/run-checks.ts';
import { checkSchemaChanges, type SchemaLog } from '../../checker/schema-changes.ts';
import { TimestampChecker } from '../../checker/timestamps/of-run.ts';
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
import { checkOf } from '../../rules/catalogue/index.ts';
import { isOfTimestamps } from '../../rules/catalogue/timestamps.ts';
import type { Collector } from '../../rules/collector.ts';
import type { Violation } from '../../rules/violation.ts';
import { withCircumstance } from './circumstance.ts';
import type { PhasesInput } from './input-and-result.ts';
import type { RecoveryWatch } from './recovery-watch.ts';

const NEEDS_TRACKERS = 'needs the memory trackers of the simulated cluster';

/** How a run ended. */
export interface PhasesEnd {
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
  private readonly timestamps: TimestampChecker | undefined;
  /** Only in a simulated run. */
  private readonly truth: TruthObservers | undefined;
  /** On real servers; in a simulation, for a search or from the first execution on. */
  private contract: RunContract | undefined;
  /** Only if the number of replicas is known. */
  readonly quorum: QuorumProgress | undefined;
  /** Only of a steady load, once it has begun. */
  recovery: RecoveryWatch | undefined = undefined;

  constructor(
    private readonly input: PhasesInput,
    private readonly schemaLog?: SchemaLog,
  ) {
    const { inspection, version, expectsKnownPanic, reports } = input;
    this.history = input.case.checker();
    this.timestamps = input.case.keys && new TimestampChecker(input.case.keys);
    if (this.timestamps) input.watchTimestamps?.(this.timestamps);
    this.truth = inspection && {
      inspection,
      outcomes: new AcknowledgedOutcomes(inspection.truth),
      rows: new RowsRead(inspection.truth),
      quota: new QuotaChecker({ version, expectsKnownPanic }),
    };
    this.truth?.inspection.memory().copyEventsTo(this.truth.quota.pending);
    this.contract = (input.cluster.uptime ?? input.server) && new RunContract(input);
    this.quorum = reports?.cluster.replicas
      ? new QuorumProgress(
          reports.periods,
          inspection ? RECOVERY_US : Math.max(2 * RECOVERY_US, input.case.livenessBoundUs ?? 0),
        )
      : undefined;
  }

  observe(op: Op): void {
    this.truth?.outcomes.add(op);
    this.truth?.rows.add(op);
    // In a simulation the case's own check judges its comparisons, and shows the rows that differ.
    const isJudged =
      this.truth === undefined ? this.input.cluster.contract !== undefined : op.f === EXECUTION;
    const record = isJudged && comparisonIn(this.input.case.name, op);
    if (record && op.f === EXECUTION) {
      const { invokedAtUs: fromUs, completedAtUs: untilUs } = op;
      if (!this.input.cluster.contract?.defer({ record, fromUs, untilUs }))
        this.contract?.observe(record, fromUs, untilUs);
    } else if (record) this.contract?.compare(record, op.completedAtUs);
    this.history.observe(op);
    this.timestamps?.observe(op);
  }

  contractSummary(): ContractSummary | undefined {
    const { cluster, server } = this.input;
    const summary = this.contract?.summary(cluster.contract?.sources());
    // Another database has no quota contract, but its crashes are findings too.
    const hasCrashed =
      this.truth === undefined && summary !== undefined && summary.findings.length > 0;
    if (!(cluster.contract ?? server ?? hasCrashed)) return undefined;
    if (summary === undefined || this.truth === undefined) return summary;
    // For other statements than the search's, the seed repeats more than a script could.
    return { ...summary, findings: summary.findings.filter(({ scenario }) => scenario) };
  }

  /** Whether a session has panicked recently. */
  get hasNewPanic(): boolean {
    return (
      this.truth?.quota.pending.panics.some(isSessionPanic) ?? this.contract?.hasPanicked ?? false
    );
  }

  /** Checks and drops the records that can no longer change. */
  settle(nowUs: number): void {
    this.truth?.quota.settle(nowUs);
    this.judgeRecords(false);
  }

  /** The checks that can fail while the run goes on. A violation among them is final. */
  soFar(): CheckResult[] {
    return this.accept(this.resultsSoFar());
  }

  /** The results without the violations that the configuration expects. */
  accept(results: readonly CheckResult[]): CheckResult[] {
    const { expectedFindings = [] } = this.input;
    if (expectedFindings.length === 0) return [...results];
    const findings = this.contract?.groups.findings() ?? [];
    const list = withKnownResponses(expectedFindings, this.input.version);
    const accepted = results.map((result) => {
      const own = findings
        .filter(({ rule, isExpected }) => isExpected && checkOf(rule) === result.name)
        .map(({ signature, observed }) => ({ signature, cause: observed }));
      return withExpected(acceptExpected(result, list), own);
    });
    return excuseUndecided(accepted, INVARIANT_CHECK.name);
  }

  /** The entries that `expected-findings` lacks to accept every violation of these results. */
  unexpectedIn(results: readonly CheckResult[]): string[] {
    const { expectedFindings = [] } = this.input;
    const ofFindings = this.contract?.groups.expectedNext().slice(expectedFindings.length) ?? [];
    const entries = results.flatMap((result) =>
      violationsOf(result).map((violation) => entryOf({ name: result.name, ...violation })),
    );
    if (entries.length === 0) return [];
    return [...ofFindings, ...new Set(entries.filter((entry) => !isListed(entry, ofFindings)))];
  }

  private resultsSoFar(): CheckResult[] {
    const { truth } = this;
    // The evidence of real servers completes such a signature, and may take minutes to collect.
    const mayBeExpected = truth === undefined && this.input.expectedFindings?.some(isOfTimestamps);
    const ofTimestamps = mayBeExpected ? [] : (this.timestamps?.conclude() ?? []);
    const ofHistory = [...(this.history.soFar?.() ?? []), ...ofTimestamps];
    if (truth === undefined)
      return [
        ...this.serverChecks({ servers: 0 }),
        ...this.quotaChecks(),
        ...ofHistory,
        ...this.schemaChecks(),
        ...this.causeChecks(),
      ];
    return [
      ...this.quotaChecks(),
      ...ofHistory,
      runCheck(OUTCOME_CHECK_SO_FAR, truth.outcomes),
      runCheck(ORDER_CHECK, truth.inspection.truth),
      ...this.audits(),
      ...this.schemaChecks(),
      ...this.causeChecks(),
    ];
  }

  breaches(): readonly QuotaBreach[] {
    const { truth, contract } = this;
    return truth?.quota.breaches(truth.inspection.memory()) ?? contract?.breaches ?? [];
  }

  breachCounts(): BreachesByOutcome {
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
  conclude(end: PhasesEnd): CheckResult[] {
    const { truth } = this;
    const uptime = this.input.cluster.uptime?.(end.faults);
    this.judgeRecords(true);
    this.contract?.conclude();
    const unbreached = this.input.whyUnbreached?.();
    if (unbreached !== undefined) this.contract?.leaveUndecided('quota.enforced', unbreached);
    return [
      runCheck(COMPLETE_CHECK, end),
      ...(truth === undefined ? [] : [checkInvariants(end, truth.inspection.collector)]),
      ...runChecks(FAULT_CHECKS, end.faults),
      ...this.serverChecks(uptime),
      ...(this.input.cluster.auditResults?.() ?? []),
      ...this.schemaChecks(),
      ...this.causeChecks(),
      ...this.quotaChecks(),
      ...excuseUndecided(this.accept(this.history.conclude()), PROGRESS_CHECK.name),
      ...(this.timestamps?.conclude() ?? []),
    ];
  }

  /** The checks that change if real servers crash or log something after the conclusion. */
  recheckServers(faults: PhasesEnd['faults']): CheckResult[] {
    const uptime = this.input.cluster.uptime?.(faults);
    this.judgeRecords(true);
    this.contract?.conclude();
    return [...this.serverChecks(uptime), ...this.quotaChecks()];
  }

  /** The cluster's audits so far. */
  audits(): CheckResult[] {
    const { inspection, auditing } = this.input;
    return inspection && auditing ? runChecks(AUDIT_CHECKS, inspection.collector) : [];
  }

  private judgeRecords(isLast: boolean): void {
    const { cluster, reports } = this.input;
    cluster.contract?.collect(isLast);
    for (const { record, fromUs, untilUs } of reports?.records.splice(0) ?? []) {
      this.contract ??= new RunContract(this.input);
      this.contract.observe(record, fromUs, untilUs);
    }
  }

  private serverChecks(uptime: Uptime | undefined): CheckResult[] {
    const {
      contract,
      input: { cluster },
    } = this;
    const results = [
      uptime && contract?.uptimeResult(uptime),
      cluster.contract && contract?.alarmResult(cluster.nodes().length),
    ];
    return results.filter((result) => result !== undefined);
  }

  private causeChecks(): CheckResult[] {
    const results = [
      this.input.reports?.statements.result(),
      this.input.reports?.errors.result(),
      this.quorum && runCheck(QUORUM_CHECK, this.quorum),
      this.recovery?.result(),
    ];
    return results.filter((result) => result !== undefined);
  }

  private schemaChecks(): CheckResult[] {
    return this.schemaLog ? checkSchemaChanges(this.schemaLog) : [];
  }

  /** A check that both the nodes and the client have evidence for gets the worse result. */
  private quotaChecks(): CheckResult[] {
    const { truth, contract } = this;
    const ofNodes = truth && this.simulatedQuotaChecks(truth);
    if (contract === undefined || !(truth ?? this.input.cluster.contract)) return ofNodes ?? [];
    const hidden = QUOTA_CHECKS.map((check) => notExercised(check, NEEDS_TRACKERS));
    const results = new Map((ofNodes ?? hidden).map((result) => [result.name, result]));
    for (const result of contract.results(this.input.cluster.contract?.sources())) {
      const known = truth && results.get(result.name);
      results.set(result.name, known ? worseOf(known, result) : result);
    }
    return [...results.values()];
  }

  /** A case that does not require the quota is checked only if it used memory. */
  private simulatedQuotaChecks({ inspection, quota }: TruthObservers): CheckResult[] {
    const memory = inspection.memory();
    const { requiresQuota } = capabilitiesOf(this.input.case.name);
    return requiresQuota || memory.measured > 0 ? quota.results(memory) : [];
  }
}

/** The worse result keeps what the other has found, in case its own violations are expected. */
function worseOf(a: CheckResult, b: CheckResult): CheckResult {
  const [worse, other] = worst(a.verdict, b.verdict) === a.verdict ? [a, b] : [b, a];
  if (worse.verdict !== 'invalid' || other.verdict === 'valid') return worse;
  if (other.verdict === 'unknown') return { undecided: other.cause, ...worse };
  return { ...worse, alsoViolated: [...(worse.alsoViolated ?? []), ...violationsOf(other)] };
}

export function checkInvariants(
  { violation, faults, events }: Pick<PhasesEnd, 'violation' | 'faults' | 'events'>,
  collector: Collector,
): CheckResult {
  const explained = violation && {
    ...violation,
    message: withCircumstance(violation.message, faults, violation.atUs ?? 0, violation.evidence),
  };
  return runCheck(INVARIANT_CHECK, { violation: explained, events, collector });
}

import { capabilitiesOf } from '../../cases/index.ts';
import { RECOVERY_US } from '../../checker/causes/fault-table.ts';
import { failureIn, runCheck, runChecks, withFailure } from '../../checker/check.ts';
import { type CheckResult, violationsOf } from '../../checker/checker.ts';
import { EXECUTION } from '../../checker/contract/execution.ts';
import { HealingJudge } from '../../checker/healing/judge.ts';
import type { Op } from '../../checker/history.ts';
import type { BreachesByOutcome } from '../../checker/quota/breach-counts.ts';
import { comparisonIn } from '../../checker/quota/from-history.ts';
import type { MechanismEvidence } from '../../checker/quota/memory-mechanisms.ts';
import { NodeChecker } from '../../checker/quota/nodes/index.ts';
import type { PressureRecord } from '../../checker/quota/pressure-record.ts';
import { isSessionPanic } from '../../checker/quota/quota.ts';
import { QuotaChecker } from '../../checker/quota/quota-checker.ts';
import { type ContractSummary, RunContract } from '../../checker/quota/run-contract.ts';
import { COMPLETE_CHECK, INVARIANT_CHECK } from '../../checker/run-checks.ts';
import type { SchemaLog } from '../../checker/schema-changes.ts';
import {
  AcknowledgedOutcomes,
  OUTCOME_CHECK,
  OUTCOME_CHECK_SO_FAR,
} from '../../checker/truth/acknowledged-outcomes.ts';
import { AUDIT_CHECKS } from '../../checker/truth/audit-checks.ts';
import { AT_REST_CHECK, ORDER_CHECK, REPLICA_CHECK } from '../../checker/truth/cluster-state.ts';
import { ROWS_CHECK, RowsRead } from '../../checker/truth/rows-read.ts';
import { violationIn } from '../../cluster/checks/index.ts';
import type { SimulatedCluster } from '../../cluster/surface.ts';
import { cutsRunShort, isInvariant } from '../../rules/catalogue/index.ts';
import { CheckGuard } from '../../rules/guard.ts';
import { worst } from '../../rules/verdict.ts';
import type { ObservedViolation } from '../../rules/violation.ts';
import { withCircumstance } from '../phases/circumstance.ts';
import { markCutShort, matcherOf } from '../phases/expected-violations.ts';
import type { PhasesInput, PhasesResult } from '../phases/input-and-result.ts';
import { type PhasesEnd, RunChecker } from '../phases/run-checker.ts';
import { formerNames } from '../signatures/former-names.ts';
import { composeScene } from './compose-scene.ts';

/** The checks are evaluated after this many events, which take a fraction of a wall second. */
const POLL_EVENTS = 16_384;

/** Adds the checks that see inside the simulated cluster. */
export class SimulatedChecker extends RunChecker {
  /** For a search, or from the first execution on. */
  protected contract: RunContract | undefined;
  private readonly outcomes: AcknowledgedOutcomes;
  private readonly rows: RowsRead;
  private readonly quota: QuotaChecker;
  private readonly nodes: NodeChecker;
  private readonly isExpected: (violation: ObservedViolation) => boolean;
  private polledEvents = 0;
  /** Whether an expected violation has ended the run before its final reads. */
  private isCutShort = false;

  constructor(
    input: PhasesInput,
    schemaLog: SchemaLog | undefined,
    private readonly cluster: SimulatedCluster,
    private readonly isAudited: boolean,
  ) {
    super(input, schemaLog, RECOVERY_US);
    const { version, expectsKnownPanic } = input;
    this.outcomes = new AcknowledgedOutcomes(cluster.truth);
    this.rows = new RowsRead(cluster.truth);
    this.quota = new QuotaChecker({ version, expectsKnownPanic });
    cluster.memory().copyEventsTo(this.quota.pending);
    this.nodes = new NodeChecker({ version });
    cluster.memory().watchNodes(this.nodes.observe);
    this.contract = input.server && new RunContract({ ...input, aliasesOf: formerNames });
    this.isExpected = matcherOf(input.expectedFindings);
    cluster.tolerate(this.isExpected);
  }

  override observe(op: Op): void {
    this.outcomes.add(op);
    this.rows.add(op);
    // The case's own check judges its comparisons, and shows the rows that differ.
    if (op.f === EXECUTION) this.contract?.guard.run(this.observeExecution, op);
    super.observe(op);
  }

  private readonly observeExecution = (op: Op): void => {
    const record = comparisonIn(this.input.case.name, op);
    if (record) this.contract?.observe(record, op.invokedAtUs, op.completedAtUs);
  };

  get hasNewPanic(): boolean {
    return this.quota.pending.panics.some(isSessionPanic);
  }

  startPoll(): boolean {
    if (this.cluster.events - this.polledEvents < POLL_EVENTS) return false;
    this.polledEvents = this.cluster.events;
    return true;
  }

  settle(nowUs: number): void {
    this.quota.settle(nowUs);
    this.judgeRecords();
  }

  soFar(): CheckResult[] {
    const ofTimestamps = this.timestamps?.conclude() ?? [];
    const ofHistory = [...this.history.soFar(), ...ofTimestamps];
    return this.accept([
      ...this.quotaChecks(),
      ...ofHistory,
      runCheck(OUTCOME_CHECK_SO_FAR, this.outcomes),
      runCheck(ORDER_CHECK, this.cluster.truth),
      ...this.audits(),
      ...this.clientChecks(),
    ]);
  }

  override get hasTolerated(): boolean {
    return this.tolerated().length > 0;
  }

  override pinEvidence(): void {
    this.cluster.memory().pinLatest();
  }

  protected pressureRecords(isOver: boolean): readonly PressureRecord[] {
    return this.quota.records(this.cluster.memory(), isOver);
  }

  mechanisms(): MechanismEvidence {
    return { version: this.input.version, acts: this.nodes.acts, isWanted: this.testsMemory };
  }

  override breachCounts(): BreachesByOutcome {
    return this.quota.counts(this.cluster.memory());
  }

  contractSummary(): ContractSummary | undefined {
    if (this.contract === undefined || this.input.server === undefined) return undefined;
    const summary = this.contract.summary(undefined);
    // For other statements than the search's, the seed repeats more than a script could.
    return { ...summary, findings: summary.findings.filter(({ scenario }) => scenario) };
  }

  override compareWithCluster(atRest: boolean): CheckResult[] {
    const { cluster, outcomes, rows } = this;
    const { truth } = cluster;
    const results = [runCheck(OUTCOME_CHECK, { outcomes, atRest })];
    if (rows.isComplete || rows.guard.failure !== undefined)
      results.push(runCheck(ROWS_CHECK, rows));
    results.push(runCheck(ORDER_CHECK, truth));
    if (!atRest) return results;
    // `truth.rows` compares the replicas, too.
    if (!rows.isComplete) results.push(runCheck(REPLICA_CHECK, truth));
    results.push(runCheck(AT_REST_CHECK, { truth, statements: cluster.memory().measured }));
    return results;
  }

  conclude(end: PhasesEnd): CheckResult[] {
    this.judgeRecords();
    this.contract?.conclude();
    this.isCutShort = end.violation !== undefined && this.isExpected(end.violation);
    return [
      runCheck(COMPLETE_CHECK, end),
      this.checkInvariants(end),
      ...this.commonChecks(end),
      ...this.clientChecks(),
      ...this.quotaChecks(),
      ...this.concludeHistory(),
    ];
  }

  finalResult(result: PhasesResult): PhasesResult {
    const audited = this.decided(this.withFinalAudit(result));
    const scene = composeScene(audited.checks, this.cluster);
    return { ...audited, scene, checkpoints: this.cluster.checkpoints };
  }

  /**
   * Only a run that is complete and valid so far gets the final audit, which changes the cluster's
   * data. Its time is not part of the run, unless it finds something.
   */
  private withFinalAudit(result: PhasesResult): PhasesResult {
    const { cluster } = this;
    const soFar = this.accept([...result.checks, ...this.audits()]);
    if (this.isCutShort) return { ...result, checks: markCutShort(soFar) };
    if (!this.isAudited || !areValid(soFar)) return { ...result, checks: soFar };
    let violation: ObservedViolation | undefined;
    const healing = new HealingJudge();
    const guard = new CheckGuard();
    try {
      cluster.finalAudit(healing.observe);
    } catch (error) {
      violation = violationIn(error, cluster.nowUs());
      if (violation === undefined) guard.caught(error);
    }
    const audits = [...this.audits(), healing.result()];
    // An audit of the state that throws also ends the wait for PD.
    const failure = guard.failure ?? this.audits().map(failureIn).find(Boolean);
    const changed = [this.checkInvariants({ ...result, violation })];
    if (violation !== undefined && this.isExpected(violation)) {
      const abortReason = `an expected violation of ${violation.rule} ended the final audit`;
      const phases = result.phases.length;
      changed.push(...markCutShort([runCheck(COMPLETE_CHECK, { phases, abortReason })]));
    }
    const checks = this.accept([
      ...result.checks.map((check) => changed.find(({ name }) => name === check.name) ?? check),
      ...audits.map((check) => withFailure(check, failure)),
    ]);
    if (areValid(checks)) return { ...result, checks };
    const untilUs = cluster.nowUs();
    const phases = result.phases.map((one) =>
      one.name === 'liveness' ? { ...one, untilUs } : one,
    );
    return { ...result, checks, phases, simulatedUs: untilUs };
  }

  private checkInvariants(end: Pick<PhasesEnd, 'violation' | 'faults' | 'events'>): CheckResult {
    const { violation: last, faults, events } = end;
    const { collector } = this.cluster;
    const violations = [...this.tolerated(), last ?? []].flat().map((one) => ({
      ...one,
      message: withCircumstance(one.message, faults, one.atUs ?? 0, one.evidence),
    }));
    return runCheck(INVARIANT_CHECK, { violations, events, collector });
  }

  private tolerated(): ObservedViolation[] {
    return this.cluster.collector.violations.filter(
      (one) => isInvariant(one.rule) && !cutsRunShort(one.rule) && this.isExpected(one),
    );
  }

  private audits(): CheckResult[] {
    return this.isAudited ? runChecks(AUDIT_CHECKS, this.cluster.collector) : [];
  }

  /** A check that both the nodes and the client have evidence for gets the worse result. */
  private quotaChecks(): CheckResult[] {
    const memory = this.cluster.memory();
    const isChecked = capabilitiesOf(this.input.case.name).requiresQuota || memory.measured > 0;
    const ofStatements = isChecked ? this.quota.results(memory) : [];
    const ofNodes = [...ofStatements, ...this.nodes.results()];
    if (this.contract === undefined) return ofNodes;
    const results = new Map(ofNodes.map((result) => [result.name, result]));
    for (const result of this.contract.results(undefined)) {
      const known = results.get(result.name);
      results.set(
        result.name,
        known ? withFailure(worseOf(known, result), failureIn(known) ?? failureIn(result)) : result,
      );
    }
    return [...results.values()];
  }
}

/** The worse result keeps what the other has found, in case its own violations are expected. */
function worseOf(a: CheckResult, b: CheckResult): CheckResult {
  const [worse, other] = worst(a.verdict, b.verdict) === a.verdict ? [a, b] : [b, a];
  if (worse.verdict !== 'invalid' || other.verdict === 'valid') return worse;
  if (other.verdict === 'unknown') return { undecided: other.cause, ...worse };
  return { ...worse, alsoViolated: [...(worse.alsoViolated ?? []), ...violationsOf(other)] };
}

function areValid(checks: readonly CheckResult[]): boolean {
  return checks.every(({ verdict }) => verdict === 'valid');
}

import { SECOND_US } from '../../../base/time-units.ts';
import { RECOVERY_US } from '../../../checker/causes/fault-table.ts';
import { failureIn, notExercised, runCheck, withFailure } from '../../../checker/check.ts';
import type { CheckResult } from '../../../checker/checker.ts';
import type { Uptime } from '../../../checker/contract/contract-checker.ts';
import { EXECUTION } from '../../../checker/contract/execution.ts';
import type { Op } from '../../../checker/history.ts';
import { comparisonIn } from '../../../checker/quota/from-history.ts';
import type { MechanismEvidence } from '../../../checker/quota/memory-mechanisms.ts';
import type { PressureRecord } from '../../../checker/quota/pressure-record.ts';
import { QUOTA_CHECKS } from '../../../checker/quota/quota.ts';
import { type ContractSummary, RunContract } from '../../../checker/quota/run-contract.ts';
import { COMPLETE_CHECK } from '../../../checker/run-checks.ts';
import type { SchemaLog } from '../../../checker/schema-changes.ts';
import { consistentTables } from '../../../checker/truth/server-audit.ts';
import { isOfTimestamps } from '../../../rules/catalogue/timestamps.ts';
import { CheckGuard } from '../../../rules/guard.ts';
import type { PhasesInput, PhasesResult } from '../../../runner/phases/input-and-result.ts';
import { type PhasesEnd, RunChecker } from '../../../runner/phases/run-checker.ts';
import { formerNames } from '../../../runner/signatures/former-names.ts';
import type { VerificationWatch } from '../observe/ledger/verification-watch.ts';
import type { MemoryWatch } from '../observe/memory/index.ts';
import type { RealWorld } from '../observe/real-world.ts';

const NEEDS_TRACKERS = 'needs the memory trackers of the simulated cluster';
const POLL_US = SECOND_US;

/** Adds the checks of what real servers show in their logs, files and status ports. */
export class RealChecker extends RunChecker {
  protected contract: RunContract;
  private polledUs = 0;

  constructor(
    input: PhasesInput,
    schemaLog: SchemaLog | undefined,
    private readonly world: RealWorld,
    private readonly verification: VerificationWatch | undefined,
    private readonly memory: MemoryWatch | undefined,
  ) {
    super(input, schemaLog, Math.max(2 * RECOVERY_US, input.case.livenessBoundUs ?? 0));
    this.contract = new RunContract({ ...input, aliasesOf: formerNames });
    this.contract.loggedActions = memory?.actions.claim;
    this.contract.onExplained = (...execution) => input.reports?.errors.explainedBy(...execution);
  }

  override observe(op: Op): void {
    this.contract.guard.run(this.observeComparison, op);
    super.observe(op);
  }

  private readonly observeComparison = (op: Op): void => {
    const { invokedAtUs: fromUs, completedAtUs: untilUs } = op;
    const record = this.world.contract && comparisonIn(this.input.case.name, op);
    if (record && op.f !== EXECUTION) this.contract.compare(record, untilUs);
    else if (record && !this.world.contract?.defer({ record, fromUs, untilUs }, op.process))
      this.contract.observe(record, fromUs, untilUs);
  };

  get hasNewPanic(): boolean {
    return this.contract.hasPanicked;
  }

  startPoll(nowUs: number): boolean {
    if (nowUs - this.polledUs < POLL_US) return false;
    this.polledUs = nowUs;
    return true;
  }

  settle(): void {
    this.contract.guard.run(() => this.world.contract?.collect(false));
    this.judgeRecords();
  }

  soFar(): CheckResult[] {
    // The servers' evidence completes such a signature, and may take minutes to collect.
    const mayBeExpected = this.input.expectedFindings?.some(isOfTimestamps);
    return this.accept([
      ...this.serverChecks({ servers: 0 }),
      ...this.quotaChecks(),
      ...this.history.soFar(),
      ...(mayBeExpected ? [] : (this.timestamps?.conclude() ?? [])),
      ...this.clientChecks(),
    ]);
  }

  protected pressureRecords(): readonly PressureRecord[] {
    return this.contract.pressure;
  }

  mechanisms(): MechanismEvidence | undefined {
    return this.memory?.evidence(this.testsMemory);
  }

  contractSummary(): ContractSummary | undefined {
    const summary = this.contract.summary(this.world.contract?.sources());
    // Another database has no quota contract, but its crashes are findings too.
    return this.world.contract || summary.findings.length > 0 ? summary : undefined;
  }

  conclude(end: PhasesEnd): CheckResult[] {
    const uptime = this.judgeLastEvidence(end.faults);
    this.memory?.stop();
    const unbreached = this.contract.guard.run(() => this.verification?.whyUnbreached());
    if (unbreached !== undefined) this.contract.leaveUndecided('quota.enforced', unbreached);
    return [
      runCheck(COMPLETE_CHECK, end),
      ...this.commonChecks(end),
      ...this.serverChecks(uptime),
      ...this.world.auditResults(),
      ...this.clientChecks(),
      ...this.quotaChecks(),
      ...this.concludeHistory(),
    ];
  }

  finalResult(result: PhasesResult): PhasesResult {
    // A record that has waited for the log explains its errors only at the conclusion.
    const errors = this.input.reports?.errors.summary();
    const decided = this.decided({ ...result, errors, checks: this.accept(result.checks) });
    return { ...decided, recheck: () => this.recheck(decided) };
  }

  /** What changes if the servers crash or log something after the conclusion. */
  private recheck(earlier: PhasesResult): Partial<PhasesResult> {
    const uptime = this.judgeLastEvidence(earlier.faults);
    const latest = [...this.serverChecks(uptime), ...this.quotaChecks()];
    const failed = latest.filter((check) => check.verdict === 'invalid' || failureIn(check));
    const checks = earlier.checks.map((old) => failed.find(({ name }) => name === old.name) ?? old);
    return { checks, contract: this.contractSummary(), unexpected: this.unexpectedIn(checks) };
  }

  private judgeLastEvidence(faults: PhasesEnd['faults']): Uptime | undefined {
    // If the exits cannot be read, the check that needs them must still have a result.
    const guard = new CheckGuard();
    const uptime = guard.run(() => this.world.uptime(faults));
    this.contract.guard.run(() => this.world.contract?.collect(true));
    this.judgeRecords();
    this.contract.conclude();
    if (this.world.audit) this.contract.reviewAlarms(consistentTables(this.world.audit));
    return guard.failure === undefined ? uptime : { servers: 0, blindSpot: guard.failure };
  }

  private serverChecks(uptime: Uptime | undefined): CheckResult[] {
    const results = [
      uptime && this.contract.uptimeResult(uptime),
      this.world.contract && this.contract.alarmResult(this.seenServers()),
    ];
    return results.filter((result) => result !== undefined);
  }

  /** The alarms of a TiDB are also in its responses, but those of other servers only in a log. */
  private seenServers(): number {
    const logged = new Set(this.world.servers.logs?.map(({ node }) => node));
    return this.world.nodes().filter(({ name, kind }) => kind === 'tidb' || logged.has(name))
      .length;
  }

  private quotaChecks(): CheckResult[] {
    if (this.world.contract === undefined) return [];
    const hidden = QUOTA_CHECKS.map((check) => notExercised(check, NEEDS_TRACKERS));
    const judged = this.contract.results(this.world.contract.sources());
    const { failure } = this.world.leakGuard;
    const results = [
      ...hidden,
      ...(this.memory?.results() ?? []),
      ...judged.map((check) =>
        check.name === 'quota.no-leak' ? withFailure(check, failure) : check,
      ),
    ];
    return [...new Map(results.map((result) => [result.name, result])).values()];
  }
}

import { capabilitiesOf } from '../../cases/index.ts';
import { QUORUM_CHECK, QuorumProgress } from '../../checker/causes/quorum-progress.ts';
import { runCheck } from '../../checker/check.ts';
import type { CheckResult } from '../../checker/checker.ts';
import { violationsOf } from '../../checker/checker.ts';
import { withKnownResponses } from '../../checker/contract/known-defects.ts';
import { GuardedChecker } from '../../checker/guarded-checker.ts';
import type { Op } from '../../checker/history.ts';
import { asIndeterminate, type HistoryCut, OpenInvocations } from '../../checker/invocations.ts';
import { LedgerRows } from '../../checker/ledger/ledger-rows.ts';
import { PROGRESS_CHECK } from '../../checker/progress.ts';
import { type BreachesByOutcome, countByOutcome } from '../../checker/quota/breach-counts.ts';
import type { MechanismEvidence } from '../../checker/quota/memory-mechanisms.ts';
import type { PressureRecord } from '../../checker/quota/pressure-record.ts';
import { type ContractSummary, RunContract } from '../../checker/quota/run-contract.ts';
import { CatalogueChecks } from '../../checker/rows/catalogue-checks.ts';
import { HEALED_CHECK } from '../../checker/run-checks.ts';
import type { SchemaLog } from '../../checker/schema-changes.ts';
import { TimestampChecker } from '../../checker/timestamps/of-run.ts';
import type { FaultRecord } from '../../nemesis/faults/fault.ts';
import { checkOf } from '../../rules/catalogue/index.ts';
import type { ObservedViolation } from '../../rules/violation.ts';
import { entryOf, isListed } from '../signatures/entry.ts';
import { formerNames } from '../signatures/former-names.ts';
import { identify } from '../signatures/signature.ts';
import { acceptExpected, hasExpected, markCutShort, withExpected } from './expected-violations.ts';
import type { PhasesInput, PhasesResult } from './input-and-result.ts';
import type { RecoveryWatch } from './recovery-watch.ts';
import { withMissingWork } from './work-done.ts';

/** How a run ended. */
export interface PhasesEnd {
  /** Phases that began. */
  readonly phases: number;
  /** Why the run ended early, if it did. */
  readonly abortReason: string | undefined;
  /** Remark on a run that completed. */
  readonly note: string | undefined;
  readonly violation: ObservedViolation | undefined;
  readonly faults: readonly FaultRecord[];
  /** Simulated events; 0 on real servers. */
  readonly events: number;
}

/** The checks of every run. Each target extends them with those that it has evidence for. */
export abstract class RunChecker {
  protected readonly history: GuardedChecker;
  readonly invocations = new OpenInvocations();
  private latest: Op | undefined = undefined;
  private cut: HistoryCut | undefined = undefined;
  readonly catalogue = new CatalogueChecks();
  readonly timestamps: TimestampChecker | undefined;
  private readonly ledgerRows: LedgerRows | undefined;
  protected abstract contract: RunContract | undefined;
  /** Only if the number of replicas is known. */
  readonly quorum: QuorumProgress | undefined;
  /** Only of a steady load, once it has begun. */
  recovery: RecoveryWatch | undefined = undefined;

  constructor(
    protected readonly input: PhasesInput,
    private readonly schemaLog: SchemaLog | undefined,
    quorumBoundUs: number,
  ) {
    const { reports } = input;
    this.history = new GuardedChecker(input.case.checker(), input.case.name);
    this.timestamps = input.case.keys && new TimestampChecker(input.case.keys);
    this.ledgerRows = capabilitiesOf(input.case.name).verifiesTransfers
      ? new LedgerRows()
      : undefined;
    this.quorum = reports?.cluster.replicas
      ? new QuorumProgress(reports.periods, quorumBoundUs)
      : undefined;
  }

  /** Whether a session has panicked recently. */
  abstract get hasNewPanic(): boolean;
  /** Returns false if it is too early to evaluate the checks again. */
  abstract startPoll(nowUs: number): boolean;
  /** Checks and drops the records that can no longer change. */
  abstract settle(nowUs: number): void;
  /** The checks that can fail while the run goes on. A violation among them is final. */
  abstract soFar(): CheckResult[];
  /** @param isOver whether the run has ended, so that no statement is still running */
  protected abstract pressureRecords(isOver: boolean): readonly PressureRecord[];
  abstract mechanisms(): MechanismEvidence | undefined;
  abstract contractSummary(): ContractSummary | undefined;
  /** The checks of the run itself, of the quota, and of the case. */
  abstract conclude(end: PhasesEnd): CheckResult[];
  /** Adds what depends on the verdicts of all those checks. */
  abstract finalResult(result: PhasesResult): PhasesResult;

  /** Whether the case is meant to put memory control to work. */
  protected get testsMemory(): boolean {
    const { requiresQuota, searchesMemory } = capabilitiesOf(this.input.case.name);
    return requiresQuota === true || searchesMemory === true;
  }

  get needsInvocations(): boolean {
    return this.history.needsWholeHistory;
  }

  /** Tells the case's checks that the run was aborted, and what was in flight. */
  cutHistory(): void {
    const { index = -1, completedAtUs = 0 } = this.latest ?? {};
    // An operation that began after the last completion has influenced none.
    const open = this.invocations.all.filter(({ invokedAtUs }) => invokedAtUs <= completedAtUs);
    for (const op of asIndeterminate(open, index + 1, completedAtUs)) this.history.observe(op);
    this.cut = { completeUntilUs: Number.POSITIVE_INFINITY };
  }

  observe(op: Op): void {
    this.latest = op;
    this.invocations.complete(op);
    this.history.observe(op);
    this.catalogue.observe(op);
    this.timestamps?.observe(op);
    this.ledgerRows?.observe(op);
  }

  pressure(isOver: boolean): readonly PressureRecord[] {
    const records = this.pressureRecords(isOver).toSorted((a, b) => a.fromUs - b.fromUs);
    return this.ledgerRows?.addTo(records) ?? records;
  }

  breachCounts(): BreachesByOutcome {
    return countByOutcome(this.pressureRecords(false));
  }

  /** Whether the cluster has gone on after an expected violation of an invariant. */
  get hasTolerated(): boolean {
    return false;
  }

  /** Keeps the evidence of a new violation, if the target would overwrite it. */
  pinEvidence(): void {}

  /** Compares the history with the cluster's state, if that is visible. Called before it stops. */
  compareWithCluster(_atRest: boolean): CheckResult[] {
    return [];
  }

  /** The results without the violations that the configuration expects. */
  protected accept(results: readonly CheckResult[]): CheckResult[] {
    const { expectedFindings = [] } = this.input;
    if (expectedFindings.length === 0) return [...results];
    const findings = this.contract?.findings() ?? [];
    const list = withKnownResponses(expectedFindings, this.input.version);
    return results.map((result) => {
      const own = findings
        .filter(({ rule, isExpected }) => isExpected && checkOf(rule) === result.name)
        .map(({ signature, observed }) => ({ signature, cause: observed }));
      return withExpected(acceptExpected(result, list), own);
    });
  }

  /** The entries that `expected-findings` lacks to accept every violation of these results. */
  protected unexpectedIn(results: readonly CheckResult[]): string[] {
    const { expectedFindings = [] } = this.input;
    const { contract } = this;
    const next = contract?.guard.run(() => contract.groups.expectedNext()) ?? [];
    const ofFindings = next.slice(expectedFindings.length);
    const entries = results.flatMap((result) =>
      violationsOf(result).map((violation) =>
        entryOf(identify({ name: result.name, ...violation })),
      ),
    );
    if (entries.length === 0) return [];
    return [...ofFindings, ...new Set(entries.filter((entry) => !isListed(entry, ofFindings)))];
  }

  /** A run that covered less than was planned is not complete, whatever the other checks say. */
  protected decided(result: PhasesResult): PhasesResult {
    const checks = withMissingWork(result, this.input);
    return { ...result, checks, unexpected: this.unexpectedIn(checks) };
  }

  protected judgeRecords(): void {
    for (const { record, fromUs, untilUs } of this.input.reports?.records.splice(0) ?? []) {
      this.contract ??= new RunContract({ ...this.input, aliasesOf: formerNames });
      this.contract.observe(record, fromUs, untilUs);
    }
  }

  /** The rules of the catalogue's checks, and the end of the faults. */
  protected commonChecks({ faults }: PhasesEnd): CheckResult[] {
    return [...this.catalogue.judge(faults), runCheck(HEALED_CHECK, faults)];
  }

  /** The checks of what the clients saw besides their history. */
  protected clientChecks(): CheckResult[] {
    const results = [
      ...(this.schemaLog?.results() ?? []),
      this.input.reports?.statements.result(),
      this.input.reports?.errors.result(),
      this.quorum && runCheck(QUORUM_CHECK, this.quorum),
      this.recovery?.result(),
    ];
    return results.filter((result) => result !== undefined);
  }

  protected concludeHistory(): CheckResult[] {
    const checks = this.accept(this.history.conclude(this.cut));
    return [
      ...(hasExpected(checks, PROGRESS_CHECK.name) ? markCutShort(checks) : checks),
      ...(this.timestamps?.conclude() ?? []),
    ];
  }
}

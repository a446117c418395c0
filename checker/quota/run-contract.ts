import { counted } from '../../base/counted.ts';
import { kindOf } from '../../base/sql-text/kind.ts';
import { ContractChecker, notExamined, type Sources } from '../contract/contract-checker.ts';
import { CoverageMatrix, type MatrixCell } from '../contract/coverage-matrix.ts';
import { type ExecutionRecord, hasDegraded } from '../contract/execution.ts';
import type { ContractFinding, ContractViolation } from '../contract/finding.ts';
import { MEMORY_OPERATORS } from '../contract/operators.ts';
import type { PressureAction, PressureRecord } from './pressure-record.ts';
import { seenRecord } from './seen-pressure.ts';

/** The findings of a run, and how much it has searched and seen. */
export interface ContractSummary {
  readonly findings: readonly ContractFinding[];
  /** Their signatures, after those that the run expected. */
  readonly expectedNext?: readonly string[];
  readonly matrix: readonly MatrixCell[];
  readonly unreachedOperators: readonly string[];
  readonly notExamined: readonly string[];
}

/** One round of the quota probe has that many. */
const ENOUGH_ATTEMPTS = 5;

/** The quota contract over the executions of a run. */
export class RunContract extends ContractChecker {
  readonly pressure: PressureRecord[] = [];
  /** Whether a breach has ended in a session panic. */
  hasPanicked = false;
  /** Learns of each execution whose error a finding or its own disconnect explains. */
  onExplained: ((record: ExecutionRecord, fromUs: number, untilUs: number) => void) | undefined;
  /** Takes the actions of an execution from the server's log, if that is read. */
  loggedActions:
    | ((record: ExecutionRecord, fromUs: number, untilUs: number) => PressureAction[])
    | undefined;
  private hasDegraded = false;
  /** Executions that completed in memory, although they needed far more than their quota. */
  private unaffected = 0;
  private readonly matrix = new CoverageMatrix();

  observe(record: ExecutionRecord, fromUs: number, untilUs: number): void {
    this.guard.run(() => this.take(record, fromUs, untilUs));
  }

  private take(record: ExecutionRecord, fromUs: number, untilUs: number): void {
    const violations = this.add(record, untilUs);
    const isExplained = record.event === 'disconnect' || violations.some(explainsError);
    if (isExplained) this.onExplained?.(record, fromUs, untilUs);
    this.matrix.add(record, violations, untilUs);
    this.hasDegraded ||= hasDegraded(record);
    if (isUnaffected(record)) this.unaffected++;
    const logged = this.loggedActions?.(record, fromUs, untilUs);
    const seen = seenRecord(record, fromUs, untilUs, logged, this.expectations.version);
    if (seen !== undefined) this.pressure.push(seen);
    this.hasPanicked ||= seen?.outcome === 'panicked';
  }

  /** Takes the result of an execution that has already been observed, compared with another. */
  compare(record: ExecutionRecord, atUs: number): void {
    this.add(record, atUs, ['quota.same-answer']);
  }

  /** A run that was meant to breach a quota, and never did, has not tested the contract. */
  override conclude(): void {
    super.conclude();
    if (this.hasDegraded || this.unaffected < ENOUGH_ATTEMPTS) return;
    const needed = `${counted(this.unaffected, 'statement')} needed at least twice their quota`;
    this.leaveUndecided(
      'quota.enforced',
      `${needed}, but none spilled or was cancelled: does the server apply tidb_mem_quota_query?`,
    );
  }

  summary(sources: Sources | undefined): ContractSummary {
    const matrix =
      this.guard.run(() => this.matrix.cells((violation) => this.groups.resolve(violation))) ?? [];
    const reached = new Set(matrix.map(({ operator }) => operator));
    return {
      findings: this.findings(),
      expectedNext: this.guard.run(() => this.groups.expectedNext()) ?? [],
      matrix,
      unreachedOperators: MEMORY_OPERATORS.filter((name) => !reached.has(name)),
      notExamined: sources === undefined ? [] : notExamined(sources),
    };
  }
}

function explainsError({ kind }: ContractViolation): boolean {
  return kind !== 'leak' && kind !== 'excess memory' && kind !== 'wrong result';
}

/** A small write may take all its memory after its last look at the quota, and so proves nothing. */
function isUnaffected(record: ExecutionRecord): boolean {
  const { ending, enforcement, quotaBytes, memoryBytes = 0, needBytes = 0 } = record;
  const isLimited = enforcement === 'cancels' && quotaBytes > 0;
  const isFarBeyond = Math.max(memoryBytes, needBytes) >= 2 * quotaBytes;
  return isLimited && ending === 'completed' && isFarBeyond && kindOf(record.sql) !== 'write';
}

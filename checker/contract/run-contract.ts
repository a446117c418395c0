import { isVerification } from '../ledger/ledger-ops.ts';
import type { QuotaBreach } from '../quota/breaches.ts';
import { ContractChecker, notExamined, type Sources } from './contract-checker.ts';
import { CoverageMatrix, type MatrixCell } from './coverage-matrix.ts';
import { type ExecutionRecord, isBreaching, wroteToDisk } from './execution.ts';
import type { ContractFinding } from './finding.ts';
import { judge } from './judge.ts';
import { MEMORY_OPERATORS } from './operators.ts';

/** The findings of a run, and how much it has searched and seen. */
export interface ContractSummary {
  readonly findings: readonly ContractFinding[];
  readonly matrix: readonly MatrixCell[];
  readonly unreachedOperators: readonly string[];
  readonly notExamined: readonly string[];
}

/** The quota contract over the executions of a run. */
export class RunContract extends ContractChecker {
  readonly breaches: QuotaBreach[] = [];
  /** Whether a breach has ended in a session panic. */
  hasPanicked = false;
  private readonly matrix = new CoverageMatrix();

  observe(record: ExecutionRecord, fromUs: number, untilUs: number): void {
    const problems = this.add(record, untilUs);
    this.matrix.add(record, problems, untilUs);
    if (!isBreaching(record)) return;

    // An expected panic is not among the problems, but is still counted.
    const hasPanicked = judge(record).some(({ kind }) => kind === 'session panic');
    this.hasPanicked ||= hasPanicked;
    this.breaches.push({
      fromUs,
      untilUs,
      outcome: hasPanicked ? 'panicked' : outcomeOf(record),
      hasSpilled: wroteToDisk(record),
      isOfVerification: isVerification(record.sql),
    });
  }

  summary(sources: Sources | undefined): ContractSummary {
    const matrix = this.matrix.cells((problem) => this.groups.resolve(problem));
    const reached = new Set(matrix.map(({ operator }) => operator));
    return {
      findings: this.groups.findings(),
      matrix,
      unreachedOperators: MEMORY_OPERATORS.filter((name) => !reached.has(name)),
      notExamined: sources === undefined ? [] : notExamined(sources),
    };
  }
}

function outcomeOf({ ending }: ExecutionRecord): QuotaBreach['outcome'] {
  return ending === 'spilled' || ending === 'cancelled' || ending === 'completed'
    ? ending
    : 'interrupted';
}

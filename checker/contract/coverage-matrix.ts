import { cached } from '../../base/cached.ts';
import type { ExecutionRecord } from './execution.ts';
import { wroteToDisk } from './execution.ts';
import type { ContractViolation } from './finding.ts';
import { isCausedBy } from './judge.ts';
import type { SecondEvent } from './scenario.ts';
import { signatureOf } from './signature.ts';

/** The executions in which an operator met an event, and that ended in one way. */
export interface MatrixCell {
  /** An operator of the plan. */
  readonly operator: string;
  /** The second event that reached the statement, or `quota` if there was none. */
  readonly event: SecondEvent | 'quota';
  /** How the statement was seen to end. */
  readonly ending: string;
  /** Number of executions. */
  readonly count: number;
  /** When the first of them ended, in µs from the start of the run. */
  readonly firstAtUs: number;
  /** The signatures of their findings. */
  readonly signatures: readonly string[];
}

interface Cell extends Pick<MatrixCell, 'operator' | 'event' | 'ending' | 'firstAtUs'> {
  count: number;
  readonly violations: Map<string, ContractViolation>;
}

/** Counts operator × event × ending, from what was observed. */
export class CoverageMatrix {
  /** For each operator and event, the cells by their ending. */
  private readonly rows = new Map<string, Map<string, Cell>>();

  add(record: ExecutionRecord, violations: readonly ContractViolation[] = [], atUs = 0): void {
    if (record.result === 'reference') return;
    const { operators = [], event = 'quota' } = record;
    const ending = endingOf(record);
    for (const operator of operators) {
      const row = cached(this.rows, `${operator} ${event}`, () => new Map<string, Cell>());
      const cell = cached(
        row,
        ending,
        (): Cell => ({ operator, event, ending, firstAtUs: atUs, count: 0, violations: new Map() }),
      );
      cell.count++;
      for (const violation of violations) {
        if (violation.suspects?.includes(operator) ?? true)
          cell.violations.set(signatureOf(violation), violation);
      }
    }
  }

  /**
   * The chance that one more execution fills an empty cell: the share of executions whose ending
   * was seen only once (Good and Turing's estimate).
   */
  novelty(operator: string, event: MatrixCell['event']): number {
    const counts = [...(this.rows.get(`${operator} ${event}`)?.values() ?? [])].map(
      ({ count }) => count,
    );
    const total = counts.reduce((sum, count) => sum + count, 0);
    return (1 + counts.filter((count) => count === 1).length) / (1 + total);
  }

  cells(resolve: (violation: ContractViolation) => string): MatrixCell[] {
    return [...this.rows.values()]
      .flatMap((row) => [...row.values()])
      .map(({ violations, ...cell }) => ({
        ...cell,
        signatures: [...new Set([...violations.values()].map(resolve))],
      }));
  }
}

function endingOf(record: ExecutionRecord): string {
  const { ending, event, error = '' } = record;
  const name = isCausedBy(event, error) ? 'killed' : ending;
  return wroteToDisk(record) && ending !== 'spilled' ? `${name} after a spill` : name;
}

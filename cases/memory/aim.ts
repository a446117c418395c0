/**
 * Aims the search at the change under test. Each execution tells which changed lines it has run.
 * As in a coverage-guided fuzzer, the lines that few statements run get the most attention.
 */
import { cached } from '../../base/cached.ts';
import { LineCounts } from '../../checker/contract/line-counts.ts';
import type { Choices } from '../shared/choices.ts';

/** The further executions of a statement, by the rarity of its lines. */
const FURTHER_EXECUTIONS = [0, 4, 10] as const;

const WEIGHT_OF_ONE = 1000;

export class Aim {
  private readonly counts = new LineCounts();
  /** By operator or kind of statement (`operator-turns.ts`). */
  private readonly subjects = new Map<string, { statements: number; counts: LineCounts }>();

  constructor(private readonly choices: Choices) {}

  /** @param lines those that any execution of a statement has run; undefined if not known */
  learn(subjects: readonly string[], lines: readonly string[] | undefined): void {
    if (lines === undefined) return;
    this.counts.add(lines);
    for (const subject of subjects) {
      const own = cached(this.subjects, subject, () => ({
        statements: 0,
        counts: new LineCounts(),
      }));
      own.statements++;
      own.counts.add(lines);
    }
  }

  /** The executions that a statement has earned by running these lines. */
  executionsFor(lines: readonly string[] | undefined): number {
    return FURTHER_EXECUTIONS[this.counts.rarityOf(lines)];
  }

  /** The subject that most often leads to one of the rarer lines; undefined if there is none. */
  nextSubject(): string | undefined {
    const { counts, choices } = this;
    const lines = counts.lines.filter((one) => counts.rarityOf([one]) > 0);
    if (lines.length === 0) return undefined;
    const line = choices.weighted(
      lines.map((one) => [Math.ceil(WEIGHT_OF_ONE / counts.countOf(one)), () => one]),
    );
    // The added statement keeps a single hit from deciding.
    const shares = [...this.subjects].map(
      ([subject, own]) => [subject, own.counts.countOf(line) / (own.statements + 1)] as const,
    );
    return shares.sort(([, a], [, b]) => b - a)[0]?.[0];
  }
}

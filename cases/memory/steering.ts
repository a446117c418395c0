import { cached } from '../../base/cached.ts';
import { CoverageMatrix, type MatrixCell } from '../../checker/contract/coverage-matrix.ts';
import type { ExecutionRecord } from '../../checker/contract/execution.ts';
import type { ContractViolation } from '../../checker/contract/finding.ts';
import type { SecondEvent } from '../../checker/contract/scenario.ts';
import { isAnalyze } from '../../checker/contract/scenario-sql.ts';
import { signatureOf } from '../../checker/contract/signature.ts';
import type { Choices } from '../shared/choices.ts';
import type { ExplainedScenario } from './execute/scenario-runner.ts';

/** After so many executions with a signature, its report has a good example. */
const WELL_KNOWN = 6;

/** The executions that a statement loses for a well-known finding. A hang takes far longer. */
const PENALTY = { hang: 12, other: 2 };

/**
 * The most novel choice is at most this many times as likely, as some cells can never be filled.
 */
const MAX_PREFERENCE = 3;

/** Directs the search to empty cells of the coverage matrix, and away from known findings. */
export class Steering {
  private readonly matrix = new CoverageMatrix();
  private readonly seen = new Map<string, number>();
  /** The signatures that each statement has shown. */
  private readonly shown = new WeakMap<ExplainedScenario, Set<string>>();

  /**
   * @param avoidsRepeats whether a statement also loses executions for repeating its own finding.
   *   On a real server, each repeat waits for the hang or the leak again.
   */
  constructor(
    private readonly choices: Choices,
    private readonly avoidsRepeats: boolean,
  ) {}

  chooseStatement(candidates: readonly ExplainedScenario[]): ExplainedScenario {
    return this.byNovelty(candidates, ({ operators }) => this.noveltyOf(operators, 'quota'));
  }

  chooseEvent(
    { operators, scenario }: ExplainedScenario,
    events: readonly SecondEvent[],
  ): SecondEvent {
    // Other sessions would wait for its locks, commit its write, or share its quota.
    const isShareable = scenario.past.length === 0 && !isAnalyze(scenario.sql);
    const possible = events.filter((event) => event !== 'server limit' || isShareable);
    return this.byNovelty(possible, (event) => this.noveltyOf(operators, event));
  }

  /** Returns the number of further executions that the statement has earned or lost. */
  learn(
    record: ExecutionRecord,
    violations: readonly ContractViolation[],
    statement: ExplainedScenario,
  ): number {
    this.matrix.add(record);
    let change = 0;
    for (const violation of violations) {
      const signature = signatureOf(violation);
      const count = (this.seen.get(signature) ?? 0) + 1;
      this.seen.set(signature, count);
      const shown = cached(this.shown, statement, () => new Set<string>());
      const isRepeat = this.avoidsRepeats && shown.has(signature);
      shown.add(signature);
      if (count === 1) change += 2;
      if (count > WELL_KNOWN || isRepeat)
        change -= violation.kind === 'hang' ? PENALTY.hang : PENALTY.other;
    }
    return change;
  }

  private noveltyOf(operators: readonly string[], event: MatrixCell['event']): number {
    return Math.max(Number.MIN_VALUE, ...operators.map((one) => this.matrix.novelty(one, event)));
  }

  private byNovelty<T>(options: readonly T[], noveltyOf: (option: T) => number): T {
    const most = Math.max(...options.map(noveltyOf));
    const weightOf = (option: T): number => Math.ceil((MAX_PREFERENCE * noveltyOf(option)) / most);
    return this.choices.weighted(options.map((option) => [weightOf(option), () => option]));
  }
}

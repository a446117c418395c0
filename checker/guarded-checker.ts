import { CheckGuard } from '../rules/guard.ts';
import { defineCheck, notExercised, withFailure } from './check.ts';
import type { CheckResult, HistoryChecker } from './checker.ts';
import type { Op } from './history.ts';
import type { HistoryCut } from './invocations.ts';

export function describeUnreadable({ index, f }: Op): string {
  return `operation ${index} (${f}) cannot be read`;
}

/** The checker of a case, which never throws. If it fails, all its checks are unknown. */
export class GuardedChecker implements HistoryChecker {
  private readonly reading = new CheckGuard();
  private readonly judging = new CheckGuard();
  private readonly take = (op: Op): void => this.checker.observe(op);
  /** The latest results so far. Their violations are final. */
  private provisional: readonly CheckResult[] = [];

  constructor(
    private readonly checker: HistoryChecker,
    private readonly caseName: string,
  ) {}

  get needsWholeHistory(): boolean {
    return this.checker.needsWholeHistory === true;
  }

  observe(op: Op): void {
    this.reading.feed(this.take, op, describeUnreadable);
  }

  soFar(): readonly CheckResult[] {
    this.provisional = this.judging.run(() => this.checker.soFar?.()) ?? this.provisional;
    return this.marked(this.provisional);
  }

  conclude(cut?: HistoryCut): readonly CheckResult[] {
    const { checker } = this;
    const results = this.judging.run(() => checker.conclude(cut));
    if (results === undefined) return this.soFar();
    const isUnfounded = this.reading.failure !== undefined && checker.needsWholeHistory;
    return this.marked(isUnfounded ? results.map(withoutVerdict) : results);
  }

  private marked(results: readonly CheckResult[]): readonly CheckResult[] {
    const failure = this.reading.failure ?? this.judging.failure;
    if (failure === undefined) return results;
    // Only its results name the checks of a checker, so one result stands for all if it gave none.
    const whole = defineCheck('case.own-rule', () => 0, `${this.caseName}.history`);
    const named = results.length > 0 ? results : [withoutVerdict(notExercised(whole, ''))];
    return named.map((result) => withFailure(result, failure));
  }
}

function withoutVerdict({ name, unit }: CheckResult): CheckResult {
  return { name, unit, verdict: 'unknown', cause: '', ops: [], examined: 0 };
}

import { checkOf, hasSubRules, partsOf, RULES, type RuleId } from '../rules/catalogue/index.ts';
import { Collector } from '../rules/collector.ts';
import { CHECKER_FAILED, CheckGuard } from '../rules/guard.ts';
import { renderCause } from '../rules/render.ts';
import { type ObservedViolation, type StatedViolation, violationOf } from '../rules/violation.ts';
import type { CheckResult, RenderedViolation } from './checker.ts';

/** The one form of every check: a rule of the catalogue and its parts, tested against an input. */
export interface Check<Input> {
  readonly rule: RuleId;
  readonly name: string;
  /** Reports violations to `collector`, and returns the number of cases that it examined. */
  run(collector: CheckCollector, input: Input): number;
}

/** @param name differs from that in the catalogue only if it contains the name of a case */
export function defineCheck<Input>(
  rule: RuleId,
  run: Check<Input>['run'],
  name = checkOf(rule),
): Check<Input> {
  return { rule, name, run };
}

export { CHECKER_FAILED };

/** A page embeds each of them. */
const AFFECTED_LISTED = 5000;

type Outcome = Omit<CheckResult, 'name' | 'examined' | 'unit'>;

/** The collector of one check, which may also find that it cannot decide. */
export class CheckCollector extends Collector {
  /** Remark that is reported if the check is valid. */
  note: string | undefined = undefined;
  /** Why the check has failed itself, if it has. That outranks any other reason to be unknown. */
  failure: string | undefined = undefined;
  private unknownOutcome: Outcome | undefined = undefined;
  private readonly lesser: ObservedViolation[] = [];
  private readonly affected = new Set<number>();
  private affectedUnit = '';

  constructor(private readonly rule: RuleId) {
    super();
  }

  /** Reports a violation of the check's own rule. `atUs` is `NO_TIME` if it is not known. */
  add(atUs: number, stated: StatedViolation | (() => StatedViolation)): void {
    this.report(this.rule, atUs, stated);
  }

  /**
   * Counts an operation towards the damage of the violations.
   *
   * @param index in the history; negative for one from before it, such as a loaded transfer
   */
  affects(index: number, unit = 'operation'): void {
    this.affected.add(index);
    this.affectedUnit = unit;
  }

  /** Reports a violation that leads the result only if those before it are expected. */
  addInOrder(atUs: number, stated: StatedViolation, rule = this.rule): void {
    if (this.timesViolated(rule) === 0) this.report(rule, atUs, stated);
    else this.lesser.push(violationOf(rule, atUs, stated));
  }

  /** Takes over the check's rules from the collector of the cluster; returns its own count. */
  adopt(other: Collector): number {
    this.include(other, [this.rule, ...partsOf(this.rule)]);
    this.failure ??= other.failureOf(this.rule);
    return other.examined[this.rule];
  }

  copy(): CheckCollector {
    const { rule, note, failure, unknownOutcome } = this;
    const copy = new CheckCollector(rule);
    Object.assign(copy, { note, failure, unknownOutcome });
    copy.adopt(this);
    copy.lesser.push(...this.lesser);
    for (const index of this.affected) copy.affects(index, this.affectedUnit);
    return copy;
  }

  /** Makes the verdict `unknown`, unless a violation is found. */
  inconclusive(cause: string, ops: readonly number[] = []): void {
    this.unknownOutcome = { verdict: 'unknown', cause, ops };
  }

  outcome(): Outcome {
    const { violations, note, rule } = this;
    const { skipped } = this.countsOf(rule);
    const rules = partsOf(rule)
      .filter((part) => !hasSubRules(part) || this.examined[part] > 0)
      .map((part) => this.countsOf(part));
    const counts = { ...(skipped && { skipped }), ...(rules.length > 0 && { rules }) };
    const [first, ...others] = [...violations, ...this.lesser];
    if (first === undefined) {
      const valid = { verdict: 'valid', cause: '', ops: [], ...(note && { note }) } as const;
      return { ...(this.unknownOutcome ?? valid), ...counts };
    }
    const violated = new Set(violations.map((one) => one.rule));
    const total = [...violated].reduce((sum, one) => sum + this.timesViolated(one), 0);
    const cause = renderCause(first, total);
    const also = others.length > 0 && { alsoViolated: others.map(withCause) };
    const undecided = this.unknownOutcome && { undecided: this.unknownOutcome.cause };
    const stated = { ...first, ...this.damage() };
    return { verdict: 'invalid', cause, ops: [], ...stated, ...counts, ...also, ...undecided };
  }

  private damage(): Pick<ObservedViolation, 'affected'> {
    const { affected, affectedUnit: unit } = this;
    if (affected.size === 0) return {};
    const ops = [...affected].filter((index) => index >= 0).sort((a, b) => a - b);
    return { affected: { total: affected.size, unit, ops: ops.slice(0, AFFECTED_LISTED) } };
  }
}

function withCause(violation: ObservedViolation): RenderedViolation {
  return { ...violation, cause: renderCause(violation) };
}

/** Runs a check. One that throws is `unknown`, unless it had already found a violation. */
export function runCheck<Input>(check: Check<Input>, input: Input): CheckResult {
  return new BatchedCheck(check).resultWith(input);
}

/** Runs a check that has its input already. */
export function checkRule(rule: RuleId, run: (collector: CheckCollector) => number): CheckResult {
  return runCheck(defineCheck(rule, run), undefined);
}

/** A check whose cases are independent, so that a long run can pass them in batches. */
export class BatchedCheck<Input> {
  private readonly collector: CheckCollector;
  private readonly guard = new CheckGuard();
  private examined = 0;

  constructor(private readonly check: Check<Input>) {
    this.collector = new CheckCollector(check.rule);
  }

  add(batch: Input): void {
    this.examined += this.guard.run(() => this.check.run(this.collector, batch)) ?? 0;
  }

  /** The result of the batches so far. */
  result(): CheckResult {
    return this.resultOf(this.collector, this.examined);
  }

  /** The result of the batches so far and of one more, which is not added. */
  resultWith(batch: Input): CheckResult {
    const collector = this.collector.copy();
    const examined = this.guard.run(() => this.check.run(collector, batch)) ?? 0;
    return this.resultOf(collector, this.examined + examined);
  }

  private resultOf(collector: CheckCollector, examined: number): CheckResult {
    const { check, guard } = this;
    const outcome = guard.run(() => collector.outcome()) ?? notRun(check);
    const result = { name: check.name, ...outcome, examined, unit: RULES[check.rule].unit };
    return withFailure(result, collector.failure ?? guard.failure);
  }
}

/** The result of a check that has thrown: unknown, unless it has found a violation. */
export function withFailure(result: CheckResult, failure: string | undefined): CheckResult {
  if (failure === undefined) return result;
  if (result.verdict === 'invalid') return { ...result, undecided: failure };
  const { note: _, ...rest } = result;
  return { ...rest, verdict: 'unknown', cause: failure, ops: [] };
}

/** The cause of a check that has thrown, whether or not it has also found a violation. */
export function failureIn({ verdict, cause, undecided }: CheckResult): string | undefined {
  const why = verdict === 'unknown' ? cause : undecided;
  return why?.startsWith(CHECKER_FAILED) ? why : undefined;
}

/** Runs checks in order. A string in place of the input says why it is missing. */
export function runChecks<Input extends object>(
  checks: readonly Check<Input>[],
  input: Input | string,
): CheckResult[] {
  if (typeof input !== 'string') return checks.map((check) => runCheck(check, input));
  return checks.map((check) => ({ ...notRun(check), verdict: 'unknown', cause: input }));
}

/** The result of a check that does not apply to this kind of run. */
export function notExercised(check: Check<never>, reason: string): CheckResult {
  return { ...notRun(check), note: reason };
}

function notRun({ name, rule }: Check<never>): CheckResult {
  return { name, verdict: 'valid', cause: '', ops: [], examined: 0, unit: RULES[rule].unit };
}

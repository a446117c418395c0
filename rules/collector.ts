import { idsOf, RULES, type RuleId, type SkippingRuleId } from './catalogue/index.ts';
import { CheckGuard } from './guard.ts';
import { keyOf } from './identity.ts';
import { NO_TIME, type ObservedViolation, type StatedViolation, violationOf } from './violation.ts';

/** Copies of this object share its shape, so `examined['raft.lease']++` is a field access. */
const ZEROS = Object.fromEntries(idsOf(RULES).map((id) => [id, 0])) as Record<RuleId, number>;

/** The cases of one rule. */
export interface RuleCounts {
  /** Id of the rule, such as `raft.lease`. */
  readonly rule: string;
  /** Number of cases that could have violated it. */
  readonly examined: number;
  /** Number of cases that were left out, for the reason that the rule states; absent if none. */
  readonly skipped?: number;
}

/**
 * The counts and violations of each rule. Only the earliest violation of each variant of a rule is
 * kept, because later ones are usually its consequences. So its size is bounded, and it can be read
 * at any time.
 */
export class Collector {
  readonly examined: Record<RuleId, number> = { ...ZEROS };
  readonly skipped: Record<SkippingRuleId, number> = { ...ZEROS };
  /** By identity. */
  private readonly found = new Map<string, { earliest: ObservedViolation; count: number }>();
  private readonly guards = new Map<RuleId, CheckGuard>();

  /** A guard for the code that reports to this collector for some checks. */
  guard(checks: readonly RuleId[], passes?: (error: unknown) => boolean): CheckGuard {
    const guard = new CheckGuard(passes);
    for (const check of checks) this.guards.set(check, guard);
    return guard;
  }

  /** The cause for a check whose code has thrown. */
  failureOf(check: RuleId): string | undefined {
    return this.guards.get(check)?.failure;
  }

  /**
   * Reports a violation. A function is not called if the rule has an earlier violation without a
   * variant, so a site that gives only some of them a variant must pass the violation itself.
   */
  report(rule: RuleId, atUs: number, stated: StatedViolation | (() => StatedViolation)): void {
    const plain = typeof stated === 'function' ? this.found.get(keyOf({ rule })) : undefined;
    if (typeof stated !== 'function') this.keep(violationOf(rule, atUs, stated), 1);
    else if (plain !== undefined && atUs >= timeOf(plain.earliest)) plain.count++;
    else this.report(rule, atUs, stated());
  }

  /** The earliest violation of each rule and variant, in order of time. */
  get violations(): ObservedViolation[] {
    const all = [...this.found.values()].map(({ earliest }) => earliest);
    return all.sort((a, b) => (timeOf(a) === timeOf(b) ? 0 : timeOf(a) - timeOf(b)));
  }

  /** How often a rule was violated. */
  timesViolated(rule: RuleId): number {
    const own = [...this.found.values()].filter(({ earliest }) => earliest.rule === rule);
    return own.reduce((sum, { count }) => sum + count, 0);
  }

  countsOf(rule: RuleId): RuleCounts {
    const skipped = this.skipped[rule as SkippingRuleId];
    return { rule, examined: this.examined[rule], ...(skipped > 0 && { skipped }) };
  }

  /** Adds the counts that another collector has for some rules. */
  addCounts(other: Collector, rules: readonly RuleId[]): void {
    for (const rule of rules) {
      this.examined[rule] += other.examined[rule];
      this.skipped[rule as SkippingRuleId] += other.skipped[rule as SkippingRuleId];
    }
  }

  /** Adds their violations too. */
  include(other: Collector, rules: readonly RuleId[]): void {
    this.addCounts(other, rules);
    for (const { earliest, count } of other.found.values())
      if (rules.includes(earliest.rule)) this.keep(earliest, count);
  }

  private keep(violation: ObservedViolation, times: number): void {
    const key = keyOf(violation);
    const { earliest = violation, count = 0 } = this.found.get(key) ?? {};
    const isEarlier = timeOf(violation) < timeOf(earliest);
    this.found.set(key, { earliest: isEarlier ? violation : earliest, count: count + times });
  }
}

function timeOf({ atUs = NO_TIME }: ObservedViolation): number {
  return atUs;
}

import { idsOf, RULES, type RuleId, type SkippingRuleId } from './catalogue/index.ts';
import { NO_TIME, type StatedViolation, type Violation, violationOf } from './violation.ts';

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
 * The counts and violations of each rule. Only the earliest violation of a rule is kept, because
 * later ones are usually its consequences. So its size is bounded, and it can be read at any time.
 */
export class Collector {
  readonly examined: Record<RuleId, number> = { ...ZEROS };
  readonly skipped: Record<SkippingRuleId, number> = { ...ZEROS };
  private readonly found = new Map<RuleId, { earliest: Violation; count: number }>();

  /**
   * Reports a violation, and returns the earliest of its rule. `describe` is called at once, but
   * only for one that is the earliest so far.
   */
  report(rule: RuleId, atUs: number, describe: () => StatedViolation): Violation {
    const known = this.found.get(rule);
    const isLater = known !== undefined && atUs >= timeOf(known.earliest);
    const earliest = isLater ? known.earliest : violationOf(rule, atUs, describe());
    this.found.set(rule, { earliest, count: (known?.count ?? 0) + 1 });
    return earliest;
  }

  /** The earliest violation of each violated rule, in order of time. */
  get violations(): Violation[] {
    const all = [...this.found.values()].map(({ earliest }) => earliest);
    return all.sort((a, b) => (timeOf(a) === timeOf(b) ? 0 : timeOf(a) - timeOf(b)));
  }

  /** How often a rule was violated. */
  timesViolated(rule: RuleId): number {
    return this.found.get(rule)?.count ?? 0;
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
    for (const [rule, { earliest, count }] of other.found) {
      if (!rules.includes(rule)) continue;
      const total = this.timesViolated(rule) + count;
      const first = this.report(rule, timeOf(earliest), () => earliest);
      this.found.set(rule, { earliest: first, count: total });
    }
  }
}

function timeOf({ atUs = NO_TIME }: Violation): number {
  return atUs;
}

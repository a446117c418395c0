import { cached } from '../../../base/cached.ts';
import { CounterSum, NameCounts } from '../../../checker/counters.ts';
import type { BaseComparison } from '../../../reports/model/base-comparison.ts';
import { OUTCOMES, type SoakOutcome } from '../../../reports/model/soak-outcome.ts';
import { hasMetKnownPanic } from '../../../reports/wording/panics.ts';
import { isFinal, type Reach, type SeedResult } from '../folder/seed-result.ts';
import type { SoakPlan } from '../folder/soak-record.ts';
import { entryOfSeed, labelOfEntry } from '../scenarios/planned.ts';
import { CombinationTotals } from '../scenarios/totals.ts';
import { ExampleSeeds } from './example-seeds.ts';
import { ExpectedTotals } from './expected-findings.ts';
import { SeedTable } from './seed-table.ts';
import { SeedVerdicts } from './seed-verdicts.ts';
import { CoverageTotals } from './soak-coverage.ts';
import { DimensionTotals } from './soak-dimensions.ts';
import { ReachabilityTotals } from './soak-reachability.ts';

/**
 * Adds up the results of seeds, one at a time, and keeps only a few bytes for each. Add one result
 * for each seed, in any order. `soak-report.ts` turns the totals into a verdict and a report.
 */
export class SoakSummary {
  /** The number of results. */
  seeds = 0;
  endedEarly = 0;
  /** Those of them that were valid, and that a resumed soak runs again. */
  unfinished = 0;
  /** Seeds that were run twice. */
  compared = 0;
  withNewerGenerator = 0;
  simulatedSeconds = 0;
  hasMetKnownPanic = false;
  /** The comparison with `--base`. If that of one seed is incomplete, so is this. */
  base: BaseComparison | undefined;
  readonly outcomes = Object.fromEntries(OUTCOMES.map((name) => [name, 0])) as Record<
    SoakOutcome,
    number
  >;
  readonly verdicts = { valid: 0, invalid: 0, unknown: 0 };
  readonly unknownSeeds: string[] = [];
  /** For each finished run, the ratio of simulated time to wall time. */
  readonly speeds: number[] = [];
  readonly targets = new Set<string>();
  readonly cases = new NameCounts();
  readonly nemeses = new NameCounts();
  readonly shortfalls = new NameCounts();
  readonly reach = new CounterSum<Partial<Omit<Reach, 'case'>>>();
  readonly coverage = new CoverageTotals();
  readonly dimensions = new DimensionTotals();
  readonly reachability = new ReachabilityTotals();
  readonly expected = new ExpectedTotals();
  readonly examples = new ExampleSeeds();
  readonly seedVerdicts = new SeedVerdicts();
  readonly table = new SeedTable();
  /** By the index of each combination that has a result. A soak without scenarios has one. */
  readonly combinations = new Map<number, CombinationTotals>();

  constructor(
    results: Iterable<SeedResult> = [],
    readonly plan?: SoakPlan,
  ) {
    for (const result of results) this.add(result);
  }

  add(result: SeedResult): void {
    const { outcome, simulatedSeconds, wallSeconds, target, nemeses, reach, base } = result;
    this.seeds++;
    this.outcomes[outcome]++;
    this.verdicts[result.verdict]++;
    this.simulatedSeconds += simulatedSeconds;
    this.hasMetKnownPanic ||= hasMetKnownPanic(result);
    if (result.endedEarly) this.endedEarly++;
    if (!isFinal(result)) this.unfinished++;
    if (result.compared) this.compared++;
    if (result.newerGenerator) this.withNewerGenerator++;
    if (outcome === 'unknown') this.unknownSeeds.push(result.seed);
    if (wallSeconds > 0) this.speeds.push(simulatedSeconds / wallSeconds);
    if (target !== undefined) this.targets.add(target);
    for (const name of nemeses.length === 0 ? ['none'] : nemeses) this.nemeses.add(name);
    for (const line of result.shortfalls ?? []) this.shortfalls.add(line);
    if (reach !== undefined) this.addReach(reach);
    if (base !== undefined) this.addComparison(base);
    this.seedVerdicts.add(result);
    this.coverage.add(result);
    this.dimensions.add(result);
    this.reachability.add(result);
    this.expected.add(result);
    const entry = this.plan && entryOfSeed(this.plan, result.seed);
    cached(this.combinations, entry?.index ?? 0, () => new CombinationTotals()).add(result);
    this.examples.add(entry ? { ...result, scenario: entry.scenario.name } : result);
    this.table.add(entry ? { ...result, scenario: labelOfEntry(entry) } : result);
  }

  private addReach({ case: name, ...counts }: Reach): void {
    this.cases.add(name);
    this.reach.add(counts);
  }

  private addComparison(ofSeed: BaseComparison): void {
    const { base = { ...ofSeed, statements: 0 } } = this;
    const statements = (base.statements ?? 0) + (ofSeed.statements ?? 0);
    this.base = { ...(base.incomplete === undefined ? ofSeed : base), statements };
  }
}

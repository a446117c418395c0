import { CounterSum } from '../../../checker/counters.ts';
import type { ResultCounters } from '../../../reports/model/result-counters.ts';
import type { Examined } from '../../../reports/summary/situations.ts';
import { splitList } from '../../settings/settings.ts';
import { isFinal, type SeedResult } from '../folder/seed-result.ts';

/** Adds up the seeds of one combination. */
export class CombinationTotals {
  seeds = 0;
  /** Those that ran to their end, or failed before it. */
  finalSeeds = 0;
  invalidSeeds = 0;
  /** Seeds whose worker died or hung. */
  harnessErrors = 0;
  readonly unknownSeeds: string[] = [];
  simulatedSeconds = 0;
  /** The wall time of the soak when its first seed began, and when its last one ended. */
  readonly span = { fromSeconds: Number.POSITIVE_INFINITY, untilSeconds: 0 };
  readonly counters = new CounterSum<ResultCounters>();
  readonly targets = new Set<string>();
  /** The checks that its invalid seeds have violated. */
  readonly failedChecks = new Set<string>();
  private readonly exercised = new Set<string>();

  add(result: SeedResult): void {
    const { seed, outcome, verdict, counters, exercised = '', soakSeconds } = result;
    this.seeds++;
    if (isFinal(result)) this.finalSeeds++;
    if (outcome === 'unknown') this.unknownSeeds.push(seed);
    else if (verdict === 'invalid') this.invalidSeeds++;
    else if (verdict === 'unknown') this.harnessErrors++;
    if (verdict === 'invalid')
      for (const { check } of [result, ...(result.violations ?? [])]) this.failedChecks.add(check);
    this.simulatedSeconds += result.simulatedSeconds;
    this.span.fromSeconds = Math.min(this.span.fromSeconds, soakSeconds - result.wallSeconds);
    this.span.untilSeconds = Math.max(this.span.untilSeconds, soakSeconds);
    if (result.target !== undefined) this.targets.add(result.target);
    if (counters !== undefined) this.counters.add(counters);
    for (const name of splitList(exercised)) this.exercised.add(name);
  }

  get examined(): Examined {
    return { counters: this.counters.total, exercised: this.exercised, unexercised: [] };
  }
}

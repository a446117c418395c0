/** A valid seed leaves no run, so its soak shows the violations that the configuration expected. */

import { counted } from '../../../base/counted.ts';
import { NameCounts } from '../../../checker/counters.ts';
import type { ResultRow } from '../../../checker/rows/run-check.ts';
import {
  EXPECT_KNOWN_DEFECTS,
  failsOnlyForKnownDefects,
} from '../../../reports/bug-report/findings-text.ts';
import type { FailureAdvice, RunSummary } from '../../../reports/model/run-summary.ts';
import { rowWith } from '../../../reports/summary/result-rows.ts';
import { expectedIn } from '../../../reports/wording/expected.ts';
import { entryOf, isListed } from '../../signatures/entry.ts';
import type { SeedResult } from '../folder/seed-result.ts';
import type { SoakReport } from './soak-report.ts';

export function expectedOfRun(
  summary: Pick<RunSummary, 'findings' | 'checks' | 'violations'>,
): Pick<SeedResult, 'expected' | 'isCutShort' | 'hasOnlyKnownDefects'> {
  // The row of the base lists the violations with a label.
  const labelled = summary.violations?.filter(({ label }) => label).map(entryOf) ?? [];
  const expected = expectedIn(summary.checks).filter(
    (signature) => !labelled.some((entry) => isListed(entry, [signature])),
  );
  return {
    ...(summary.checks.some(({ isCutShort }) => isCutShort) && { isCutShort: true }),
    ...(expected.length > 0 && { expected }),
    ...(failsOnlyForKnownDefects(summary) && { hasOnlyKnownDefects: true }),
  };
}

/** Counts the seeds with each expected violation. */
export class ExpectedTotals {
  /** The seeds that passed with one. */
  validSeeds = 0;
  private readonly entries = new NameCounts();
  private cutShort = 0;
  /** Undefined until a seed has failed. */
  private hasOnlyKnownDefects: boolean | undefined;

  add({ expected, isCutShort, outcome, hasOnlyKnownDefects }: SeedResult): void {
    for (const entry of expected ?? []) this.entries.add(entry);
    if (expected && outcome === 'valid') this.validSeeds++;
    if (isCutShort) this.cutShort++;
    if (outcome !== 'valid' && this.hasOnlyKnownDefects !== false)
      this.hasOnlyKnownDefects = hasOnlyKnownDefects === true;
  }

  fields(): Pick<SoakReport, 'expected' | 'cutShort' | 'hasOnlyKnownDefects'> {
    const { entries, cutShort, hasOnlyKnownDefects } = this;
    return {
      ...(cutShort > 0 && { cutShort }),
      ...(entries.names().length > 0 && { expected: entries.toRecord() }),
      ...(hasOnlyKnownDefects && { hasOnlyKnownDefects }),
    };
  }
}

export function expectedRows({
  expected = {},
  hasOnlyKnownDefects,
}: Pick<SoakReport, 'expected' | 'hasOnlyKnownDefects'>): ResultRow[] {
  const seen = Object.entries(expected).map(
    ([signature, seeds]) => `${signature} (${counted(seeds, 'seed')})`,
  );
  return [
    ...rowWith('expected', [seen.join('; ')]),
    ...rowWith('note', [hasOnlyKnownDefects && EXPECT_KNOWN_DEFECTS]),
  ];
}

/** The advice that covers all of these failures. */
export function adviceOf(failures: readonly FailureAdvice[]): FailureAdvice {
  const unexpected = [...new Set(failures.flatMap((one) => one.unexpected ?? []))];
  const acceptable = [...new Set(failures.flatMap((one) => one.acceptable ?? []))];
  const areOwn = failures.length > 0 && failures.every((one) => one.isWavetankDefect);
  return {
    ...(unexpected.length > 0 && { unexpected }),
    ...(acceptable.length > 0 && { acceptable }),
    ...(areOwn && { isWavetankDefect: true }),
  };
}

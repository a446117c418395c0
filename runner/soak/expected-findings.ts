/** A valid seed leaves no run, so its soak shows the violations that the configuration expected. */

import { counted } from '../../base/counted.ts';
import { groupBy } from '../../base/group-by.ts';
import {
  EXPECT_KNOWN_DEFECTS,
  failsOnlyForKnownDefects,
} from '../../reports/bug-report/findings-text.ts';
import { expectedIn } from '../../reports/expected.ts';
import type { FailureAdvice, RunSummary } from '../../reports/model/run-summary.ts';
import type { ResultRow } from '../../reports/result-rows.ts';
import type { SeedResult } from './results-log.ts';
import type { SoakReport } from './soak-report.ts';

export function expectedOfRun(
  summary: Pick<RunSummary, 'findings' | 'checks'>,
): Pick<SeedResult, 'expected' | 'isCutShort' | 'hasOnlyKnownDefects'> {
  const expected = expectedIn(summary.checks);
  return {
    ...(summary.checks.some(({ isCutShort }) => isCutShort) && { isCutShort: true }),
    ...(expected.length > 0 && { expected }),
    ...(failsOnlyForKnownDefects(summary) && { hasOnlyKnownDefects: true }),
  };
}

export function expectedOfSoak(
  results: readonly SeedResult[],
): Pick<SoakReport, 'expected' | 'cutShort' | 'hasOnlyKnownDefects'> {
  const bySignature = groupBy(
    results.flatMap(({ expected = [] }) => expected),
    (signature) => signature,
  );
  const counts = [...bySignature].map(([signature, { length }]) => [signature, length]);
  const failed = results.filter(({ outcome }) => outcome !== 'valid');
  const areKnown = failed.length > 0 && failed.every((seed) => seed.hasOnlyKnownDefects);
  const cutShort = results.filter(({ isCutShort }) => isCutShort).length;
  return {
    ...(cutShort > 0 && { cutShort }),
    ...(counts.length > 0 && { expected: Object.fromEntries(counts) }),
    ...(areKnown && { hasOnlyKnownDefects: true }),
  };
}

export function expectedRows({
  expected = {},
  cutShort,
  hasOnlyKnownDefects,
}: Pick<SoakReport, 'expected' | 'cutShort' | 'hasOnlyKnownDefects'>): ResultRow[] {
  const seen = Object.entries(expected).map(
    ([signature, seeds]) => `${signature} (${counted(seeds, 'seed')})`,
  );
  const rows: ResultRow[] = [
    ['expected', seen.join('; ')],
    [
      'undecided',
      cutShort
        ? `the final checks of ${counted(cutShort, 'seed')}, after an expected violation`
        : '',
    ],
    ['note', hasOnlyKnownDefects ? EXPECT_KNOWN_DEFECTS : ''],
  ];
  return rows.filter(([, text]) => text !== '');
}

/** The advice that covers all of these failures. */
export function adviceOf(failures: readonly FailureAdvice[]): FailureAdvice {
  const unexpected = [...new Set(failures.flatMap((one) => one.unexpected ?? []))];
  const areOwn = failures.length > 0 && failures.every((one) => one.isWavetankDefect);
  return {
    ...(unexpected.length > 0 && { unexpected }),
    ...(areOwn && { isWavetankDefect: true }),
  };
}

/** A valid seed leaves no run, so its soak shows the findings that the configuration expected. */

import { counted } from '../../base/counted.ts';
import { groupBy } from '../../base/group-by.ts';
import {
  EXPECT_KNOWN_DEFECTS,
  failsOnlyForKnownDefects,
} from '../../reports/bug-report/findings-text.ts';
import type { RunSummary } from '../../reports/model/run-summary.ts';
import type { ResultRow } from '../../reports/result-rows.ts';
import type { SeedResult } from './results-log.ts';
import type { SoakReport } from './soak-report.ts';

export function expectedOfRun(
  summary: Pick<RunSummary, 'findings' | 'checks'>,
): Pick<SeedResult, 'expected' | 'hasOnlyKnownDefects'> {
  const expected = (summary.findings ?? []).flatMap(({ isExpected, signature }) =>
    isExpected ? signature : [],
  );
  return {
    ...(expected.length > 0 && { expected }),
    ...(failsOnlyForKnownDefects(summary) && { hasOnlyKnownDefects: true }),
  };
}

export function expectedOfSoak(
  results: readonly SeedResult[],
): Pick<SoakReport, 'expected' | 'hasOnlyKnownDefects'> {
  const bySignature = groupBy(
    results.flatMap(({ expected = [] }) => expected),
    (signature) => signature,
  );
  const counts = [...bySignature].map(([signature, { length }]) => [signature, length]);
  const failed = results.filter(({ outcome }) => outcome !== 'valid');
  const areKnown = failed.length > 0 && failed.every((seed) => seed.hasOnlyKnownDefects);
  return {
    ...(counts.length > 0 && { expected: Object.fromEntries(counts) }),
    ...(areKnown && { hasOnlyKnownDefects: true }),
  };
}

export function expectedRows({
  expected = {},
  hasOnlyKnownDefects,
}: Pick<SoakReport, 'expected' | 'hasOnlyKnownDefects'>): ResultRow[] {
  const seen = Object.entries(expected).map(
    ([signature, seeds]) => `${signature} (${counted(seeds, 'seed')})`,
  );
  const rows: ResultRow[] = [
    ['expected', seen.join('; ')],
    ['note', hasOnlyKnownDefects ? EXPECT_KNOWN_DEFECTS : ''],
  ];
  return rows.filter(([, text]) => text !== '');
}

/** The start of a soak's result and its rows, for every output. */
import { count, counted } from '../../base/counted.ts';
import type { ResultRow } from '../../checker/run-check.ts';
import { describeLead } from '../../reports/failures/describe.ts';
import { countNovelties } from '../../reports/failures/novelty.ts';
import { describeChecks, notCheckedRow, rowWith } from '../../reports/result-rows.ts';
import { SIMULATED_PANICS, SIMULATED_TIDB } from '../../reports/target-wording.ts';
import { CHECKER_FAILED } from '../../rules/guard.ts';
import { expectedRows } from './expected-findings.ts';
import type { SoakReport } from './soak-report.ts';

/** The worst harm with its seed, and how many causes are new; empty if there is neither. */
export function leadOfSoak({ harms, failures, earlierSoaks = 0 }: SoakReport): string {
  return describeLead(harms, countNovelties(failures, earlierSoaks > 0));
}

/** They add up all seeds, also those that failed. */
export function rowsOfSoak(report: SoakReport): ResultRow[] {
  const { counters, coverage, target, leftOut, failures = [], expectedViolations = [] } = report;
  const remarks = [...rowWith('left out', [leftOut]), ...expectedRows(report)];
  if (counters === undefined) return remarks;
  const expectsOnlyOldPanics = target.startsWith(SIMULATED_TIDB) && expectedViolations.length === 0;
  const { rows, gaps } = describeChecks({
    counters,
    violations: [...failures.flatMap(({ violations }) => violations), ...expectedViolations],
    expectedPanics: expectsOnlyOldPanics ? SIMULATED_PANICS : undefined,
  });
  return [
    ...scopeRows(report),
    ...rows,
    ...remarks,
    ...undecidedRows(report),
    notCheckedRow(gaps, coverage?.notExercised ?? []),
  ];
}

/** A seed whose worker has died has no counters, and an earlier release left out failed seeds. */
function scopeRows({ counters, seeds: { done } }: SoakReport): ResultRow[] {
  const seeds = Math.max(0, ...Object.values(counters?.rows ?? {}).map(({ runs }) => runs));
  const scope = `only ${count(seeds)} of ${counted(done, 'seed')}; the others left no figures`;
  return rowWith('counted', [seeds < done && scope]);
}

function undecidedRows({ counters, cutShort }: SoakReport): ResultRow[] {
  const exceptions = Object.entries(counters?.failedChecks ?? {}).map(
    ([name, seeds]) => `${name}: ${CHECKER_FAILED} in ${counted(seeds, 'seed')}`,
  );
  const afterExpected =
    cutShort !== undefined &&
    `the final checks of ${counted(cutShort, 'seed')}, after an expected violation`;
  return rowWith('undecided', [...exceptions, afterExpected]);
}

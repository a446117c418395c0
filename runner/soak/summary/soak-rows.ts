/** The start of a soak's result and its rows, for every output. */

import { count, counted } from '../../../base/counted.ts';
import type { ResultRow } from '../../../checker/rows/run-check.ts';
import { describeLead } from '../../../reports/failures/describe.ts';
import { countNovelties } from '../../../reports/failures/novelty.ts';
import { rowsOfChecks, rowWith } from '../../../reports/summary/result-rows.ts';
import { notCheckedRow } from '../../../reports/summary/situations.ts';
import { joined } from '../../../reports/terminal/terminal.ts';
import { baseRows } from '../../../reports/wording/base-answer.ts';
import { KNOWN_ISSUE } from '../../../reports/wording/panics.ts';
import { SIMULATED_PANICS, SIMULATED_TIDB } from '../../../reports/wording/target-wording.ts';
import { CHECKER_FAILED } from '../../../rules/guard.ts';
import { expectedRows } from './expected-findings.ts';
import type { SoakReport } from './soak-report.ts';

const SHOWN_SHORTFALLS = 5;

/**
 * The worst harm with its seed, the known panic if the soak has passed with it, and how many causes
 * are new; empty if there is none of these. Workflows read the harm first and the counts last.
 */
export function leadOfSoak(report: SoakReport): string {
  const { verdict, harms, failures, earlierSoaks = 0, metKnownPanic } = report;
  // A scenario that accepts the panic has it in its own row.
  const panic = verdict === 'valid' && metKnownPanic && !report.scenarios && KNOWN_ISSUE.met;
  const causes = describeLead([], countNovelties(failures, earlierSoaks > 0));
  return joined([describeLead(harms), report.base?.answer, panic, causes], '; ');
}

/** They add up all seeds, also those that failed. */
export function rowsOfSoak(report: SoakReport): ResultRow[] {
  const { counters, coverage, target, leftOut, expectedViolations = [] } = report;
  const compared = [
    ...report.failures.flatMap(({ violations }) => violations),
    ...expectedViolations,
  ];
  const remarks = [
    ...rowWith('left out', [leftOut, ...describeShortfalls(report)]),
    ...expectedRows(report),
    ...baseRows(report.base, compared, report.folder),
  ];
  if (counters === undefined) return remarks;
  const expectsOnlyOldPanics = target.startsWith(SIMULATED_TIDB) && expectedViolations.length === 0;
  const rows = rowsOfChecks({
    counters,
    violations: report.rowViolations,
    expectedPanics: expectsOnlyOldPanics ? SIMULATED_PANICS : undefined,
  });
  return [
    ...scopeRows(report),
    ...rows,
    ...remarks,
    ...undecidedRows(report),
    notCheckedRow({ counters, unexercised: coverage?.notExercised ?? [] }),
  ];
}

/** The most frequent ones. Each seed's own result has all of its own. */
function describeShortfalls({ shortfalls = {} }: SoakReport): string[] {
  const lines = Object.entries(shortfalls)
    .sort(([, a], [, b]) => b - a)
    .map(([line, seeds]) => `in ${counted(seeds, 'seed')}, ${line}`);
  const others = lines.splice(SHOWN_SHORTFALLS);
  return others.length === 0 ? lines : [...lines, `${count(others.length)} more, in summary.json`];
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
  return rowWith('no verdict', [...exceptions, afterExpected]);
}

/** The start of a soak's result and its rows, for every output. */

import { count, counted } from '../../../base/counted.ts';
import type { ResultRow } from '../../../checker/rows/run-check.ts';
import { describeLead } from '../../../reports/failures/describe.ts';
import { countNovelties } from '../../../reports/failures/novelty.ts';
import type { SituationRow } from '../../../reports/model/situation-row.ts';
import { rowsOfChecks, rowWith } from '../../../reports/summary/result-rows.ts';
import { countSituations, situationRows } from '../../../reports/summary/situations.ts';
import { joined } from '../../../reports/terminal/terminal.ts';
import { baseRows } from '../../../reports/wording/base-answer.ts';
import { KNOWN_ISSUE } from '../../../reports/wording/panics.ts';
import { SIMULATED_TIDB } from '../../../reports/wording/target-wording.ts';
import { CHECKER_FAILED } from '../../../rules/guard.ts';
import { adviceFor } from '../../report/requirements.ts';
import type { SoakPlan } from '../folder/soak-record.ts';
import { advisedRunOf } from '../scenarios/advised-run.ts';
import { plansOf } from '../scenarios/planned.ts';
import { expectedRows } from './expected-findings.ts';
import type { SoakReport } from './soak-report.ts';

const SHOWN_SHORTFALLS = 5;

/**
 * The worst harm with its seed, the known panic if the soak has passed with it, and how many
 * failures are new; empty if there is none of these.
 */
export function leadOfSoak(report: SoakReport): string {
  const { verdict, harms, failures, earlierSoaks = 0, metKnownPanic } = report;
  // A scenario that accepts the panic has it in its own row.
  const panic = verdict === 'valid' && metKnownPanic && !report.scenarios && KNOWN_ISSUE.met;
  const novelty = countNovelties(failures, earlierSoaks > 0);
  return joined([describeLead(harms), report.base?.answer, panic, novelty], '; ');
}

/** They add up all seeds, also those that failed. */
export function rowsOfSoak(report: SoakReport): ResultRow[] {
  const { counters, leftOut, expectedViolations = [] } = report;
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
  const rows = rowsOfChecks({ counters, violations: report.rowViolations });
  return [
    ...scopeRows(report),
    ...besideLedger(rows, report),
    ...remarks,
    ...undecidedRows(report),
  ];
}

/** @param plan absent if the table needs no advice */
export function situationsOfSoak(report: SoakReport, plan?: SoakPlan): SituationRow[] {
  const { counters, coverage, target } = report;
  if (counters === undefined) return [];
  const examined = { counters, unexercised: coverage?.notExercised ?? [] };
  const advice = plan && adviceFor(countSituations(examined), plansOf(plan).map(advisedRunOf));
  return situationRows(examined, advice, target.startsWith(SIMULATED_TIDB));
}

/** Beside the transfers, a bare number of operations would read as their total. */
function besideLedger(rows: readonly ResultRow[], { searched }: SoakReport): readonly ResultRow[] {
  if (!rows.some(({ name }) => name === 'money')) return rows;
  const others = Object.keys(searched?.cases ?? {}).filter((name) => name !== 'ledger');
  const where = others.length === 1 ? `the workload ${others[0]}` : 'the other workloads';
  return rows.map((row) =>
    row.name === 'workload' ? { ...row, lines: [`${row.lines[0]} in ${where}`] } : row,
  );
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
    `the final checks of ${counted(cutShort, 'seed')}, after an expected failure`;
  return rowWith('no verdict', [...exceptions, afterExpected]);
}

/** The rows of a run: those of its checks, and the remarks that only a single run has. */

import { counted } from '../../base/counted.ts';
import { groupBy } from '../../base/group-by.ts';
import { RUN_CHECKS } from '../../checker/rows/catalogue.ts';
import type { ResultRow } from '../../checker/rows/run-check.ts';
import type { ResultCounters } from '../model/result-counters.ts';
import type { RunReport } from '../model/run-report.ts';
import { baseRows } from '../wording/base-answer.ts';
import { expectedIn } from '../wording/expected.ts';
import { growthLines, uncheckedLeaks } from '../wording/growth-lines.ts';
import { wordingOf } from '../wording/target-wording.ts';
import { isNotExercised } from './check-counts.ts';
import { exceptionOf } from './result-counters.ts';
import { rowsOfChecks, rowWith, violationsByRow } from './result-rows.ts';
import { notCheckedRow } from './situations.ts';
import { COMPLETE, hasEndedAtViolation } from './standing.ts';

type Reported = Pick<RunReport, 'summary' | 'checks' | 'running' | 'remarks'>;

/** More checks than this are counted instead of named. */
const CHECKS_NAMED = 4;

/** Empty if the counters of the run were not recorded. */
export function rowsOfRun(report: Reported): ResultRow[] {
  const { summary, checks, running } = report;
  const { counters, violations = [] } = summary;
  if (counters.rows === undefined) return [];
  const rows = rowsOfChecks({
    counters: running ? undecided(counters) : counters,
    violations: violationsByRow([{ counters, violations }]),
    expectedPanics: expectedIn(checks).length === 0 ? wordingOf(summary).expectedPanics : undefined,
  });
  // The findings have a list of their own.
  const expected = expectedIn(checks).filter(
    (one) =>
      !summary.findings?.some(({ signature }) => signature === one) &&
      !violations.some(({ signature, label }) => label && signature === one),
  );
  const soFar = [
    ...rows.map((row) => withRemarks(running ? withoutVerdict(row) : row, report)),
    ...rowWith('growth', growthLines(summary.servers?.growth)),
    ...rowWith('expected', [expected.join('; ')]),
    ...baseRows(
      summary.base,
      violations.filter(({ finding, label }) => !finding || label?.partOf),
    ),
  ];
  if (running) return soFar;
  const unexercised = checks.filter((check) => isNotExercised(check) && !check.isCutShort);
  const notChecked = notCheckedRow({ counters, unexercised: unexercised.map(({ name }) => name) }, [
    wordingOf(summary).gap,
    uncheckedLeaks(checks),
  ]);
  return [...soFar, ...undecidedRows(checks), withRecoveryReason(notChecked, report)];
}

/** No check has passed before the end, and so no mechanism of memory control has held. */
function undecided(counters: ResultCounters): ResultCounters {
  const rows = Object.fromEntries(RUN_CHECKS.map(({ name }) => [name, { runs: 1, undecided: 1 }]));
  const { memory: soFar } = counters;
  if (typeof soFar !== 'object') return { ...counters, rows };
  const { mechanisms: _, ...memory } = soFar;
  return { ...counters, rows, memory };
}

/** A violation counts at once. */
function withoutVerdict({ verdict, ...row }: ResultRow): ResultRow {
  return verdict === 'invalid' ? { ...row, verdict } : row;
}

function withRemarks(row: ResultRow, { remarks }: Reported): ResultRow {
  const { loaded, memory, faults = [] } = remarks ?? {};
  if (row.name === 'money' && loaded) return withDetail(row, `the table began with ${loaded}`);
  if (row.name === 'memory' && memory) return { ...row, lines: [...row.lines, memory] };
  return row.name === 'faults' ? { ...row, lines: [...row.lines, ...faults] } : row;
}

function withRecoveryReason(row: ResultRow, { summary }: Reported): ResultRow {
  const last = summary.recovery?.findLast(({ reason }) => reason !== undefined);
  if (last === undefined) return row;
  const rates = `${last.load.perSecond} operations/s, undisturbed ${last.baseline.perSecond}`;
  return withDetail(row, `throughput was not judged: ${last.reason} (${rates})`);
}

function withDetail(row: ResultRow, detail: string): ResultRow {
  return { ...row, details: [...(row.details ?? []), detail] };
}

/** An exception is always stated, because it is a defect of Wavetank or of a user's check. */
function undecidedRows(checks: Reported['checks']): ResultRow[] {
  const failed = checks.filter((check) => exceptionOf(check) !== undefined);
  const exceptions = [...groupBy(failed, (check) => exceptionOf(check) ?? '')].map(
    ([text, same]) => `${namesOf(same)}: ${text}`,
  );
  const others = checks.filter(
    (check) => check.verdict === 'unknown' && !check.isCutShort && !failed.includes(check),
  );
  const { length: cutShort } = checks.filter(({ isCutShort }) => isCutShort);
  const open = hasEndedAtViolation(checks)
    ? [`${counted(others.length, 'check')}, because the violation ended the run`]
    : describeOpen(others);
  return rowWith('no verdict', [
    ...exceptions,
    ...(others.length > 0 ? open : []),
    cutShort > 0 && `${counted(cutShort, 'check')}, because of an expected violation`,
  ]);
}

/** The name `run.complete` alone would read as if the run had completed. */
function describeOpen(checks: Reported['checks']): string[] {
  const named = checks.filter(({ name }) => name !== COMPLETE);
  return [
    ...(named.length < checks.length ? ['what a complete run would have found'] : []),
    ...(named.length > 0 ? [namesOf(named)] : []),
  ];
}

function namesOf(checks: Reported['checks']): string {
  const names = checks.slice(0, CHECKS_NAMED).map(({ name }) => name);
  const more = checks.length > CHECKS_NAMED ? ` and ${checks.length - CHECKS_NAMED} more` : '';
  return names.join(', ') + more;
}

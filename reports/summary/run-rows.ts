/** The rows of a run: those of its checks, and the remarks that only a single run has. */

import { counted } from '../../base/counted.ts';
import { groupBy } from '../../base/group-by.ts';
import type { ResultRow } from '../../checker/rows/run-check.ts';
import type { RunReport } from '../model/run-report.ts';
import { baseRows } from '../wording/base-answer.ts';
import { expectedIn } from '../wording/expected.ts';
import { growthLines } from '../wording/growth-lines.ts';
import { exceptionOf } from './result-counters.ts';
import { rowsOfChecks, rowWith, violationsByRow } from './result-rows.ts';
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
    counters,
    violations: violationsByRow([{ counters, violations }]),
    isRunning: running !== undefined,
  });
  // The findings have a list of their own.
  const expected = expectedIn(checks).filter(
    (one) =>
      !summary.findings?.some(({ signature }) => signature === one) &&
      !violations.some(({ signature, label }) => label && signature === one),
  );
  const soFar = [
    ...rows.map((row) => withRemarks(row, report)),
    ...rowWith('growth', growthLines(summary.servers?.growth)),
    ...rowWith('expected', [expected.join('; ')]),
    ...baseRows(
      summary.base,
      violations.filter(({ finding, label }) => !finding || label?.partOf),
    ),
  ];
  return running ? soFar : [...soFar, ...undecidedRows(checks, summary.cause)];
}

function withRemarks(row: ResultRow, { remarks }: Reported): ResultRow {
  const { loaded, memory, faults = [] } = remarks ?? {};
  if (row.name === 'money' && loaded) return withDetail(row, `the table began with ${loaded}`);
  if (row.name === 'memory' && memory) return { ...row, lines: [...row.lines, memory] };
  return row.name === 'faults' ? { ...row, lines: [...row.lines, ...faults] } : row;
}

function withDetail(row: ResultRow, detail: string): ResultRow {
  return { ...row, details: [...(row.details ?? []), detail] };
}

/** An exception is always stated, because it is a defect of Wavetank or of a user's check. */
function undecidedRows(checks: Reported['checks'], stated: string): ResultRow[] {
  const failed = checks.filter((check) => exceptionOf(check) !== undefined);
  const exceptions = [...groupBy(failed, (check) => exceptionOf(check) ?? '')].map(
    ([text, same]) => `${namesOf(same)}: ${text}`,
  );
  const others = checks.filter(
    (check) => check.verdict === 'unknown' && !check.isCutShort && !failed.includes(check),
  );
  const isStated = others.length === 1 && others[0]?.cause === stated && stated !== '';
  const { length: cutShort } = checks.filter(({ isCutShort }) => isCutShort);
  // The rows of those checks say that the run ended early, and the failure says why.
  const open = hasEndedAtViolation(checks) || isStated ? [] : describeOpen(others);
  return rowWith('no verdict', [
    ...exceptions,
    ...open,
    cutShort > 0 && `${counted(cutShort, 'check')}, because an expected failure ended the run`,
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

/** The migrations of the parts that the record and the report of a run have in common. */

import { countOthers } from '../../../checker/rows/faults.ts';
import type { DocumentedSummary } from '../../../reports/model/coverage.ts';
import type { RunReport, Versions } from '../../../reports/model/run-report.ts';
import type { RunSummary, SummaryCheck } from '../../../reports/model/run-summary.ts';
import { withVerdictCounts } from '../../../reports/summary/result-counters.ts';
import { type CheckedRun, violationsOfRun, withTracedCause } from '../../signatures/violations.ts';
import { acceptableOf } from '../acceptable.ts';
import { countersIn } from './counters.ts';

export type VersionsOfFormat1 = Omit<Versions, 'trace'> & Partial<Versions>;

export type SummaryOfFormat1 = Omit<DocumentedSummary, 'counters'> &
  Partial<Pick<RunSummary, 'counters'>>;

type ReportedDetails = Pick<RunReport, 'checks' | 'remarks'>;

/** 0.1.0 stored no trace version. */
export function versionsToFormat2(versions: VersionsOfFormat1): Versions {
  return { trace: 1, ...versions };
}

/** @param report has more of each violation than its summary */
export function summaryToFormat2(stored: SummaryOfFormat1, report?: ReportedDetails): RunSummary {
  const hasViolations = stored.counters !== undefined || stored.violations !== undefined;
  return { counters: {}, ...(hasViolations ? stored : withViolations(stored, report)) };
}

/** Up to 0.7.0, a summary had no list of violations, and no counters. */
function withViolations(stored: SummaryOfFormat1, report?: ReportedDetails): SummaryOfFormat1 {
  const summary = withDecidingCheck(stored);
  const { coverage, faults = [], errors, headline, unexpected } = summary;
  const ofSummary = summary.checks.map(asResult);
  const checks = ofSummary.map((own) => {
    const reported = report?.checks.find(({ name }) => name === own.name);
    return reported?.rule === undefined ? own : reported;
  });
  const violations = withTracedCause(violationsOfRun({ ...summary, checks }), headline);
  const own = coverage && countersIn(coverage);
  const outgrownAtUs = report?.remarks?.outgrownAtUs;
  const unexplained = errors?.unexplained.map(({ code, count }) => [code, count]) ?? [];
  const counters = own && {
    ...own,
    memory: { ...own.memory, ...(outgrownAtUs !== undefined && { outgrownAtUs }) },
    faults: { ...own.faults, ...countOthers(faults) },
    ...(own.errors && { errors: { ...own.errors, unexplained: Object.fromEntries(unexplained) } }),
  };
  return {
    ...summary,
    ...(violations.length > 0 && { violations }),
    ...acceptableOf(unexpected, violations),
    ...(counters && { counters: withVerdictCounts(counters, checks) }),
  };
}

/** A summary has only the ids of a check's further rules. */
function asResult({ alsoViolated = [], ...check }: SummaryCheck): CheckedRun['checks'][number] {
  const others = alsoViolated.map((rule) => ({ rule, cause: `${rule} was violated` }));
  return { ...check, ops: [], alsoViolated: others } as CheckedRun['checks'][number];
}

/** Before 0.4.0, a summary had only a copy of the deciding check's cause, and no rule. */
function withDecidingCheck(summary: SummaryOfFormat1): SummaryOfFormat1 {
  const { check, verdict, cause, checks, headline } = summary;
  if (check !== undefined) return summary;
  const deciding = checks.find((one) => one.verdict === verdict && one.cause === cause);
  const [invariant] = deciding?.name === 'cluster.invariants' ? cause.split(':') : [];
  const rule = headline?.evidence ? (headline.evidence.subRule ?? headline.violated) : invariant;
  return {
    ...summary,
    check: deciding?.name ?? '',
    checks: checks.map((one) =>
      one === deciding && verdict === 'invalid' && rule ? { rule, ...one } : one,
    ),
  };
}

/** Counts the verdicts of a run's checks, so that a soak can add them up like any other counter. */

import { type Counters, countNames } from '../../checker/counters.ts';
import { RUN_CHECKS } from '../../checker/rows/catalogue.ts';
import { isSubjectOf } from '../../checker/rows/row-subject.ts';
import { CHECKER_FAILED } from '../../rules/guard.ts';
import type { ResultCounters } from '../model/result-counters.ts';
import type { ReportedCheck } from '../model/run-report.ts';
import { COMPLETE, hasEndedAtViolation } from './standing.ts';

type Decided = Pick<ReportedCheck, 'name' | 'verdict' | 'cause' | 'undecided' | 'isCutShort'>;

export function withVerdictCounts(counters: Counters, checks: readonly Decided[]): ResultCounters {
  const open = checks
    .filter(({ verdict, isCutShort }) => verdict === 'unknown' || isCutShort)
    .map(({ name }) => ({ rule: name }));
  const hasEndedEarly = hasEndedAtViolation(checks) || open.some(({ rule }) => rule === COMPLETE);
  const rows = RUN_CHECKS.filter(({ name }) => counters[name] !== undefined).map((check) => {
    const undecided = Number(open.some((one) => isSubjectOf(check, one)));
    const endedEarly = undecided > 0 && hasEndedEarly ? { endedEarly: 1 } : {};
    return [check.name, { runs: 1, undecided, ...endedEarly }];
  });
  const failed = checks.filter((check) => exceptionOf(check) !== undefined).map(({ name }) => name);
  return {
    ...counters,
    rows: Object.fromEntries(rows),
    ...(failed.length > 0 && { failedChecks: countNames(failed) }),
  };
}

/** The sentence that says that a check ended with an exception; undefined if it did not. */
export function exceptionOf({ cause, undecided }: Decided): string | undefined {
  return [cause, undecided].find((text) => text?.startsWith(CHECKER_FAILED));
}

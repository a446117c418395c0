/**
 * The rows below a verdict, of a run or of a soak. Each check words its own row from its counters
 * (`checker/rows/run-check.ts`). This file adds what concerns all checks.
 */

import type { Counters } from '../../checker/counters.ts';
import { RUN_CHECKS } from '../../checker/rows/catalogue.ts';
import { isSubjectOf } from '../../checker/rows/row-subject.ts';
import type { Described, ResultRow, RowViolation, RunCheck } from '../../checker/rows/run-check.ts';
import type { Violation } from '../../rules/violation.ts';
import { worstFirst } from '../failures/rank.ts';
import type { ResultCounters } from '../model/result-counters.ts';

/** By the name of a row: the worst violation of its subject. */
export type RowViolations = Readonly<Record<string, RowViolation>>;

interface RunWithRows {
  /** Only in a soak. */
  readonly seed?: string;
  readonly counters?: ResultCounters | undefined;
  readonly violations?: readonly Violation[] | undefined;
}

/** Each violation is judged with its own run, because many checks serve several cases. */
export function violationsByRow(runs: readonly RunWithRows[]): RowViolations {
  const entries = RUN_CHECKS.flatMap((check) => {
    const [worst] = runs
      .flatMap(({ seed, counters, violations = [] }) =>
        violations
          .filter(
            (one) => one.harm && isSubjectOf(check, one, counters?.[check.name] !== undefined),
          )
          .map((one) => (seed === undefined ? one : { ...one, seed })),
      )
      .sort(worstFirst);
    if (worst?.harm === undefined) return [];
    const { rule, harm, site, seed, isExpected, label } = worst;
    const standing = { ...(isExpected && { isExpected }), ...(label && { label: label.name }) };
    return [
      [check.name, { rule, harm, ...(site && { site }), ...(seed && { seed }), ...standing }],
    ];
  });
  return Object.fromEntries(entries);
}

/** What a run or a soak has tested. */
export interface Tested {
  readonly counters: ResultCounters;
  readonly violations: RowViolations;
  /** Whether it is a run in progress, of which no check has passed yet. */
  readonly isRunning?: boolean;
}

export function rowsOfChecks(tested: Tested): ResultRow[] {
  return RUN_CHECKS.flatMap((check) => {
    const { row } = describe(check, tested);
    return row && !isEmpty(row) ? { name: check.name, ...row } : [];
  });
}

function describe(check: RunCheck, tested: Tested): Described {
  const { counters, violations, isRunning = false } = tested;
  const own = counters[check.name] as Counters | undefined;
  if (own === undefined) return {};
  const { runs = 1, undecided = 0, endedEarly = 0 } = counters.rows?.[check.name] ?? {};
  const violation = violations[check.name];
  try {
    return check.describe(own, { violation, runs, undecided, endedEarly, isRunning });
  } catch (error) {
    return { row: { verdict: 'unknown', lines: [`its row could not be written: ${error}`] } };
  }
}

function isEmpty({ lines, details = [] }: Omit<ResultRow, 'name'>): boolean {
  return lines.length + details.length === 0;
}

/** A row without a verdict; none if it has nothing to say. */
export function rowWith(name: string, lines: readonly (string | false | undefined)[]): ResultRow[] {
  const said = lines.filter((line): line is string => Boolean(line));
  return said.length === 0 ? [] : [{ name, lines: said }];
}

/**
 * The rows below a verdict, of a run or of a soak. Each check words its own row from its counters
 * (`checker/rows/run-check.ts`). This file adds what concerns all checks.
 */
import type { Counters } from '../../checker/counters.ts';
import { declarationOf, RUN_CHECKS } from '../../checker/rows/catalogue.ts';
import { isSubjectOf, type RowViolation } from '../../checker/rows/row-subject.ts';
import type { Described, ResultRow, RunCheck } from '../../checker/rows/run-check.ts';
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
    const { rule, harm, seed, isExpected, label } = worst;
    const standing = { ...(isExpected && { isExpected }), ...(label && { label: label.name }) };
    return [[check.name, { rule, harm, ...(seed && { seed }), ...standing }]];
  });
  return Object.fromEntries(entries);
}

/** What a run or a soak has tested. */
export interface Tested {
  readonly counters: ResultCounters;
  readonly violations: RowViolations;
  /** What to call a panic that is no violation. */
  readonly expectedPanics?: string | undefined;
}

/** The rows of the checks, and what those could not examine. */
export function describeChecks(tested: Tested): { rows: ResultRow[]; gaps: string[] } {
  const all = RUN_CHECKS.map((check) => ({ name: check.name, ...describe(check, tested) }));
  return {
    rows: all.flatMap(({ name, row }) => (row && !isEmpty(row) ? { name, ...row } : [])),
    gaps: all.flatMap(({ gaps = [] }) => gaps),
  };
}

function describe(check: RunCheck, tested: Tested): Described {
  const { counters, violations, expectedPanics = 'panicked as expected' } = tested;
  const own = counters[check.name] as Counters | undefined;
  if (own === undefined) return {};
  const { runs = 1, undecided = 0 } = counters.rows?.[check.name] ?? {};
  const violation = violations[check.name];
  try {
    return check.describe(own, { violation, runs, undecided, expectedPanics });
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

/** Further gaps are only counted, and are named in the details. */
const GAPS_NAMED = 4;

/** Ends the row if it has such gaps. A page has a link in its place. */
export const IN_THE_REPORT = ' in the report';

/** @param unexercised the checks that had nothing to examine */
export function notCheckedRow(
  gaps: readonly (string | false | undefined)[],
  unexercised: readonly string[],
): ResultRow {
  const subjects = unexercised.map((name) => declarationOf(name)?.subject ?? name);
  const all = [...new Set([...gaps, ...subjects])].filter((gap): gap is string => Boolean(gap));
  // Counting a single one would take as much room as naming it.
  const named = all.length > GAPS_NAMED + 1 ? all.slice(0, GAPS_NAMED) : all;
  const others = all.slice(named.length);
  const more = others.length === 0 ? [] : [`and ${others.length} more${IN_THE_REPORT}`];
  const details = [
    ...(others.length === 0 ? [] : [`also not checked: ${others.join('; ')}`]),
    ...(unexercised.length === 0
      ? []
      : [`checks that had nothing to examine: ${unexercised.join(', ')}`]),
  ];
  const line = [...named, ...more].join('; ') || 'nothing';
  return { name: 'not checked', lines: [line], ...(details.length > 0 && { details }) };
}

/** The scenarios of a soak in words, for the terminal, the page and CI. */

import { count, counted } from '../../base/counted.ts';
import type { VerdictKind } from '../../checker/checker.ts';
import { stateParts } from '../../checker/figures/state.ts';
import { hasFailure, summarizeSize } from '../../checker/rows/size.ts';
import type { ScenarioResult, ScenarioTotals } from '../model/scenario-result.ts';

/** `the scenario quotas`, or `6 scenarios`. */
export function describeScenarios(names: readonly string[]): string {
  return names.length === 1 ? `the scenario ${names[0]}` : counted(names.length, 'scenario');
}

export interface ScenarioRow {
  readonly verdict: VerdictKind;
  /** The name of a scenario, or the values of one of its combinations. */
  readonly name: string;
  readonly isCombination: boolean;
  readonly seeds: string;
  /** `24: 9 spilled to disk, and 15 were cancelled`, under the heading {@link BREACHES}. */
  readonly breaches: string;
  /** The values of a combination, by their keys. */
  readonly values: Readonly<Record<string, string>>;
  /** What became of the ledger's verification, if that is the subject of its matrix; else empty. */
  readonly verification: string;
  /** Its highest memory, at full size. */
  readonly peak: string;
  /** Why it did not pass; empty if it did. */
  readonly problem: string;
  /** Whether it is a kept scenario whose failure has returned. */
  readonly hasReturned?: boolean;
}

/**
 * A row for each scenario, and below it one for each combination of its matrix.
 *
 * @param isShown selects the combinations of a matrix that is not about the verification
 */
export function scenarioRows(
  scenarios: readonly ScenarioResult[],
  isShown: (combination: ScenarioTotals) => boolean = () => true,
): ScenarioRow[] {
  return scenarios.flatMap((scenario) => {
    const parts = scenario.combinations.filter(({ values }) => Object.keys(values).length > 0);
    const isCompared = comparesVerifications(scenario);
    const shown = isCompared ? parts : parts.filter(isShown);
    return [
      { ...rowOf(scenario.name, scenario, false), hasReturned: scenario.hasReturned === true },
      ...shown.map((one) => ({
        ...rowOf(describeValues(one.values), one, true),
        values: one.values,
        ...(isCompared && one.verification && summarizeSize(one.verification)),
      })),
    ];
  });
}

/** The user has given the rows of the table, or a matrix has passed although its query has not. */
function comparesVerifications(scenario: ScenarioResult): boolean {
  return Boolean(scenario.verification?.requested) || hasFailedVerification(scenario);
}

function hasFailedVerification({ verification }: ScenarioTotals): boolean {
  return Boolean(verification && hasFailure(verification));
}

/** Only for a soak of one matrix, which asks one question; undefined if the query always survived. */
export function describeFailedVerifications(
  scenarios: readonly ScenarioResult[],
): string | undefined {
  const all = scenarios.length === 1 ? (scenarios[0]?.combinations ?? []) : [];
  const failed = all.filter(hasFailedVerification).length;
  if (failed === 0 || all.length < 2) return undefined;
  return `the query that sums all balances ran out of memory in ${failed} of ${all.length} combinations`;
}

/** `memory.quota 4MB, memory.oom-action log`. */
export function describeValues(values: Readonly<Record<string, string>>): string {
  return Object.entries(values)
    .map((pair) => pair.join(' '))
    .join(', ');
}

function rowOf(name: string, totals: ScenarioTotals, isCombination: boolean): ScenarioRow {
  const { verdict, seeds, cause } = totals;
  return {
    verdict,
    name,
    isCombination,
    values: {},
    verification: '',
    peak: '',
    seeds: count(seeds),
    breaches: describeBreaches(totals),
    problem: verdict === 'valid' ? '' : cause,
  };
}

export const BREACHES = 'statements that exceeded their quota';

function describeBreaches({ breaches }: ScenarioTotals): string {
  const counters = { memory: { breaches: { duringFaults: 0, ...breaches } } };
  if (breaches.total === 0) return 'none';
  const parts = stateParts('breaches', counters);
  const total = count(breaches.total);
  return parts.startsWith(`${total} `) ? parts : `${total}: ${parts}`;
}

import type { Attribution } from '../../../checker/contract/execution.ts';
import { type AnalyzedPlan, attributeByRows } from '../../../checker/contract/row-counts.ts';

/** Many wrong results are races, so one execution may not show them again. */
const ATTEMPTS = 12;

/** Two executions without pressure show which numbers of rows vary anyway. */
const REFERENCES = 2;

interface AnalyzedExecution {
  readonly plan: AnalyzedPlan;
  readonly spilledBy?: readonly string[] | undefined;
}

/**
 * Finds the operator behind a wrong result by EXPLAIN ANALYZE, with and without its pressure.
 *
 * @param analyze resolves to undefined if the statement did not complete
 */
export async function locateByRows(
  analyze: (isPressured: boolean) => Promise<AnalyzedExecution | undefined>,
): Promise<Attribution | undefined> {
  const references: AnalyzedPlan[] = [];
  while (references.length < REFERENCES) {
    const reference = await analyze(false);
    if (reference === undefined) return undefined;
    references.push(reference.plan);
  }
  let narrowest: Attribution | undefined;
  for (let attempt = 0; attempt < ATTEMPTS && narrowest?.operators?.length !== 1; attempt++) {
    const pressured = await analyze(true);
    const found = pressured && attributeByRows(references, pressured.plan, pressured.spilledBy);
    if (found !== undefined) narrowest = narrowed(narrowest ?? found, found.operators ?? []);
  }
  return narrowest;
}

/** Without the suspects that another wrong execution of the same statement did not need. */
export function narrowed(attribution: Attribution, suspects: readonly string[]): Attribution {
  const operators = attribution.operators?.filter((name) => suspects.includes(name)) ?? [];
  return operators.length === 0 ? attribution : { ...attribution, operators };
}

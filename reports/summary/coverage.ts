import type { RowCounters } from '../../checker/figures/row-counters.ts';
import { figureOf, state, stateBreaches } from '../../checker/figures/state.ts';

/**
 * The evidence behind a valid verdict, as one sentence for the JSON: `money conserved in 12,832
 * transfers; faults: 31 injected; 41 statements exceeded their quota: 41 spilled to disk`.
 *
 * @param isConserved false if an expected violation concerns the money
 */
export function describeCoverage(counters: RowCounters, isConserved = true): string {
  const { money } = counters;
  const work = state(money ? 'transfers' : 'operations', counters);
  const hasTotal = figureOf('totals', counters) > 0 && isConserved;
  const faults = figureOf('faults', counters) === 0 ? 'none' : state('faults', counters);
  const hasMemory = money !== undefined || figureOf('breaches', counters) > 0;
  return [
    hasTotal ? `money conserved in ${work}` : work,
    `faults: ${faults}`,
    ...(hasMemory ? [stateBreaches(counters)] : []),
  ].join('; ');
}

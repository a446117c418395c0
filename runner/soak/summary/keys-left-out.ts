import { describeLeftOut } from '../../../reports/summary/run-warnings.ts';
import type { SoakPlan } from '../folder/soak-record.ts';
import { entriesOf, plansOf } from '../scenarios/planned.ts';

/** The keys of the configuration that some seeds of a soak lack; undefined if there are none. */
export function keysLeftOut(plan: SoakPlan): string | undefined {
  const keys = new Set(plansOf(plan).flatMap(({ leftOut = [] }) => leftOut));
  if (keys.size === 0) return undefined;
  const lacking = entriesOf(plan).filter((entry) => entry.plan.leftOut);
  const names = [...new Set(lacking.map(({ scenario }) => scenario.name))];
  return describeLeftOut([...keys], names.join(', ') || 'this soak');
}

import { joinTargets } from '../../../reports/wording/target-name.ts';
import { targetOf } from '../../settings/target.ts';
import type { SoakPlan } from '../folder/soak-record.ts';

/** What the seeds of a soak ran on. Until one has recorded that, the plan tells the product. */
export function targetOfSoak({ swarm }: SoakPlan, targets: Iterable<string> = []): string {
  const recorded = joinTargets([...targets]);
  return recorded || (swarm.product ?? targetOf(swarm.pins).product);
}

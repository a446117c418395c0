import { joinTargets } from '../../../reports/wording/target-name.ts';
import { targetOf } from '../../settings/target.ts';
import type { SeedResult } from '../folder/results-log.ts';
import type { SoakPlan } from '../folder/soak-folder.ts';

/** What the seeds of a soak ran on. Until one has recorded that, the plan tells the product. */
export function targetOfSoak({ swarm }: SoakPlan, results: readonly SeedResult[] = []): string {
  const recorded = joinTargets(results.flatMap(({ target }) => target ?? []));
  return recorded || (swarm.product ?? targetOf(swarm.pins).product);
}

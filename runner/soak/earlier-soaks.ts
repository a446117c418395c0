import { DEFAULT_CASE } from '../request/common-flags.ts';
import { ALL_CASES } from './all-cases.ts';
import { FAULT_POINTS, LONG_WAITS, SEQUENCES } from './generate/faults.ts';
import type { SoakPlan } from './soak-folder.ts';
import { GENERATOR_VERSION } from './swarm.ts';

/**
 * A soak of an earlier release keeps its plan, and its remaining seeds use today's generator.
 * Only the meaning of its flags is kept here, so that `--folder` still recognises it.
 */

/** The generator version that introduced a nemesis, unless it was the first. */
const NEMESIS_VERSIONS: Readonly<Record<string, number>> = {
  far_node: 2,
  reset: 2,
  storm: 2,
  'region-shuffle': 2,
  [FAULT_POINTS]: 3,
  [SEQUENCES]: 4,
  [LONG_WAITS]: 6,
};

/** Whether an earlier generator ran the first seeds of this plan. */
export function isEarlier({ swarm }: SoakPlan): boolean {
  return swarm.draws !== GENERATOR_VERSION;
}

/** The plan that the release of `stored` would have made of the flags that gave `plan`. */
export function asOfRelease(current: SoakPlan, stored: SoakPlan): SoakPlan {
  const plan = withStoredSupport(current, stored);
  // Release 0.4.0 used no `mix` if a nemesis was excluded.
  const lacksMix = plan.swarm.notInMix !== undefined && stored.swarm.allowsMix === undefined;
  if (!isEarlier(stored) && !lacksMix) return plan;
  const { draws } = stored.swarm;
  const { draws: _, allowsMix: __, notInMix: ___, ...swarm } = plan.swarm;
  const nemeses = swarm.nemeses.filter((name) => (NEMESIS_VERSIONS[name] ?? 1) <= (draws ?? 1));
  return { ...plan, swarm: { ...swarm, nemeses, ...(draws === undefined ? {} : { draws }) } };
}

/** Real servers supported fewer nemeses in earlier releases. */
function withStoredSupport(plan: SoakPlan, { swarm: stored }: SoakPlan): SoakPlan {
  if (stored.product === undefined || stored.allowsMix) return plan;
  const nemeses = plan.swarm.nemeses.filter((name) => stored.nemeses.includes(name));
  return { ...plan, swarm: { ...plan.swarm, nemeses } };
}

/** The case of a soak that names none. Release 0.1.0 had no soak of all cases. */
export function defaultCase(stored: SoakPlan | undefined): string {
  return stored !== undefined && stored.swarm.draws === undefined ? DEFAULT_CASE : ALL_CASES;
}

/** Combines the plans of several scenarios into the plan of one soak. */
import { ALL_CASES } from '../../../cases/index.ts';
import type { ScenarioLimits } from '../../scenarios/scenario.ts';
import type { SoakPlan } from '../folder/soak-record.ts';
import { isOpenRange, mergedRanges, rangesOf } from '../folder/soak-seeds.ts';
import { GENERATOR_VERSION, type Swarm } from '../swarm.ts';
import { divideSeeds, type SeedDemand } from './divide-seeds.ts';
import type { PlannedCombination, PlannedScenario } from './planned.ts';

/** A scenario whose combinations have no seeds yet. */
export interface DraftScenario
  extends ScenarioLimits,
    Pick<PlannedScenario, 'name' | 'required' | 'keptFailure'> {
  readonly combinations: readonly Omit<PlannedCombination, 'seeds'>[];
}

/** The seeds of a combination without `runs` or `for`. All cases need more, to take their turns. */
const USUAL_RUNS = { oneCase: 1, allCases: 100 };

/**
 * @param range the value of `--seeds`. A range with an end replaces `runs`, and is divided equally.
 */
export function planOfScenarios(
  drafts: readonly DraftScenario[],
  range: string,
): { readonly plan: SoakPlan; readonly seeds: string } {
  const isClosed = !isOpenRange(range);
  const demands = drafts.flatMap((draft) =>
    draft.combinations.map(({ plan }) => demandOf(draft, plan, isClosed)),
  );
  const shares = divideSeeds(mergedRanges(rangesOf(range) ?? []), demands);
  const unassigned = shares.values();
  const scenarios = drafts.map((draft): PlannedScenario => {
    const { name, required, maxUnknown, forMs, keptFailure } = draft;
    const combinations = draft.combinations.map((one) => {
      return { ...one, seeds: unassigned.next().value as string };
    });
    return {
      name,
      required,
      ...(maxUnknown !== undefined && { maxUnknown }),
      ...(forMs !== undefined && { forMs }),
      ...(keptFailure !== undefined && { keptFailure }),
      isTimed: isTimed(draft),
      combinations,
    };
  });
  const plans = drafts.flatMap(({ combinations }) => combinations.map(({ plan }) => plan));
  return { plan: { ...sharedBy(plans), scenarios }, seeds: range };
}

function isTimed({ runs, forMs, combinations }: DraftScenario): boolean {
  const hasFixedSeed = combinations.some(({ plan }) => plan.swarm.fixedSeed !== undefined);
  return forMs !== undefined && runs === undefined && !hasFixedSeed;
}

function demandOf(draft: DraftScenario, plan: SoakPlan, isClosed: boolean): SeedDemand {
  const { fixedSeed } = plan.swarm;
  if (fixedSeed !== undefined) return { count: 1, fixed: fixedSeed };
  if (isClosed || isTimed(draft)) return {};
  return { count: draft.runs ?? USUAL_RUNS[plan.case === ALL_CASES ? 'allCases' : 'oneCase'] };
}

/** The case and the settings that all of these plans have, which describe the soak as a whole. */
function sharedBy(plans: readonly SoakPlan[]): SoakPlan {
  const [first] = plans as [SoakPlan];
  const isShared = (valueIn: (plan: SoakPlan) => unknown): boolean =>
    plans.every((plan) => JSON.stringify(valueIn(plan)) === JSON.stringify(valueIn(first)));
  const pins = Object.entries(first.swarm.pins).filter(([name]) =>
    isShared(({ swarm }) => swarm.pins[name as keyof Swarm['pins']]),
  );
  const times = plans.map(({ swarm }) => swarm.runTime);
  const { product } = first.swarm;
  const swarm: Swarm = {
    pins: Object.fromEntries(pins),
    nemeses: [],
    runTime: {
      fromUs: Math.min(...times.map(({ fromUs }) => fromUs)),
      toUs: Math.max(...times.map(({ toUs }) => toUs)),
    },
    ...(product !== undefined && isShared((plan) => plan.swarm.product) && { product }),
    generatorVersion: GENERATOR_VERSION,
  };
  const name = isShared((plan) => plan.case) ? first.case : ALL_CASES;
  return { case: name, swarm, checkDeterminism: first.checkDeterminism };
}

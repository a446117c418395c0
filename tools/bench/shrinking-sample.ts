/** The failing runs of the shrinking benchmark. The rule that selects them ignores how they shrink. */

import { groupBy } from '../../base/group-by.ts';
import { SECOND_US } from '../../base/time-units.ts';
import type { RunOptions } from '../../runner/settings/options.ts';
import { type MutantRecipe, optionsOf } from '../mutants/mutant-recipe.ts';
import { MUTANT_RECIPES } from '../mutants/mutant-recipes.ts';
import { shuffled } from './shuffled.ts';

/** Longer recipes would make the benchmark take hours. */
const LONGEST_US = 30 * SECOND_US;
const FURTHER_SEEDS = ['1', '2', '3'];

/** The short recipes of one defect each, in a fixed random order that takes the layers in turn. */
export function sampledRecipes(): MutantRecipe[] {
  const short = MUTANT_RECIPES.filter(
    ({ bugs, settings }) => bugs.length === 1 && (settings.runTimeUs ?? Infinity) <= LONGEST_US,
  );
  const layers = [...groupBy(shuffled(short, 'shrinking'), ({ group }) => group).values()];
  return short.flatMap((_, turn) => layers.flatMap((layer) => layer[turn] ?? []));
}

export function needsNoFault({ faults = [], settings }: MutantRecipe): boolean {
  return faults.length === 0 && !settings.nemeses?.length;
}

/** The runs to try until one fails. As in a night, a defect that needs no fault gets some too. */
export function runsOf(recipe: MutantRecipe): RunOptions[] {
  const { faults: _, ...unplanned } = recipe;
  const disturbed = needsNoFault(recipe)
    ? { ...unplanned, settings: { ...recipe.settings, nemeses: ['mix'] } }
    : recipe;
  const seeds = new Set([...recipe.seeds, ...FURTHER_SEEDS]);
  return [...seeds].map((seed) => optionsOf(disturbed, seed, recipe.bugs));
}

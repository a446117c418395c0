import type { Assertions } from '../../cluster/checks/assertions.ts';
import { Invariants } from '../../cluster/checks/events/invariants.ts';
import { RUN_INVARIANTS } from '../../rules/catalogue/run.ts';
import { UNWATCHED } from '../../runner/phases/input-and-result.ts';
import { runPhases } from '../../runner/phases/run-phases.ts';
import { drain } from '../../runner/run/drain.ts';
import { assemble } from '../../runner/simulation/assemble.ts';
import { simulatedPhases } from '../../runner/simulation/simulated-phases.ts';
import { type MutantRecipe, nameOf, optionsOf } from '../mutants/mutant-recipe.ts';
import { MUTANT_RECIPES } from '../mutants/mutant-recipes.ts';
import type { Figures } from './figures.ts';

const PANIC = 'servers.stayed-up';
const OF_TRANSACTIONS = /^(?:txn|read|client|tso|gc|sql)\./;
/** The cluster's true outcomes, order and rows, against what clients were told. */
const SEEN_BY_CLIENTS = ['truth.outcomes', 'truth.order', 'truth.rows'];

/**
 * Runs the recipe of each seeded defect of transactions and reads with only the checks that a real
 * TiDB allows. Prints a line for each.
 */
export async function defectsSeenByClients(): Promise<Figures> {
  disableInvariants();
  const counts = { defects: 0, 'visible to clients': 0, 'found without timestamps': 0, found: 0 };
  for (const recipe of MUTANT_RECIPES.filter(({ bugs }) => OF_TRANSACTIONS.test(bugs[0]))) {
    const failed = await failedChecks(recipe).catch(asPanic);
    const isFoundWithout = failed.some(
      (name) => name === PANIC || name.startsWith(`${recipe.case ?? 'ledger'}.`),
    );
    const isFound = isFoundWithout || failed.includes('history.timestamps');
    counts.defects++;
    if (isFound || failed.some((name) => SEEN_BY_CLIENTS.includes(name)))
      counts['visible to clients']++;
    if (isFoundWithout) counts['found without timestamps']++;
    if (isFound) counts.found++;
    console.error(`${nameOf(recipe)}: ${failed.join(', ')}`);
  }
  return counts;
}

/** PD's real client panics on this too. */
function asPanic(error: unknown): string[] {
  if (String(error).includes('timestamp fallback')) return [PANIC];
  throw error;
}

async function failedChecks(recipe: MutantRecipe): Promise<string[]> {
  const input = assemble(optionsOf(recipe, recipe.seeds[0], recipe.bugs), UNWATCHED, drain);

  const { checks } = await runPhases({ ...input, target: simulatedPhases(input.cluster, false) });
  return checks.filter(({ verdict }) => verdict === 'invalid').map(({ name }) => name);
}

/** They would end a run before its defect reaches a client. The product has no switch for this. */
function disableInvariants(): void {
  const prototype = Invariants.prototype as unknown as { assertions(place: unknown): Assertions };
  const { assertions } = prototype;
  prototype.assertions = function (place) {
    const rules = assertions.call(this, place);
    return {
      ...rules,
      fail: (rule, ...rest) =>
        rule in RUN_INVARIANTS ? rules.fail(rule, ...rest) : (undefined as never),
    };
  };
}

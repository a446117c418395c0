import { SECOND_US } from '../../base/time-units.ts';
import type { CaseName } from '../../cases/index.ts';
import type { BugName } from '../../cluster/shared/bugs.ts';
import type { Settings } from '../../runner/settings/settings.ts';
import { type MutantRecipe, recipesOf, unpaced } from './mutant-recipe.ts';

/**
 * Recipes for transaction and index defects that need a case other than the ledger, whose chain of
 * postings cannot expose most of them. These runs have no faults and no think time.
 */

function recipe(bug: BugName, workload: CaseName, settings: Settings = {}): MutantRecipe {
  return recipesOf('isolation')(bug, unpaced(2, settings), { case: workload });
}

const OPTIMISTIC: Settings = { txnMode: 'optimistic', readLock: 'none' };

export const ISOLATION_RECIPES: readonly MutantRecipe[] = [
  recipe('txn.blindAutoRetry', 'bank', OPTIMISTIC),
  recipe('txn.pointGetSkipsLock', 'rw-register'),
  recipe('txn.isolationForgotten', 'list-append'),
  recipe('sql.ownWritesUnseen', 'list-append'),
  recipe('txn.lockedReadIsOld', 'register', { concurrency: 5, runTimeUs: SECOND_US }),
  recipe('tso.lowResolution', 'monotonic'),
  recipe('txn.autoIdReuse', 'bank2'),
  recipe('txn.commitsAtStart', 'bank'),
  recipe('sql.indexEntryLeft', 'pbank'),
  recipe('txn.keysReadApart', 'long-fork', { concurrency: 5, runTimeUs: SECOND_US }),
  recipe('txn.commitsAhead', 'sequential', { concurrency: 5, runTimeUs: SECOND_US / 2 }),
];

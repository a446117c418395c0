import type { BugName } from '../../cluster/shared/bugs.ts';
import { fault, hot, type MutantRecipe, recipesOf, unpaced } from './mutant-recipe.ts';

/** Recipes for defects in SQL execution and in the results that clients receive. */
const recipe = recipesOf('client and sql');

/** One store, killed under full load for longer than a commit is retried. */
const ONE_OF_EACH = { accounts: 1000, concurrency: 60, tidb: 1, tikv: 1, pd: 1 } as const;
const KILLED = [fault('kill', 'tikv-0', [1, 96])];

function undeterminedCommit(bug: BugName): MutantRecipe {
  return recipe(bug, hot(97, ONE_OF_EACH), { faults: KILLED, seeds: ['2', '1', '3'] });
}

/** The TiDB nodes are killed in turn, which loses the responses to successful commits. */
const SERVERS_LOST = [0, 1, 2, 3, 4].map((i) => fault('kill', `tidb-${i % 2}`, [i + 0.5, i + 0.9]));

export const CLIENT_RECIPES: readonly MutantRecipe[] = [
  undeterminedCommit('client.undeterminedAsFail'),
  undeterminedCommit('client.undeterminedAsSuccess'),
  recipe('client.unknownAsFail', unpaced(6, { accounts: 200, concurrency: 50 }), {
    case: 'bank',
    faults: SERVERS_LOST,
    seeds: ['5', '6'],
  }),
  undeterminedCommit('client.driverReplaysCommit'),
  recipe('client.failAfterDurable', hot(20, { concurrency: 40, accounts: 200 }), {
    faults: [fault('kill', 'tikv-1', [2, 4])],
    seeds: ['1', '2', '3'],
  }),
  recipe('sql.staleSchemaWrite', hot(1)),
  ...(['sql.insertLost', 'sql.lastRowLost', 'sql.operandCutOff'] as const).map((bug) =>
    recipe(bug, hot(0.3, { accounts: 500, concurrency: 3 }), { seeds: ['1', '2', '3'] }),
  ),
  recipe('sql.limitBeforeOrder', hot(4)),
  recipe(
    'txn.lazyCheckInconsistent',
    unpaced(5, { txnMode: 'optimistic', concurrency: 2, transfersPerSecond: 30 }),
    { case: 'generated-sql', seeds: ['1', '2', '3'] },
  ),
];

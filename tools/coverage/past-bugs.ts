/**
 * Thirty fixed correctness bugs of TiDB and TiKV, and what each needs in one run (model-labelled,
 * from the fixes). Of 46 fixes since 2021 with words such as "inconsistency" or "lost update", they
 * are the first by the SHA-1 of their number. Ingredients make a bug reachable, not found.
 */
import type { SeedIngredients } from './seed-ingredients.ts';

export interface PastBug {
  /** An issue of pingcap/tidb, or with `tikv` one of tikv/tikv. */
  readonly id: string;
  readonly needs: string;
  /** Absent: no seed can have them. */
  readonly isIn?: (seed: SeedIngredients) => boolean;
}

const LOST_PREWRITE = 'txn.prewrite.lose-response';
const SHORT_TTL = 'txn.short-ttl';

/** The proxy cannot tell which requests a late segment held. */
function hasLateFairLock(seed: SeedIngredients): boolean {
  return (
    seed.ran('tidb_pessimistic_txn_fair_locking=on') &&
    seed.hasTransactions('pessimistic') &&
    seed.met('reset', 'tidb', /late/)
  );
}

export const PAST_BUGS: readonly PastBug[] = [
  {
    id: '23477',
    needs: 'async commit that falls back to 2PC, and a repeated prewrite',
    isIn: (seed) => seed.hasAsyncCommits && seed.fired('tikv.commit-ts-too-large', LOST_PREWRITE),
  },
  {
    id: '34066',
    needs: 'async commit, and a lost prewrite response',
    isIn: (seed) => seed.hasAsyncCommits && seed.fired(LOST_PREWRITE),
  },
  {
    id: '33641',
    needs: 'pessimistic async commit, a plain index, and a lock that expires between prewrites',
    isIn: (seed) =>
      seed.hasAsyncCommits &&
      seed.hasTransactions('pessimistic') &&
      (seed.ran('index') || seed.isCase('ledger')) &&
      seed.fired(SHORT_TTL, 'txn.prewrite.delay'),
  },
  {
    id: 'tikv 10552',
    needs: 'a prewrite after the rollback of its expired lock',
    isIn: (seed) => seed.fired(SHORT_TTL, LOST_PREWRITE),
  },
  {
    id: 'tikv 16620',
    needs: 'optimistic async commit, a lost response, and an expired lock',
    isIn: (seed) =>
      seed.hasAsyncCommits &&
      seed.hasTransactions('optimistic') &&
      seed.fired(SHORT_TTL, LOST_PREWRITE),
  },
  {
    id: 'tikv 18249',
    needs: 'a contended balance with an index, and a delay',
    isIn: (seed) =>
      seed.isCase('bank', 'bank2', 'pbank') && seed.ran('index') && seed.fired('txn.commit.delay'),
  },
  {
    id: '42923',
    needs: 'fair locking, a lost lock, and a late lock request',
    isIn: (seed) => hasLateFairLock(seed) && seed.met('kill', 'tikv'),
  },
  {
    id: '43540',
    needs: 'fair locking, and a lock request after the commit',
    isIn: hasLateFairLock,
  },
  {
    id: 'tikv 14551',
    needs: 'fair locking, async commit, and a late lock request',
    isIn: (seed) => hasLateFairLock(seed) && seed.hasAsyncCommits,
  },
  {
    id: 'tikv 16069',
    needs: 'follower reads, and the removal of a peer',
    isIn: (seed) => seed.ran('follower-read') && seed.hasPeerMoves,
  },
  {
    id: 'tikv 14038',
    needs: 'INSERT of a key that an undone statement has locked, and a lost pessimistic rollback',
    isIn: (seed) =>
      seed.ran('duplicate-key', 'delete-insert') &&
      seed.hasTransactions('pessimistic') &&
      seed.fired('txn.skip-cleanup'),
  },
  {
    id: 'tikv 10570',
    needs: 'optimistic and pessimistic upserts of one row, and a held commit',
    isIn: (seed) => seed.ran('mixed', 'upsert') && seed.fired('txn.commit.delay'),
  },
  {
    id: '39232',
    needs: 'ADD INDEX with fast reorganization beside writers',
    isIn: (seed) => seed.ran('add-index', 'tidb_ddl_enable_fast_reorg=on'),
  },
  {
    id: '49773',
    needs: 'ADD INDEX, and a partition of the DDL owner',
    isIn: (seed) => seed.metNewIndex('partition', 'ddl-owner'),
  },
  {
    id: '51407',
    needs: 'ADD INDEX, prepared statements, and a killed store',
    isIn: (seed) => seed.ran('prepared') && seed.metNewIndex('kill', 'tikv'),
  },
  {
    id: '56733',
    needs: 'ADD INDEX, prepared statements, and a partitioned store',
    isIn: (seed) => seed.ran('prepared') && seed.metNewIndex('partition', 'tikv'),
  },
  {
    id: '55488',
    needs: "ADD INDEX with checkpoints, and a kill of PD's leader",
    isIn: (seed) =>
      seed.ran('tidb_ddl_enable_fast_reorg=on') && seed.metNewIndex('kill', 'pd-leader'),
  },
  {
    id: '31048',
    needs: 'two MODIFY COLUMN at once',
    isIn: (seed) => seed.hasModifiedTwice,
  },
  {
    id: '63870',
    needs: 'a change of partitions with a global index, beside writers',
    isIn: (seed) => seed.ran('partitions', 'unique-index', 'change-partitions'),
  },
  {
    id: '43294',
    needs: 'read committed, and a commit after a failed UPDATE',
    isIn: (seed) => seed.ran('read-committed', 'duplicate-key'),
  },
  {
    id: 'tikv 14715',
    needs: 'an autocommit point get on a follower',
    isIn: (seed) => seed.ran('autocommit', 'follower-read') && hasPointGets(seed),
  },
  {
    id: '40194',
    needs: 'a prepared autocommit point get',
    isIn: (seed) => seed.ran('autocommit', 'prepared') && hasPointGets(seed),
  },
  { id: '65806', needs: 'a partial index' },
  { id: '56408', needs: 'LOAD DATA' },
  {
    id: '54929',
    needs: 'an upsert from an index join of its own writes',
    isIn: (seed) => seed.ran('upsert'),
  },
  { id: 'tikv 9526', needs: 'a prewrite that is later than the GC safe point' },
  { id: 'tikv 15682', needs: 'raftstore v2' },
  { id: 'tikv 14390', needs: 'raftstore v2' },
  { id: 'tikv 12498', needs: 'RawKV' },
  { id: 'tikv 9549', needs: "TiFlash's ReadIndex command" },
];

/** The single statements of the other cases are scans. */
function hasPointGets(seed: SeedIngredients): boolean {
  return seed.isCase('register', 'rw-register', 'list-append');
}

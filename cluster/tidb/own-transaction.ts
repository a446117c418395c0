import type { Wait } from '../sim/index.ts';
import type { Storage, Transaction } from './transaction.ts';

/**
 * Runs DDL or an ADMIN statement in an optimistic transaction of its own. Unless `work` commits it,
 * it is rolled back, because an open transaction holds back the GC safe point.
 */
export function* inOwnTransaction<T>(
  storage: Storage,
  work: (txn: Transaction) => Wait<T>,
): Wait<T> {
  const txn = yield* storage.begin(false);
  try {
    return yield* work(txn);
  } finally {
    txn.rollback();
  }
}

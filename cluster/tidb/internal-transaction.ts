import type { Wait } from '../sim/index.ts';
import type { Storage, Transaction } from './transaction.ts';

/**
 * Runs the work of a DDL or an administrative statement in a transaction, which is rolled back
 * unless the work commits it. It holds back the GC safe point for exactly that long.
 */
export function* inTransaction(
  storage: Storage,
  work: (txn: Transaction) => Wait<void>,
): Wait<void> {
  const txn = yield* storage.begin(false);
  try {
    yield* work(txn);
  } finally {
    txn.rollback();
  }
}

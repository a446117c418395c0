import type { Transaction } from '../transaction.ts';

/**
 * The value of `tidb_last_txn_info`, without the fields on fallbacks and the text of an error.
 * Source: client-go `KVTxn.onCommitted`.
 */
export function lastTxnInfo(txn: Pick<Transaction, 'startTs' | 'committed'> | undefined): string {
  if (txn === undefined) return '';
  const { commitTs = 0, protocol = '2pc' } = txn.committed ?? {};
  const timestamps = `"start_ts":${txn.startTs},"commit_ts":${commitTs}`;
  return `{"txn_scope":"global",${timestamps},"txn_commit_mode":"${protocol}"}`;
}

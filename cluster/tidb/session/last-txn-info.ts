import type { TxnInfo } from '../../shared/session.ts';
import { MAX_TS } from '../../shared/timestamp.ts';
import type { CommitResult, Transaction } from '../transaction.ts';

/**
 * The value of `tidb_last_txn_info`, without the text of an error. It shows a fallback only after a
 * lost response. Source: client-go `KVTxn.onCommitted`.
 */
export function lastTxnInfo(txn: Pick<Transaction, 'startTs' | 'committed'> | undefined): string {
  if (txn === undefined) return '';
  const { commitTs = 0, protocol = '2pc', isUpperBound } = txn.committed ?? {};
  const timestamps = `"start_ts":${txn.startTs},"commit_ts":${commitTs}`;
  const fallback = isUpperBound ? ',"one_pc_fallback":true' : '';
  return `{"txn_scope":"global",${timestamps},"txn_commit_mode":"${protocol}"${fallback}}`;
}

/** `tidb_last_query_info`, with only its start_ts. Source: TiDB `executor/adapter.go`. */
export function lastQueryInfo(startTs: number): string {
  return `{"txn_scope":"global","start_ts":${startTs === MAX_TS ? 2n ** 64n - 1n : startTs}}`;
}

export function commitInfoOf(committed: CommitResult): Omit<TxnInfo, 'startTs'> {
  const { commitTs, protocol, isUpperBound } = committed;
  return isUpperBound ? { maxCommitTs: commitTs, protocol } : committed;
}

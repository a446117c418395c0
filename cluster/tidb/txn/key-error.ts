import type { KeyError } from '../../mvcc/request.ts';
import { SqlError } from '../../shared/errors.ts';
import type { Key } from '../../shared/key.ts';
import { duplicateEntry } from '../ddl/duplicate-entry.ts';

/** Converts a store's key error to a SQL error. Source: TiDB `store/driver/error`. */
export function sqlErrorOf(error: KeyError): SqlError {
  switch (error.kind) {
    case 'WriteConflict':
      return writeConflict(error);
    case 'AlreadyExist':
      return duplicateEntry(error.key);
    case 'Deadlock':
      return new SqlError(
        1213,
        'Deadlock found when trying to get lock; try restarting transaction',
      );
    case 'KeyIsLocked':
      return new SqlError(1205, 'Lock wait timeout exceeded; try restarting transaction');
    case 'TxnLockNotFound':
      return new SqlError(
        8022,
        `Error: KV error safe to retry Txn(Mvcc(TxnLockNotFound { start_ts: ${error.startTs}, ` +
          `key: ${describe(error.key)} })) [try again later]`,
      );
    default:
      return new SqlError(1105, `tikv aborts txn: ${error.kind} start_ts=${startTsOf(error)}`);
  }
}

function writeConflict(error: Extract<KeyError, { kind: 'WriteConflict' }>): SqlError {
  const message =
    `Write conflict, txnStartTS=${error.startTs}, conflictStartTS=${error.conflictStartTs}, ` +
    `conflictCommitTS=${error.conflictCommitTs}, key=${describe(error.key)}, ` +
    `reason=${error.reason} [try again later]`;
  if (error.reason !== 'LazyUniquenessCheck') return new SqlError(9007, message);
  return new SqlError(8147, `LazyUniquenessCheckFailure: [kv:9007]${message}`);
}

function startTsOf(error: KeyError): number | string {
  return 'startTs' in error ? error.startTs : '?';
}

/** Formats a key for messages: `ledger_accounts{acc1,7}`. */
function describe(key: Key): string {
  return `${key.space.name}{${key.values.join(',')}}`;
}

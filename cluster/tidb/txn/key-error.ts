import { ER } from '../../../base/error-codes.ts';
import type { KeyError } from '../../mvcc/request.ts';
import { SqlError } from '../../shared/errors.ts';
import type { Key } from '../../shared/key.ts';
import { duplicateEntry } from '../executor/write/duplicate-entry.ts';
import { deadlockError, lockTimeoutError } from '../lock-errors.ts';

/** Converts a store's key error to a SQL error. Source: TiDB `store/driver/error`. */
export function sqlErrorOf(error: KeyError): SqlError {
  switch (error.kind) {
    case 'WriteConflict':
      return writeConflict(error);
    case 'AlreadyExist':
      return duplicateEntry(error.key);
    case 'Deadlock':
      return deadlockError();
    case 'KeyIsLocked':
      return lockTimeoutError();
    case 'TxnLockNotFound':
      return new SqlError(
        ER.TXN_RETRYABLE,
        `Error: KV error safe to retry Txn(Mvcc(TxnLockNotFound { start_ts: ${error.startTs}, ` +
          `key: ${describe(error.key)} })) [try again later]`,
      );
    default:
      return new SqlError(
        ER.UNKNOWN_ERROR,
        `tikv aborts txn: ${error.kind} start_ts=${startTsOf(error)}`,
      );
  }
}

function writeConflict(error: Extract<KeyError, { kind: 'WriteConflict' }>): SqlError {
  const message =
    `Write conflict, txnStartTS=${error.startTs}, conflictStartTS=${error.conflictStartTs}, ` +
    `conflictCommitTS=${error.conflictCommitTs}, key=${describe(error.key)}, ` +
    `reason=${error.reason} [try again later]`;
  if (error.reason !== 'LazyUniquenessCheck') return new SqlError(ER.WRITE_CONFLICT, message);
  return new SqlError(
    ER.LAZY_UNIQUENESS_CHECK_FAILURE,
    `LazyUniquenessCheckFailure: [kv:9007]${message}`,
  );
}

function startTsOf(error: KeyError): number | string {
  return 'startTs' in error ? error.startTs : '?';
}

/** Formats a key for messages: `ledger_accounts{acc1,7}`. */
function describe(key: Key): string {
  return `${key.space.name}{${key.values.join(',')}}`;
}

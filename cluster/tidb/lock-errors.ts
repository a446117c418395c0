import { ER } from '../../base/error-codes.ts';
import { SqlError } from '../shared/errors.ts';

export function deadlockError(): SqlError {
  const message = 'Deadlock found when trying to get lock; try restarting transaction';
  return new SqlError(ER.LOCK_DEADLOCK, message);
}

export function lockTimeoutError(): SqlError {
  const message = 'Lock wait timeout exceeded; try restarting transaction';
  return new SqlError(ER.LOCK_WAIT_TIMEOUT, message);
}

export function nowaitError(): SqlError {
  return new SqlError(
    ER.LOCK_NOWAIT,
    'Statement aborted because lock(s) could not be acquired immediately and NOWAIT is set.',
  );
}

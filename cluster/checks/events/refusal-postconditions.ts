/** An error must have its cause in the state of its key, or it aborts a transaction needlessly. */
import type { KeyError } from '../../mvcc/request.ts';
import type { Decision } from '../../tikv/index.ts';
import { type Effects, type Unmet, unmet } from '../effects.ts';

export function checkRefusal(
  effects: Effects,
  decision: Decision,
  error: KeyError,
): Unmet | undefined {
  const key = 'lock' in error ? error.lock.key : 'key' in error ? error.key : error.primary;
  if (decision.executed.modifies.length > 0) {
    return unmet(key, 'a command that fails changes nothing', `failed with ${error.kind} halfway`);
  }
  if (hasCause(effects, decision, error)) return undefined;
  const observed = `failed with ${error.kind}, for which its lock and records give no reason`;
  return unmet(key, `no ${error.kind}`, observed);
}

function hasCause(effects: Effects, { body, reader }: Decision, error: KeyError): boolean {
  const { startTs } = effects;
  switch (error.kind) {
    case 'KeyIsLocked':
      return (reader.lock(error.lock.key)?.startTs ?? startTs) !== startTs;
    case 'AlreadyExist':
      return effects.value(error.key) !== undefined;
    case 'WriteConflict': {
      const isRolledBack = effects.outcomeBefore(error.key)?.commitTs === 0;
      const readTs = body.kind === 'pessimistic-lock' ? body.forUpdateTs : startTs;
      return isRolledBack || effects.newestTs(error.key) > readTs;
    }
    case 'PessimisticLockNotFound': {
      const isOccupied = (reader.lock(error.key)?.startTs ?? startTs) !== startTs;
      const isCommitted = (effects.outcomeBefore(error.key)?.commitTs ?? 0) > 0;
      return !isCommitted && (isOccupied || effects.newestTs(error.key) >= startTs);
    }
    case 'TxnLockNotFound':
      return !effects.lockBefore(error.key) && !effects.outcomeBefore(error.key)?.commitTs;
    case 'PessimisticLockRolledBack':
      return effects.outcomeBefore(error.key)?.commitTs === 0;
    case 'Committed':
      return effects.outcomeBefore(error.key)?.commitTs === error.commitTs;
    case 'CommitTsExpired':
      return (
        'commitTs' in body && body.commitTs < (effects.lockBefore(error.key)?.minCommitTs ?? 0)
      );
    case 'LockTypeNotMatch':
      return effects.lockBefore(error.key) !== undefined;
    default:
      return true;
  }
}

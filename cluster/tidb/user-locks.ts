import { ER } from '../../base/error-codes.ts';
import { trimEnd } from '../shared/collations/sort-key.ts';
import { SqlError } from '../shared/errors.ts';
import { keySpace, makeKey } from '../shared/key.ts';
import type { Wait } from '../sim/index.ts';
import { LockConflict, type Storage, type Transaction } from './transaction.ts';

/** The keys of the system table. PD never allocates its id. */
const ADVISORY_LOCKS = keySpace({
  tableId: 0,
  indexId: 0,
  name: 'advisory_locks',
  keyKinds: ['string'],
  valueKinds: [],
});

/** The minimum of `innodb_lock_wait_timeout`, so even GET_LOCK(name, 0) waits this long. */
const MIN_WAIT_US = 1_000_000;

/**
 * The locks that one session has taken with GET_LOCK. Each is a pessimistic lock on a key of
 * `mysql.advisory_locks`, held by a transaction of its own that never commits. Hence:
 *
 * - A lock excludes the sessions of all TiDB nodes, and outlasts COMMIT and ROLLBACK.
 * - After its node dies, it is free only when its TTL has expired.
 * - It also expires while its node cannot reach TiKV, and its holder is not told.
 * - A cycle of waits is not detected as a deadlock, and KILL does not end a wait.
 *
 * Source: TiDB `session/advisory_locks.go`.
 */
export class UserLocks {
  private readonly held = new Map<string, { readonly txn: Transaction; count: number }>();

  constructor(
    private readonly storage: Storage,
    private readonly nowUs: () => number,
  ) {}

  holds(name: string): boolean {
    return this.held.has(name);
  }

  /** Takes a lock, or takes it once more; returns false on a timeout. */
  *acquire(name: string, waitUs: number): Wait<boolean> {
    const own = this.held.get(name);
    if (own !== undefined) {
      own.count++;
      return true;
    }
    const txn = yield* this.storage.begin(true);
    try {
      yield* lock(txn, name, this.nowUs() + Math.max(waitUs, MIN_WAIT_US), this.nowUs);
    } catch (error) {
      txn.rollback();
      if (error instanceof SqlError && error.code === ER.LOCK_WAIT_TIMEOUT) return false;
      throw error;
    }
    this.held.set(name, { txn, count: 1 });
    return true;
  }

  /** Undoes one `acquire`; returns false if this session does not hold the lock. */
  release(name: string): boolean {
    const own = this.held.get(name);
    if (own === undefined) return false;
    if (--own.count > 0) return true;
    own.txn.rollback();
    return this.held.delete(name);
  }

  /** Returns the number of `acquire` calls that it undid. */
  releaseAll(): number {
    let released = 0;
    for (const { txn, count } of this.held.values()) {
      txn.rollback();
      released += count;
    }
    this.held.clear();
    return released;
  }
}

/** Throws 1205 at the deadline. */
function* lock(txn: Transaction, name: string, untilUs: number, nowUs: () => number): Wait<void> {
  const keys = [makeKey(ADVISORY_LOCKS, [trimEnd(name)])];
  for (let retry = false; ; retry = true) {
    const forUpdateTs = retry ? yield* txn.fetchForUpdateTs() : txn.forUpdateTs;
    const waitUs = Math.max(1, untilUs - nowUs());
    try {
      yield* txn.lockKeys(keys, { forUpdateTs, waitUs, retry });
      return;
    } catch (error) {
      if (!(error instanceof LockConflict)) throw error;
    }
  }
}

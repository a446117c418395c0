import { cached } from '../../../base/cached.ts';
import { ER, LOCK_RETRY_LIMIT } from '../../../base/error-codes.ts';
import { SECOND_US } from '../../../base/time-units.ts';
import type { KeyError } from '../../mvcc/request.ts';
import type { OwnCause } from '../../shared/failed-request.ts';
import { physicalMs } from '../../shared/timestamp.ts';
import type { FailedStatement } from '../../tidb/index.ts';
import type { Decision } from '../../tikv/index.ts';
import type { LoggedRequest, TransactionLog } from '../responses/transaction-log.ts';

/**
 * `Evicted`: a prewrite that may not wait has met the transaction's lock, and rolls it back.
 * `Expired`: a lock resolver has found its TTL expired.
 */
type RefusalKind = KeyError['kind'] | 'Evicted' | 'Expired';

type RefusalTimes = Partial<Record<RefusalKind, number>> & {
  beganUs?: number;
  /** How many responses had a refusal of `RETRIED`. */
  conflicts?: number;
};

/** The refusals after which a pessimistic statement is retried. */
const RETRIED: readonly RefusalKind[] = ['WriteConflict', 'Deadlock'];

/** The responses of a store that justify each error. A waiter that is woken gets WriteConflict. */
const JUSTIFIED_BY: ReadonlyMap<number, readonly RefusalKind[]> = new Map([
  [ER.WRITE_CONFLICT, ['WriteConflict', 'KeyIsLocked']],
  [ER.LOCK_DEADLOCK, ['Deadlock']],
  [ER.LOCK_WAIT_TIMEOUT, ['KeyIsLocked', 'WriteConflict']],
  [ER.LOCK_NOWAIT, ['KeyIsLocked']],
]);

/** Other rules check the safe point and the lifetime of locks. A schema change is not verified. */
const BELIEVED: ReadonlyMap<number, OwnCause> = new Map([
  [ER.GC_TOO_EARLY, 'limit'],
  [ER.LOCK_EXPIRE, 'limit'],
  [ER.INFO_SCHEMA_CHANGED, 'conflict'],
]);

/** These use transactions that are not the session's. */
const HAS_OWN_TRANSACTION = /^\W*(?:CREATE|ALTER|DROP|TRUNCATE)\b|GET_LOCK/i;

export const LOST_LOCK = /LockNotFound|LockRolledBack/;

/** Far more transactions than can be in flight. */
const KEPT = 10_000;

/**
 * Finds the conflict, limit or KILL behind an error, from the stores' responses and the session's
 * figures. The invariants have already compared each refusal with the store's records.
 */
export class OwnCauses {
  /** By start timestamp: when it last received each kind of refusal. */
  private refusals = new Map<number, RefusalTimes>();
  private older = this.refusals;

  constructor(
    private readonly nowUs: () => number,
    readonly regions: { readonly changedUs: number },
  ) {}

  readonly refused = (
    { startTs, beganUs }: Pick<TransactionLog, 'startTs' | 'beganUs'>,
    { body, errors }: Pick<LoggedRequest, 'body' | 'errors'>,
  ): void => {
    const times = this.timesOf(startTs);
    times.beganUs = beganUs;
    if (errors.some(({ kind }) => RETRIED.includes(kind)))
      times.conflicts = (times.conflicts ?? 0) + 1;
    for (const error of errors) {
      times[kindOf(error, body)] = this.nowUs();
      if (error.kind === 'KeyIsLocked' && error.lock.ttlMs === 0)
        this.timesOf(error.lock.startTs).Evicted = this.nowUs();
    }
  };

  /** When a transaction that a store has refused began. Its timestamp follows PD's clock. */
  beganUs(startTs: number): number {
    return this.timesOf(startTs).beganUs ?? 0;
  }

  decided({ body, executed: { reply } }: Decision): void {
    if (body.kind !== 'check-txn-status' || reply.kind !== body.kind || !reply.status) return;
    if (physicalMs(body.lockTs) + reply.status.lockTtlMs < physicalMs(body.currentTs))
      this.timesOf(body.lockTs).Expired = this.nowUs();
  }

  readonly causeOf = (statement: FailedStatement): OwnCause | undefined => {
    const { error, fromUs, wasKilled, timeLimitUs } = statement;
    const tookUs = this.nowUs() - fromUs;
    if (error.code === ER.QUERY_INTERRUPTED && wasKilled) return 'KILL';
    if (error.code === ER.QUERY_INTERRUPTED || error.code === ER.QUERY_TIMEOUT)
      return timeLimitUs > 0 && tookUs >= timeLimitUs ? 'limit' : undefined;
    if (error.code === ER.LOCK_WAIT_TIMEOUT && tookUs < lockWaitOf(statement)) return undefined;
    if (LOST_LOCK.test(error.message)) return this.whyLockWasLost(statement);
    if (error.message.endsWith(LOCK_RETRY_LIMIT.message))
      return this.hasUsedAllRetries(statement) ? 'conflict' : undefined;
    if (this.wasRefused(statement, JUSTIFIED_BY.get(error.code) ?? [])) return 'conflict';
    return hasReachedMemoryLimit(statement) ? 'limit' : BELIEVED.get(error.code);
  };

  private hasUsedAllRetries(statement: FailedStatement): boolean {
    const { conflicts = 0 } = this.timesOf(statement.startTs);
    return conflicts > LOCK_RETRY_LIMIT.retries && this.wasRefused(statement, RETRIED);
  }

  /** A commit that waits for another transaction may outlast its own TTL. */
  private whyLockWasLost(statement: FailedStatement): OwnCause | undefined {
    const { startTs } = statement;
    const wasEvicted = this.timesOf(startTs).Evicted !== undefined;
    if (wasEvicted || this.wasRefused(statement, ['KeyIsLocked', 'WriteConflict']))
      return 'conflict';
    if (this.timesOf(startTs).Expired !== undefined) return 'expired lock';
    return this.regions.changedUs >= this.beganUs(startTs) ? 'region change' : undefined;
  }

  private timesOf(startTs: number): RefusalTimes {
    if (this.refusals.size >= KEPT) [this.older, this.refusals] = [this.refusals, new Map()];
    return cached(this.refusals, startTs, () => this.older.get(startTs) ?? {});
  }

  private wasRefused(
    { sql, startTs, fromUs }: FailedStatement,
    kinds: readonly RefusalKind[],
  ): boolean {
    const candidates = HAS_OWN_TRANSACTION.test(sql)
      ? [...this.refusals.values(), ...this.older.values()]
      : [this.timesOf(startTs)];
    return candidates.some((times) => kinds.some((kind) => (times[kind] ?? -1) >= fromUs));
  }
}

/** A retried prewrite reports a newer commit as a lost lock, also of a key that it never locked. */
function kindOf(error: KeyError, body: LoggedRequest['body']): RefusalKind {
  if (error.kind !== 'PessimisticLockNotFound' || body.kind !== 'prewrite') return error.kind;
  const mutation = body.mutations.find(({ key }) => key.encoded === error.key.encoded);
  return mutation?.pessimisticLock ? error.kind : 'WriteConflict';
}

/** A prepared statement or a hint may set a timeout that is not known here. The least is 1 s. */
function lockWaitOf({ sql, lockWaitUs }: FailedStatement): number {
  if (/^\W*EXECUTE\b|innodb_lock_wait_timeout/i.test(sql)) return SECOND_US;
  const seconds = /\bWAIT\s+(\d+)/i.exec(sql)?.[1];
  return seconds === undefined ? lockWaitUs : Number(seconds) * SECOND_US;
}

/** `quota.tmp-storage` and `quota.server-limit` check the limits of the whole node. */
function hasReachedMemoryLimit({
  error,
  quotaBytes,
  peakBytes,
  wasPicked,
}: FailedStatement): boolean {
  const { message } = error;
  const isOverQuota = quotaBytes > 0 && peakBytes >= quotaBytes;
  if (message.includes('for a single SQL query')) return isOverQuota;
  if (message.includes('for the tidb-server instance')) return wasPicked;
  if (message.includes('Out Of Memory Quota!')) return isOverQuota || wasPicked;
  return /Out Of (?:Global|Quota For Local)/.test(message);
}

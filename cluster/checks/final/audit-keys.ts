/** The keys and requests of the final audit. */
import type { MutationOp, PessimisticLockRequest, PrewriteRequest } from '../../mvcc/request.ts';
import { type Key, keySpace, makeKey } from '../../shared/key.ts';
import { BUDGET_MS, type TxnClient } from '../../tidb/index.ts';
import type { KvRequestBody } from '../../tikv/request.ts';

/** A table after all others. Its keys are a region's number and a transaction's number. */
export const AUDIT_SPACE = keySpace({
  tableId: 4_000_000,
  indexId: 0,
  name: 'audit',
  keyKinds: ['int', 'int'],
  valueKinds: ['int'],
});

/** The first keys of the two regions that contain nothing but keys of the audit. */
export const REGION_KEYS = [startOf(1), startOf(2)] as const;

function startOf(region: number): Key {
  return makeKey(AUDIT_SPACE, [region, Number.MIN_SAFE_INTEGER]);
}

/** The shortest TTL that a client uses. */
const LOCK_TTL_MS = 3000;

/** An async commit falls back to two-phase commit this long after its start, ms. */
export const ASYNC_WINDOW_MS = 2000;

/** Keys of an abandoned transaction; each is in a region of its own. */
const TXN_SIZE = 3;

/** The prewrite of one key in an optimistic two-phase commit. It may be sent repeatedly. */
export function prewriteOf(
  key: Key,
  primary: Key,
  startTs: number,
  op: MutationOp = 'put',
): PrewriteRequest {
  return {
    kind: 'prewrite',
    mutations: [{ op, key, value: op === 'put' ? [1] : null, pessimisticLock: false }],
    primary,
    startTs,
    forUpdateTs: 0,
    ttlMs: LOCK_TTL_MS,
    txnSize: TXN_SIZE,
    minCommitTs: startTs + 1,
    isRetry: true,
  };
}

/** A pessimistic lock that does not wait. */
export function lockOf(key: Key, primary: Key, startTs: number): PessimisticLockRequest {
  return {
    kind: 'pessimistic-lock',
    keys: [key],
    primary,
    startTs,
    forUpdateTs: startTs,
    ttlMs: LOCK_TTL_MS,
    isFirstLock: false,
    waitTimeoutMs: 0,
    shouldNotExist: [false],
    returnValues: false,
  };
}

export function send<Body extends KvRequestBody>(client: TxnClient, key: Key, body: Body) {
  return client.sender.sendToKey(key.encoded, body, client.backoff(BUDGET_MS.status));
}

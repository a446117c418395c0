/** The keys and requests of the final audit. */
import type { MutationOp, PrewriteRequest } from '../mvcc/request.ts';
import { type Key, keySpace } from '../shared/key.ts';
import type { TxnClient } from '../tidb/index.ts';
import { BUDGET_MS } from '../tidb/txn/backoff.ts';
import type { KvRequestBody } from '../tikv/request.ts';

/** A table after all others. Its keys are a region's number and a transaction's number. */
export const AUDIT_SPACE = keySpace({
  tableId: 4_000_000,
  indexId: 0,
  name: 'audit',
  keyKinds: ['int', 'int'],
  valueKinds: ['int'],
});

/** The shortest TTL that a client uses. */
export const LOCK_TTL_MS = 3000;

/** Keys of an abandoned transaction; each is in a region of its own. */
export const TXN_SIZE = 3;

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

export function send<Body extends KvRequestBody>(client: TxnClient, key: Key, body: Body) {
  return client.sender.sendToKey(key.encoded, body, client.backoff(BUDGET_MS.status));
}

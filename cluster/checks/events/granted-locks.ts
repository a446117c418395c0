import { say } from '../../../rules/message.ts';
import type { Lock } from '../../mvcc/records.ts';
import { MAX_TS, physicalMs } from '../../shared/timestamp.ts';
import type { WriteRequestBody } from '../../tikv/request.ts';
import type { Assertions } from '../assertions.ts';
import { lockPart, newerThan } from '../message-parts.ts';

/** A lock that a command writes, and the one of the same transaction that it replaces. */
interface Grant {
  readonly body: WriteRequestBody;
  readonly before: Lock | undefined;
  readonly lock: Lock;
}

/**
 * A lock must be usable. With a shorter TTL than requested its transaction is rolled back while it
 * runs, and with a longer one it blocks others after a crash. With a min_commit_ts that PD has not
 * reached, it cannot commit.
 */
export function checkGrantedLock(
  { body, before, lock }: Grant,
  newestTs: number,
  rules: Assertions,
): void {
  rules.examined['txn.decision.granted-lock']++;
  const ttlMs = Math.max(requestedTtlMs(body), before?.ttlMs ?? 0);
  if (lock.ttlMs !== ttlMs) unusable(lock, `a TTL of ${lock.ttlMs} ms`, `${ttlMs} ms`, rules);
  // A session may choose to read in the future.
  const readTs = body.kind === 'check-txn-status' ? body.callerStartTs : MAX_TS;
  const reachedTs = Math.max(newestTs, before?.minCommitTs ?? 0, readTs === MAX_TS ? 0 : readTs);
  if (physicalMs(lock.minCommitTs) <= physicalMs(reachedTs) + 1) return;
  const ahead = `a min_commit_ts ${newerThan(lock.minCommitTs, newestTs)} PD's newest timestamp`;
  unusable(lock, ahead, 'one that the next timestamp satisfies', rules);
}

function requestedTtlMs(body: WriteRequestBody): number {
  if (body.kind === 'prewrite' || body.kind === 'pessimistic-lock') return body.ttlMs;
  return body.kind === 'txn-heart-beat' ? body.adviseTtlMs : 0;
}

function unusable(lock: Lock, observed: string, expected: string, rules: Assertions): void {
  const message = say`${lockPart(lock)} got ${observed} (expected ${expected})`;
  rules.fail('txn.decision.granted-lock', message, {
    expected,
    observed,
    keys: [lock.key],
    transactions: [{ startTs: lock.startTs, role: 'holds the lock' }],
  });
}

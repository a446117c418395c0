import type { Lock } from '../../mvcc/records.ts';
import { physicalMs } from '../../shared/timestamp.ts';
import { nameOfKey, newerThan } from '../message-parts.ts';
import type { Facts, Fail } from './violation.ts';

/** The timestamps that bound a commit_ts which a store calculates. */
export interface CommitBounds {
  /** The store's max_ts. */
  readonly maxTs: number;
  /** PD's newest timestamp when the leader was elected, and now. */
  readonly electedTs: number;
  readonly newestTs: number;
  /** The newest read of the region. */
  readonly readTs: number;
}

/** Checks the commit_ts that a store has calculated for an async commit or 1PC. */
export function checkCalculatedTs(lock: Lock, bounds: CommitBounds, fail: Fail): void {
  const { startTs, minCommitTs, ttlMs, secondaries } = lock;
  const { maxTs, electedTs, newestTs, readTs } = bounds;
  if (secondaries !== undefined && physicalMs(minCommitTs) > physicalMs(startTs) + ttlMs) {
    const late = `min_commit_ts ${minCommitTs}, after the lock's TTL of ${ttlMs} ms had expired`;
    const facts = factsOf(lock, 'a fallback to two-phase commit');
    fail('txn.max-ts.commit-ts', `${prewrote(lock)} with ${late}`, facts);
  }
  if (maxTs <= electedTs) {
    const unsynced = `a new leader that had not yet synced its max_ts (${maxTs}) with PD`;
    const facts = factsOf(lock, `MaxTimestampNotSynced until max_ts is above ${electedTs}`);
    fail('txn.max-ts.sync', `${prewrote(lock)} on ${unsynced}`, facts);
  }
  if (minCommitTs > readTs && physicalMs(minCommitTs) <= physicalMs(newestTs) + 1) return;
  const calculated = `${prewrote(lock)} with a calculated commit_ts that is`;
  if (minCommitTs > readTs) {
    const ahead = `${calculated} ${newerThan(minCommitTs, newestTs)} PD's newest timestamp`;
    fail('txn.max-ts.commit-ts', ahead, factsOf(lock, `a commit_ts not ahead of ${newestTs}`));
  }
  const below = `${calculated} not above an earlier read, so that read can miss it`;
  const facts = factsOf(lock, `a commit_ts above the read at ${readTs}`);
  const reader = { readTs, role: 'had already read the region' };
  fail('txn.max-ts.commit-ts', below, { ...facts, transactions: [...facts.transactions, reader] });
}

function prewrote({ startTs, key }: Lock): string {
  return `transaction ${startTs} prewrote ${nameOfKey(key)}`;
}

function factsOf({ key, startTs, minCommitTs }: Lock, expected: string) {
  return {
    expected,
    observed: `the store calculated commit_ts ${minCommitTs}`,
    keys: [key],
    transactions: [{ startTs, role: 'prewrote the key' }],
  } satisfies Facts;
}

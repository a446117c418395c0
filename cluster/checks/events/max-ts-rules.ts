import { type Message, say, txn } from '../../../rules/message.ts';
import type { Lock } from '../../mvcc/records.ts';
import { physicalMs } from '../../shared/timestamp.ts';
import type { Assertions } from '../assertions.ts';
import type { Facts } from '../facts.ts';
import { keyPart, newerThan } from '../message-parts.ts';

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
export function checkCalculatedTs(lock: Lock, bounds: CommitBounds, rules: Assertions): void {
  const { startTs, minCommitTs, ttlMs, secondaries } = lock;
  const { maxTs, electedTs, newestTs, readTs } = bounds;
  rules.examined['txn.max-ts.sync']++;
  rules.examined['txn.max-ts.commit-ts']++;
  if (secondaries !== undefined && physicalMs(minCommitTs) > physicalMs(startTs) + ttlMs) {
    const late = `min_commit_ts ${minCommitTs}, after the lock's TTL of ${ttlMs} ms had expired`;
    const facts = factsOf(lock, 'a fallback to two-phase commit');
    rules.fail('txn.max-ts.commit-ts', say`${prewrote(lock)} with ${late}`, facts);
  }
  if (maxTs <= electedTs) {
    const unsynced = `a new leader that had not yet synced its max_ts (${maxTs}) with PD`;
    const facts = factsOf(lock, `MaxTimestampNotSynced until max_ts is above ${electedTs}`);
    rules.fail('txn.max-ts.sync', say`${prewrote(lock)} on ${unsynced}`, facts);
  }
  if (minCommitTs > readTs && physicalMs(minCommitTs) <= physicalMs(newestTs) + 1) return;
  const calculated = say`${prewrote(lock)} with a calculated commit_ts that is`;
  if (minCommitTs > readTs) {
    const ahead = say`${calculated} ${newerThan(minCommitTs, newestTs)} PD's newest timestamp`;
    rules.fail(
      'txn.max-ts.commit-ts',
      ahead,
      factsOf(lock, `a commit_ts not ahead of ${newestTs}`),
    );
    return;
  }
  const below = say`${calculated} not above an earlier read, so that read can miss it`;
  const facts = factsOf(lock, `a commit_ts above the read at ${readTs}`);
  const reader = { readTs, role: 'had already read the region' };
  rules.fail('txn.max-ts.commit-ts', below, {
    ...facts,
    transactions: [...facts.transactions, reader],
  });
}

function prewrote({ startTs, key }: Lock): Message {
  return say`${txn(startTs)} prewrote ${keyPart(key)}`;
}

function factsOf({ key, startTs, minCommitTs }: Lock, expected: string) {
  return {
    expected,
    observed: `the store calculated commit_ts ${minCommitTs}`,
    keys: [key],
    transactions: [{ startTs, role: 'prewrote the key' }],
  } satisfies Facts;
}

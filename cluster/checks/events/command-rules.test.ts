import { expect, test } from 'vitest';
import { throwingAssertions } from '../../../testing/txn/assertions.ts';
import { type MvccReader, PutWrite, type WriteCursor } from '../../mvcc/engine.ts';
import { type Lock, WRITE_PUT } from '../../mvcc/records.ts';
import { keySpace, makeKey } from '../../shared/key.ts';
import type { Decision } from '../../tikv/index.ts';
import { CommandRules } from './command-rules.ts';

const SPACE = keySpace({ tableId: 1, indexId: 0, name: 'bank', keyKinds: ['int'], valueKinds: [] });
const [A, B] = [makeKey(SPACE, [1]), makeKey(SPACE, [2])];

function lockOf(startTs: number, rest: Partial<Lock> = {}): Lock {
  return {
    key: A,
    primary: A,
    type: 'put',
    startTs,
    ttlMs: 3000,
    forUpdateTs: 0,
    minCommitTs: 0,
    txnSize: 1,
    value: null,
    ...rest,
  };
}

/** Invariants of a cluster in which transaction 9 last changed row 1, at timestamp 10. */
function rules(ageMs = () => 0): CommandRules {
  const known = {
    commitTsOf: (startTs: number) => (startTs === 9 ? 10 : undefined),
    ageMs,
    calmMs: 3_600_000,
    newestTs: 100,
  };
  const checker = new CommandRules(known, throwingAssertions());
  const write = { type: WRITE_PUT, startTs: 9, commitTs: 10 } as const;
  const record = { ...write, overlappedRollback: false, protectedRollback: false };
  checker.applied([new PutWrite(A, record, [])]);
  return checker;
}

/** With `lock` in place, a store executes a request with the result `executed`. */
function decide(
  body: Decision['body'],
  executed: Partial<Decision['executed']>,
  lock?: Lock,
  checker = rules(),
): () => void {
  const reader: MvccReader = {
    lock: (key) => (lock?.key.encoded === key.encoded ? lock : undefined),
    writes: () => ({ valid: false }) as WriteCursor,
  };
  const reply = { kind: 'commit', errors: [] } as const;
  const nothing = { reply, modifies: [], blockedBy: undefined, memoryLocks: [] };
  return () => checker.decided({ body, executed: { ...nothing, ...executed }, reader, maxTs: 0 });
}

function prewrite(startTs: number): Extract<Decision['body'], { kind: 'prewrite' }> {
  const mutation = { op: 'put', key: A, value: [], pessimisticLock: false } as const;
  return {
    kind: 'prewrite',
    mutations: [mutation],
    primary: A,
    startTs,
    forUpdateTs: 0,
    ttlMs: 3000,
    txnSize: 1,
    minCommitTs: 0,
    isRetry: false,
  };
}

test('a transaction may prewrite a key only if it has no newer commit', () => {
  const locks = (startTs: number) => [{ kind: 'put-lock', lock: lockOf(startTs) }] as const;
  expect(decide(prewrite(20), { modifies: locks(20) })).not.toThrow();
  expect(decide(prewrite(5), { modifies: locks(5) })).toThrow(
    /^txn\.decision\.write-conflict: transaction 5 prewrote bank\(1\) despite a write conflict: the key has a newer commit at /,
  );
});

test('a retried prewrite of a committed transaction must not fail', () => {
  const error = { kind: 'PessimisticLockNotFound', key: A, startTs: 9 } as const;
  const reply = { kind: 'prewrite', errors: [error], minCommitTs: 0, onePcCommitTs: 0 } as const;
  expect(decide(prewrite(9), { reply })).toThrow(
    /9 was committed at .*, but a retried prewrite of bank\(1\) failed with PessimisticLockNotFound$/,
  );
  expect(decide(prewrite(8), { reply })).not.toThrow();
});

test('the primary key is committed first, and only what was prewritten', () => {
  const write = { type: WRITE_PUT, startTs: 20, commitTs: 30 } as const;
  const record = { ...write, overlappedRollback: false, protectedRollback: false };
  const put = new PutWrite(B, record, []);
  const modifies = [put, { kind: 'delete-lock', key: B }] as const;
  const body = { kind: 'commit', keys: [B], startTs: 20, commitTs: 30 } as const;
  expect(decide(body, { modifies }, lockOf(20, { key: B, primary: B }))).not.toThrow();
  expect(decide(body, { modifies }, lockOf(20, { key: B }))).toThrow(
    /committed bank\(2\) before its primary key, bank\(1\)$/,
  );
  const held = lockOf(20, { key: B, primary: B, type: 'pessimistic' });
  expect(decide(body, { modifies }, held)).toThrow(
    /committed bank\(2\) from a pessimistic lock, without a prewrite$/,
  );
  const kept = { modifies: [put] };
  expect(decide(body, kept, lockOf(20, { key: B, primary: B }))).toThrow(
    /without releasing its lock$/,
  );
});

test('others roll a transaction back only after it was found aborted', () => {
  const body = { kind: 'resolve-lock', startTs: 20, commitTs: 0, keys: [A] } as const;
  const modifies = [{ kind: 'delete-lock', key: A }] as const;
  expect(decide(body, { modifies }, lockOf(20))).toThrow(/had not been found aborted/);
});

test('the TTL and min_commit_ts of a lock never decrease', () => {
  const body = { kind: 'txn-heart-beat', primary: A, startTs: 20, adviseTtlMs: 9000 } as const;
  const beat = (ttlMs: number) =>
    ({ modifies: [{ kind: 'put-lock', lock: lockOf(20, { ttlMs }) }] }) as const;
  expect(decide(body, beat(9000), lockOf(20))).not.toThrow();
  expect(decide(body, beat(2000), lockOf(20))).toThrow(
    /20 on bank\(1\) was downgraded from \(put, TTL 3000 ms, .* to \(put, TTL 2000 ms,/,
  );
});

test('an async commit that is rolled back for a missing lock gets a rollback record there', () => {
  const body = { kind: 'check-secondary-locks', keys: [B], startTs: 20, currentTs: 50 } as const;
  const reply = { kind: 'check-secondary-locks', status: { kind: 'rolled-back' } } as const;
  expect(decide(body, { reply })).toThrow(
    /20 was reported as rolled back, but bank\(2\) got no rollback record/,
  );
});

test('a prewrite response names the same commit protocol as the locks', () => {
  const reply = { kind: 'prewrite', errors: [], minCommitTs: 30, onePcCommitTs: 0 } as const;
  const twoPhase = lockOf(20);
  expect(decide(prewrite(20), { reply }, { ...twoPhase, secondaries: [] })).not.toThrow();
  expect(decide(prewrite(20), { reply }, twoPhase)).toThrow(
    /async commit response, but its lock on bank\(1\) had fallen back/,
  );
});

test('a running transaction sends heartbeats for its primary lock, until that is gone', () => {
  let ageMs = 0;
  const checker = rules(() => ageMs);
  const beat = { kind: 'txn-heart-beat', primary: A, startTs: 20, adviseTtlMs: 9000 } as const;
  const at = (ms: number, body: Decision['body']) => () => {
    ageMs = ms;
    decide(body, {}, lockOf(20), checker)();
  };
  const write = (ttlMs: number, pessimisticLock = true) => {
    const mutations = [{ op: 'put', key: A, value: [], pessimisticLock }] as const;
    return { ...prewrite(20), mutations, forUpdateTs: 20, ttlMs };
  };
  expect(at(14_000, write(20_000))).not.toThrow();
  // It counts on arrival, even if a busy store has not executed it yet.
  ageMs = 10_000;
  checker.ttls.heartbeat(20);
  expect(at(24_000, write(40_000))).not.toThrow();
  expect(at(30_000, write(40_000, false))).not.toThrow();
  expect(at(30_000, write(40_000))).toThrow(
    /20 was still running, but had sent no heartbeat .* for 20.0 s$/,
  );
  const error = { kind: 'TxnNotFound', primary: A, startTs: 20 } as const;
  decide(beat, { reply: { kind: 'txn-heart-beat', ttlMs: 0, error } }, undefined, checker)();
  expect(at(90_000, write(100_000))).not.toThrow();
});

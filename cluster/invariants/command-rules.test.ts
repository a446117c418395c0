import { expect, test } from 'vitest';
import { type MvccReader, PutWrite, type WriteCursor } from '../mvcc/engine.ts';
import { type Lock, WRITE_PUT } from '../mvcc/records.ts';
import { keySpace, makeKey } from '../shared/key.ts';
import type { Decision } from '../tikv/index.ts';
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

/** Rules of a cluster in which row 1 was last changed at timestamp 10, by transaction 9. */
function rules(ageMs = () => 0): CommandRules {
  const known = {
    commitTsOf: (startTs: number) => (startTs === 9 ? 10 : undefined),
    ageMs,
    calmMs: 3_600_000,
    newestTs: 100,
  };
  const judge = new CommandRules(known, (invariant, message) => {
    throw new Error(`${invariant}: ${message}`);
  });
  const write = { type: WRITE_PUT, startTs: 9, commitTs: 10 } as const;
  const record = { ...write, overlappedRollback: false, protectedRollback: false };
  judge.applied([new PutWrite(A, record, [])]);
  return judge;
}

/** Where `lock` stands, a store answers a request with `executed`. */
function decide(
  body: Decision['body'],
  executed: Partial<Decision['executed']>,
  lock?: Lock,
  judge = rules(),
): () => void {
  const reader: MvccReader = {
    lock: (key) => (lock?.key.encoded === key.encoded ? lock : undefined),
    writes: () => ({ valid: false }) as WriteCursor,
  };
  const reply = { kind: 'commit', errors: [] } as const;
  const nothing = { reply, modifies: [], blockedBy: undefined, memoryLocks: [] };
  return () => judge.decided({ body, executed: { ...nothing, ...executed }, reader, maxTs: 0 });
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

test('a transaction may write what nobody has changed since it began', () => {
  const locks = (startTs: number) => [{ kind: 'put-lock', lock: lockOf(startTs) }] as const;
  expect(decide(prewrite(20), { modifies: locks(20) })).not.toThrow();
  expect(decide(prewrite(5), { modifies: locks(5) })).toThrow(
    /^txn\.decision: transaction 5 was let write bank\(1\), though another had changed it since$/,
  );
});

test('a transaction that was committed is not refused when it asks again', () => {
  const error = { kind: 'PessimisticLockNotFound', key: A, startTs: 9 } as const;
  const reply = { kind: 'prewrite', errors: [error], minCommitTs: 0, onePcCommitTs: 0 } as const;
  expect(decide(prewrite(9), { reply })).toThrow(
    /9 was committed, and then refused for bank\(1\)$/,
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
  expect(decide(body, { modifies }, lockOf(20, { key: B }))).toThrow(/before its primary key was/);
  const held = lockOf(20, { key: B, primary: B, type: 'pessimistic' });
  expect(decide(body, { modifies }, held)).toThrow(/committed without a prewrite, on bank\(2\)$/);
  const kept = { modifies: [put] };
  expect(decide(body, kept, lockOf(20, { key: B, primary: B }))).toThrow(/kept its lock on/);
});

test('a transaction is rolled back by others only once it is condemned', () => {
  const body = { kind: 'resolve-lock', startTs: 20, commitTs: 0, keys: [A] } as const;
  const modifies = [{ kind: 'delete-lock', key: A }] as const;
  expect(decide(body, { modifies }, lockOf(20))).toThrow(/though nothing had condemned it/);
});

test('a lock that was kept alive or pushed by a reader stays so', () => {
  const body = { kind: 'txn-heart-beat', primary: A, startTs: 20, adviseTtlMs: 9000 } as const;
  const beat = (ttlMs: number) =>
    ({ modifies: [{ kind: 'put-lock', lock: lockOf(20, { ttlMs }) }] }) as const;
  expect(decide(body, beat(9000), lockOf(20))).not.toThrow();
  expect(decide(body, beat(2000), lockOf(20))).toThrow(/20 lost a part of its lock on bank\(1\)$/);
});

test('a transaction that is judged by a missing lock is barred from that key', () => {
  const body = { kind: 'check-secondary-locks', keys: [B], startTs: 20, currentTs: 50 } as const;
  const reply = { kind: 'check-secondary-locks', status: { kind: 'rolled-back' } } as const;
  expect(decide(body, { reply })).toThrow(/20 was rolled back, and may yet lock bank\(2\)$/);
});

test('a client hears of its commit what its locks say', () => {
  const reply = { kind: 'prewrite', errors: [], minCommitTs: 30, onePcCommitTs: 0 } as const;
  const twoPhase = lockOf(20);
  expect(decide(prewrite(20), { reply }, { ...twoPhase, secondaries: [] })).not.toThrow();
  expect(decide(prewrite(20), { reply }, twoPhase)).toThrow(
    /need not commit bank\(1\), against its/,
  );
});

test('a transaction that goes on has its first lock kept alive, until that is gone', () => {
  let ageMs = 0;
  const judge = rules(() => ageMs);
  const beat = { kind: 'txn-heart-beat', primary: A, startTs: 20, adviseTtlMs: 9000 } as const;
  const at = (ms: number, body: Decision['body']) => () => {
    ageMs = ms;
    decide(body, {}, lockOf(20), judge)();
  };
  const write = (ttlMs: number) => ({ ...prewrite(20), forUpdateTs: 20, ttlMs });
  expect(at(14_000, write(20_000))).not.toThrow();
  expect(at(10_000, beat)).not.toThrow();
  expect(at(24_000, write(40_000))).not.toThrow();
  expect(at(30_000, write(40_000))).toThrow(/20 went on without having .* alive for 20.0 s$/);
  const error = { kind: 'TxnNotFound', primary: A, startTs: 20 } as const;
  decide(beat, { reply: { kind: 'txn-heart-beat', ttlMs: 0, error } }, undefined, judge)();
  expect(at(90_000, write(100_000))).not.toThrow();
});

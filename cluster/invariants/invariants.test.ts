import { expect, test } from 'vitest';
import { PutWrite } from '../mvcc/engine.ts';
import { type Lock, WRITE_PUT } from '../mvcc/records.ts';
import { keySpace, makeKey } from '../shared/key.ts';
import { Invariants } from './invariants.ts';

const REGION = {
  id: 1,
  startKey: '',
  endKey: 'z',
  peers: [],
  epoch: { version: 1, confVer: 1 },
};
const SPACE = keySpace({ tableId: 1, indexId: 0, name: 'bank', keyKinds: [], valueKinds: [] });
const KEY = makeKey(SPACE, []);

/** A region is read at timestamp 20; then its leader applies a record of timestamp 10. */
function writeBelowRead(overlappedRollback: boolean): void {
  const invariants = new Invariants(() => 0, String);
  invariants.scanned({ region: REGION, applied: 0 }, '', 'z', 20);
  const write = { type: WRITE_PUT, startTs: 9, commitTs: 10, overlappedRollback } as const;
  const record = { ...write, protectedRollback: false };
  const modifies = [new PutWrite(KEY, record, [])] as const;
  invariants.applied(REGION, 1, 1, 0, { kind: 'write', epoch: REGION.epoch, modifies }, true);
}

test('a change below the timestamp of a read that missed it is noticed', () => {
  expect(() => writeBelowRead(false)).toThrow(
    /^a read missed that transaction 9 changed bank\(\), committed at .* that of the read$/,
  );
});

test('a rollback that is noted on a record changes no row', () => {
  expect(() => writeBelowRead(true)).not.toThrow();
});

test('a replica has what its leader had when it called a time settled', () => {
  const invariants = new Invariants(() => 0, String);
  invariants.resolved({ region: REGION, applied: 7 }, 20);
  expect(() => invariants.trusts({ region: REGION, applied: 7 }, 20)).not.toThrow();
  expect(() => invariants.trusts({ region: REGION, applied: 6 }, 20)).toThrow(
    /^a replica of region 1 serves reads of the past before it has what its leader had by then$/,
  );
  expect(() => invariants.trusts({ region: REGION, applied: 7 }, 21)).toThrow(/^a replica/);
});

test('no time is settled while an older transaction has a lock', () => {
  const invariants = new Invariants(() => 0, String);
  const lock: Lock = {
    key: KEY,
    type: 'put' as const,
    primary: KEY,
    startTs: 9,
    ttlMs: 3000,
    forUpdateTs: 0,
    minCommitTs: 0,
    txnSize: 1,
    value: [],
    secondaries: undefined,
    rollbackTs: undefined,
  };
  const modifies = [{ kind: 'put-lock', lock }] as const;
  invariants.applied(REGION, 1, 1, 0, { kind: 'write', epoch: REGION.epoch, modifies }, true);
  expect(() => invariants.resolved({ region: REGION, applied: 1 }, 9)).not.toThrow();
  expect(() => invariants.resolved({ region: REGION, applied: 1 }, 10)).toThrow(
    /^region 1 was called settled while transaction 9 may commit bank\(\)$/,
  );
});

test('a leader that lets a replica read will not commit below that', () => {
  const invariants = new Invariants(() => 0, String);
  expect(() => invariants.letRead(REGION, 20, 20)).not.toThrow();
  expect(() => invariants.letRead(REGION, 20, 19)).toThrow(/^a replica of region 1 was let read/);
});

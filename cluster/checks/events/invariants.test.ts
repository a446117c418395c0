import { expect, test } from 'vitest';
import { PutWrite } from '../../mvcc/engine.ts';
import { type Lock, WRITE_PUT } from '../../mvcc/records.ts';
import { keySpace, makeKey } from '../../shared/key.ts';
import type { Decision, ServedRead } from '../../tikv/index.ts';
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
const LOCK: Lock = {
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

/** A region is read at timestamp 20; then its leader applies a record of timestamp 10. */
function writeBelowRead(overlappedRollback: boolean): void {
  const invariants = new Invariants(() => 0, String);
  invariants.scanned({ region: REGION, applied: 0 }, '', 'z', 20);
  const write = { type: WRITE_PUT, startTs: 9, commitTs: 10, overlappedRollback } as const;
  const record = { ...write, protectedRollback: false };
  const modifies = [new PutWrite(KEY, record, [])] as const;
  invariants.applied(REGION, 1, 1, 0, { kind: 'write', epoch: REGION.epoch, modifies }, true);
}

test('a commit below the timestamp of a read that missed it is detected', () => {
  expect(() => writeBelowRead(false)).toThrow(
    /^a read at ts 20 missed the write of transaction T2 to bank\(\), which has commit_ts 10$/,
  );
});

test('an overlapped rollback on a record changes no row', () => {
  expect(() => writeBelowRead(true)).not.toThrow();
});

test('a replica advances safe_ts only after applying what its leader had applied for it', () => {
  const invariants = new Invariants(() => 0, String);
  invariants.pd.newestTs = 20;
  invariants.resolved({ region: REGION, applied: 7 }, 20);
  expect(() => invariants.safeTsAdvanced({ region: REGION, applied: 7 }, 20)).not.toThrow();
  expect(() => invariants.safeTsAdvanced({ region: REGION, applied: 6 }, 20)).toThrow(
    / advanced the safe_ts of region 1 to 20, but it had applied only entry 6,/,
  );
  expect(() => invariants.safeTsAdvanced({ region: REGION, applied: 7 }, 21)).toThrow(/safe_ts/);
});

test('resolved_ts does not pass PD or the lock of an older transaction', () => {
  const invariants = new Invariants(() => 0, String);
  invariants.pd.newestTs = 20;
  expect(() => invariants.resolved({ region: REGION, applied: 0 }, 21)).toThrow('not issued');
  const modifies = [{ kind: 'put-lock', lock: LOCK }] as const;
  invariants.applied(REGION, 1, 1, 0, { kind: 'write', epoch: REGION.epoch, modifies }, true);
  expect(() => invariants.resolved({ region: REGION, applied: 1 }, 9)).not.toThrow();
  expect(() => invariants.resolved({ region: REGION, applied: 1 }, 10)).toThrow(
    /^region 1 advanced its resolved_ts to 10 past the lock of transaction T1 on bank\(\)$/,
  );
});

test('a follower read must not be above the max_ts of the leader', () => {
  const invariants = new Invariants(() => 0, String);
  const request = { kind: 'read-index', readTs: 20, bypass: [], keys: [], ranges: [] } as const;
  const served = { request, reply: { kind: 'read-index', index: 1 }, region: REGION };
  const grantAt = (maxTs: number) => (): void =>
    invariants.responses.read({ ...served, maxTs } as unknown as ServedRead);
  expect(grantAt(20)).not.toThrow();
  expect(grantAt(19)).toThrow(
    /granted a follower read of region 1 at ts 20 without advancing its max_ts;/,
  );
});

test('a new region inherits the reads before its split, however late a peer applies it', () => {
  const invariants = new Invariants(() => 0, String);
  const epoch = { version: 2, confVer: 1 };
  const child = { ...REGION, id: 2, endKey: 'x', epoch };
  const parent = { ...REGION, startKey: 'x', epoch };
  invariants.scanned({ region: REGION, applied: 0 }, '', 'z', 20);
  invariants.split(REGION, [child, parent], true);
  invariants.scanned({ region: parent, applied: 1 }, 'x', 'z', 40);
  invariants.split(REGION, [child, parent], false);
  const commitAt = (minCommitTs: number) => (): void => {
    const executed = { reply: {}, modifies: [], memoryLocks: [{ ...LOCK, minCommitTs }] };
    invariants.decided(child, { body: {}, executed, maxTs: 19 } as unknown as Decision);
  };
  expect(commitAt(20)).toThrow('not above an earlier read');
  expect(commitAt(30)).not.toThrow();
});

test('GC requires a lock scan of all its keys, whichever regions they were in', () => {
  const invariants = new Invariants(() => 0, String);
  const collect = (index: number, endKey: string) => (): void => {
    const gc = { kind: 'gc', epoch: REGION.epoch, safePoint: 20 } as const;
    invariants.applied({ ...REGION, endKey }, index, 1, 0, gc, true);
  };
  invariants.locksScanned({ ...REGION, endKey: 'm' }, 20, []);
  invariants.locksScanned({ ...REGION, startKey: 'm', endKey: 'x' }, 30, []);
  invariants.locksScanned({ ...REGION, startKey: 'c', endKey: '' }, 10, []);
  expect(collect(1, 'x')).not.toThrow();
  expect(collect(2, 'y')).toThrow(/its locks had been scanned only up to ts 10$/);
});

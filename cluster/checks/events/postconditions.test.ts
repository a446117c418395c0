import { describe, expect, test } from 'vitest';
import { MemoryEngine } from '../../../testing/tikv/memory-engine.ts';
import { throwingAssertions } from '../../../testing/txn/assertions.ts';
import { keyOf } from '../../../testing/txn/kv-cluster.ts';
import type { Modify } from '../../mvcc/engine.ts';
import type { PrewriteRequest } from '../../mvcc/request.ts';
import { NO_BUGS } from '../../shared/bugs.ts';
import { composeTs } from '../../shared/timestamp.ts';
import { type Executed, execute } from '../../tikv/commands.ts';
import { ConcurrencyManager } from '../../tikv/locks/concurrency-manager.ts';
import type { RegionInfo, WriteRequestBody } from '../../tikv/request.ts';
import { Invariants } from './invariants.ts';
import { checkPostconditions } from './postconditions.ts';

const A = keyOf('a');
const EPOCH = { version: 1, confVer: 1 };
const REGION: RegionInfo = { id: 1, startKey: '', endKey: '', epoch: EPOCH, peers: [] };

const assertions = throwingAssertions();

function prewrite(more: Partial<PrewriteRequest> = {}): PrewriteRequest {
  const mutations = [{ op: 'put', key: A, value: [1], pessimisticLock: false }] as const;
  const times = { startTs: 10, forUpdateTs: 0, minCommitTs: 11, ttlMs: 3000 };
  return { kind: 'prewrite', mutations, primary: A, txnSize: 1, isRetry: false, ...times, ...more };
}

const COMMIT = { kind: 'commit', keys: [A], startTs: 10, commitTs: 20 } as const;
const STATUS = {
  kind: 'check-txn-status',
  primary: A,
  lockTs: 10,
  callerStartTs: 30,
  currentTs: composeTs(4000, 0),
  rollbackIfNotExist: true,
  forceSyncCommit: false,
  resolvingPessimisticLock: false,
} as const;

/** Executes the requests; the result of the last is changed before it is checked. */
function play(requests: readonly WriteRequestBody[], change = (executed: Executed) => executed) {
  const reader = new MemoryEngine();
  const concurrency = new ConcurrencyManager(NO_BUGS);
  for (const [at, body] of requests.entries()) {
    const result = execute(reader, concurrency, body, NO_BUGS);
    const executed = at === requests.length - 1 ? change(result) : result;
    checkPostconditions({ body, executed, reader, maxTs: 0 }, assertions);
    reader.apply(executed.modifies);
  }
}

function without(kind: Modify['kind']) {
  return (executed: Executed): Executed => {
    return { ...executed, modifies: executed.modifies.filter((modify) => modify.kind !== kind) };
  };
}

function becomes(changed: Partial<Executed>) {
  return (executed: Executed): Executed => ({ ...executed, ...changed });
}

describe('the response to a command must describe the state that it leaves', () => {
  test.each<[says: string, WriteRequestBody[], (executed: Executed) => Executed]>([
    ['succeeded, but left no lock', [prewrite()], without('put-lock')],
    ['wrote no record', [prewrite(), COMMIT], without('put-write')],
    ['reported a rollback that a late prewrite can undo', [STATUS], without('put-write')],
    [
      'wrote no protected rollback',
      [prewrite(), COMMIT, prewrite({ startTs: 20 }), { ...STATUS, lockTs: 20 }],
      without('put-write'),
    ],
    ['reported a rollback, and left a lock', [prewrite(), STATUS], without('delete-lock')],
    [
      'succeeded without a lock or a commit record',
      [COMMIT],
      becomes({ reply: { kind: 'commit', errors: [] } }),
    ],
    [
      'for which its lock and records give no reason',
      [prewrite(), COMMIT, COMMIT],
      becomes({
        reply: { kind: 'commit', errors: [{ kind: 'TxnLockNotFound', key: A, startTs: 10 }] },
      }),
    ],
    [
      'removed the lock of transaction 10',
      [prewrite(), { kind: 'batch-rollback', keys: [A], startTs: 12 }],
      becomes({ modifies: [{ kind: 'delete-lock', key: A }] }),
    ],
    [
      'destroyed the commit record of transaction 10',
      [prewrite(), COMMIT, { kind: 'batch-rollback', keys: [A], startTs: 30 }],
      becomes({ modifies: [{ kind: 'delete-write', key: A, commitTs: 20 }] }),
    ],
  ])('%s', (says, requests, change) => {
    expect(() => play(requests)).not.toThrow();
    expect(() => play(requests, change)).toThrow(says);
  });
});

test('the max_ts of a deposed leader is not compared with the election of its successor', () => {
  const decideOn = (store: number) => () => {
    const invariants = new Invariants(
      () => 0,
      String,
      () => store,
    );
    invariants.elected(REGION, 6, 4);
    invariants.pd.newestTs = 15;
    invariants.elected(REGION, 7, 5);
    const [reader, body] = [new MemoryEngine(), prewrite({ secondaries: [] })];
    const executed = execute(reader, new ConcurrencyManager(NO_BUGS), body, NO_BUGS);
    invariants.decided(REGION, { body, executed, reader, maxTs: 12 });
  };
  expect(decideOn(4)).not.toThrow();
  expect(decideOn(5)).toThrow('had not yet synced its max_ts');
});

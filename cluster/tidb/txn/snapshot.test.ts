import { expect, test } from 'vitest';
import { KvCluster, keyOf } from '../../../testing/txn/kv-cluster.ts';
import { KvTap } from '../../../testing/txn/kv-tap.ts';
import { MAX_TS } from '../../shared/timestamp.ts';
import type { Wait } from '../../sim/index.ts';
import type { CommitProtocols } from '../transaction.ts';
import { TWO_PHASE } from './prewriter.ts';

const SECOND = 1_000_000;
const ASYNC: CommitProtocols = { asyncCommit: true, onePc: false };

function* write(cluster: KvCluster, value: number, protocols: CommitProtocols): Wait<void> {
  const txn = yield* cluster.storage.begin(false);
  for (const name of ['a', 'b']) txn.buffer.put(keyOf(name), [value], false);
  yield* txn.commit(protocols);
}

function* readLatest(cluster: KvCluster, name: string): Wait<unknown> {
  return (yield* cluster.storage.snapshot(MAX_TS).batchGet([keyOf(name)], MAX_TS))[0]?.[0];
}

/** Both keys are locked, and their commit requests are delayed by a second. */
function locked(protocols: CommitProtocols): { cluster: KvCluster; tap: KvTap } {
  const cluster = new KvCluster('1', undefined, false, true);
  cluster.pass(SECOND);
  const tap = new KvTap(cluster);
  tap.rule = ({ kind }) => (kind === 'commit' ? { kind: 'hold', us: SECOND } : undefined);
  cluster.start(write(cluster, 1, protocols));
  cluster.pass(SECOND / 10);
  return { cluster, tap };
}

test.each(['a', 'b'])('a read of the latest %s bypasses an undecided two-phase commit', (name) => {
  const { cluster } = locked(TWO_PHASE);
  expect(cluster.run(readLatest(cluster, name), SECOND / 10)).toBeUndefined();
});

test.each(['a', 'b'])('a read of the latest %s waits for an async commit', (name) => {
  const { cluster } = locked(ASYNC);
  expect(cluster.run(readLatest(cluster, name))).toBe(1);
});

test('a read of the latest version waits only for the first lock that it hits', () => {
  const { cluster, tap } = locked(ASYNC);
  tap.rule = ({ kind }) => {
    if (kind === 'commit') return { kind: 'hold', us: 10 * SECOND };
    return kind === 'check-txn-status' ? { kind: 'hold', us: 2 * SECOND } : undefined;
  };
  const read = cluster.start(readLatest(cluster, 'a'));
  cluster.pass(SECOND);
  cluster.run(write(cluster, 2, ASYNC));
  cluster.pass(1.5 * SECOND);
  expect(read).toEqual({ done: true, value: 1 });
});

test('a read of the latest version waits for a one-phase commit that is being written', () => {
  const { cluster, tap } = locked(ASYNC);
  cluster.pass(2 * SECOND);
  cluster.start(write(cluster, 2, { asyncCommit: false, onePc: true }));
  while (tap.of('prewrite').length < 2) cluster.pass(10);
  expect(cluster.run(readLatest(cluster, 'a'))).toBe(2);
});

import { expect, test } from 'vitest';
import { KvCluster, keyOf, SPACE } from '../../../testing/txn/kv-cluster.ts';
import { KvTap } from '../../../testing/txn/kv-tap.ts';
import { type Bugs, NO_BUGS } from '../../shared/bugs.ts';
import { prefixEnd } from '../../shared/key.ts';
import type { Wait } from '../../sim/index.ts';
import type { ReplicaRead, Transaction } from '../transaction.ts';

const SECOND = 1_000_000;

/** Two stores that replicate everything; the first leads `a`, the second `z`. */
function replicated(bugs: Bugs = NO_BUGS): { cluster: KvCluster; tap: KvTap } {
  const cluster = new KvCluster('1', bugs, true);
  cluster.pass(20 * SECOND);
  return { cluster, tap: new KvTap(cluster) };
}

function* write(cluster: KvCluster, value: number, ...names: string[]): Wait<void> {
  const txn = yield* cluster.storage.begin(false);
  for (const name of names) txn.buffer.put(keyOf(name), [value], false);
  yield* txn.commit({ asyncCommit: true, onePc: false });
}

function snapshot(cluster: KvCluster, replicaRead: ReplicaRead, at?: number): Transaction {
  const readTs = at ?? cluster.run(cluster.storage.currentTs());
  return cluster.storage.snapshot(readTs, replicaRead);
}

function* rows(txn: Transaction): Wait<unknown[]> {
  const scan = txn.scan({
    ranges: [{ space: SPACE, start: SPACE.prefix, end: prefixEnd(SPACE.prefix) }],
    readTs: txn.startTs,
    columns: [0, 1],
    keepOrder: true,
    descending: false,
    limit: undefined,
  });
  const found: unknown[] = [];
  for (let chunk = yield* scan.next(); chunk !== undefined; chunk = yield* scan.next()) {
    for (let i = 0; i < chunk.length; i++) found.push(chunk.columns.map((each) => each.get(i)));
  }
  return found;
}

/** Which stores got a kind of request. */
function receivers(tap: KvTap, kind: string): number[] {
  return tap.received.filter(({ body }) => body.kind === kind).map(({ store }) => store);
}

test('a follower read sees all earlier commits, for every kind of read', () => {
  const { cluster, tap } = replicated();
  cluster.run(write(cluster, 1, 'a', 'b', 'z'));
  cluster.pass(SECOND);
  const txn = snapshot(cluster, 'follower');
  const leader = cluster.storeOf('a');
  const other = cluster.storeOf('z');
  expect(leader).not.toBe(other);
  expect(cluster.run(txn.get(keyOf('a'), txn.startTs))).toEqual([1]);
  expect([receivers(tap, 'get'), receivers(tap, 'read-index')]).toEqual([[other], [leader]]);
  const both = ['a', 'z'].map(keyOf);
  expect(cluster.run(txn.batchGet(both, txn.startTs))).toEqual([[1], [1]]);
  expect(receivers(tap, 'batch-get').sort()).toEqual([leader, other].sort());
  expect(cluster.run(rows(txn))).toEqual([
    ['a', 1],
    ['b', 1],
    ['z', 1],
  ]);
});

test('a follower read just after a commit does not wait for the next heartbeat', () => {
  const { cluster } = replicated();
  cluster.run(write(cluster, 1, 'a'));
  const txn = snapshot(cluster, 'follower');
  const read = cluster.start(txn.get(keyOf('a'), txn.startTs));
  cluster.pass(20_000);
  expect(read).toEqual({ done: true, value: [1] });
});

test('leader and follower take turns', () => {
  const { cluster, tap } = replicated();
  cluster.run(write(cluster, 1, 'a'));
  cluster.pass(SECOND);
  const txn = snapshot(cluster, 'leader-and-follower');
  for (let i = 0; i < 4; i++) cluster.run(txn.get(keyOf('a'), txn.startTs));
  const [one, two] = [cluster.storeOf('a'), cluster.storeOf('z')];
  expect(receivers(tap, 'get').filter((store) => store === one)).toHaveLength(2);
  expect(receivers(tap, 'get').filter((store) => store === two)).toHaveLength(2);
});

test('current reads go to the leader', () => {
  const { cluster, tap } = replicated();
  const txn = snapshot(cluster, 'follower');
  cluster.run(txn.get(keyOf('a'), cluster.run(cluster.storage.currentTs())));
  expect(receivers(tap, 'get')).toEqual([cluster.storeOf('a')]);
});

test('the leader serves the read if no follower responds', () => {
  const { cluster, tap } = replicated();
  cluster.run(write(cluster, 1, 'a'));
  cluster.pass(SECOND);
  tap.rule = (body, store) =>
    body.kind === 'get' && store !== cluster.storeOf('a') ? { kind: 'break' } : undefined;
  const txn = snapshot(cluster, 'follower');
  expect(cluster.run(txn.get(keyOf('a'), txn.startTs))).toEqual([1]);
});

/** Reads a snapshot from a follower while an async commit is calculating its timestamp. */
function snapshotUnderCommit(bugs: Bugs): unknown[] {
  const { cluster, tap } = replicated(bugs);
  const writer = cluster.run(cluster.storage.begin(false));
  writer.buffer.put(keyOf('a'), [1], false);
  tap.rule = ({ kind }) => (kind === 'prewrite' ? { kind: 'hold', us: 50_000 } : undefined);
  const committing = cluster.start(writer.commit({ asyncCommit: true, onePc: false }));
  cluster.pass(10_000);
  const txn = snapshot(cluster, 'follower');
  const before = cluster.run(txn.get(keyOf('a'), txn.startTs));
  cluster.pass(SECOND);
  expect(committing).toEqual({ done: true, value: undefined });
  return [before, cluster.run(txn.get(keyOf('a'), txn.startTs))];
}

test('a commit timestamp is calculated above the timestamps of reads from a follower', () => {
  expect(snapshotUnderCommit(NO_BUGS)).toEqual([undefined, undefined]);
});

test('read.followerTellsNobody lets a later commit land below a follower read', () => {
  const bugs: Bugs = new Set(['read.followerTellsNobody']);
  expect(() => snapshotUnderCommit(bugs)).toThrow(
    / without advancing its max_ts; a later commit could land below that read$/,
  );
});

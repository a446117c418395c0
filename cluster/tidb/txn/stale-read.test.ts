import { expect, test } from 'vitest';
import { KvCluster, keyOf } from '../../../testing/txn/kv-cluster.ts';
import { KvTap } from '../../../testing/txn/kv-tap.ts';
import { type Bugs, NO_BUGS } from '../../shared/bugs.ts';
import type { Stored } from '../../shared/key.ts';
import type { Wait } from '../../sim/index.ts';

const SECOND = 1_000_000;

/** Two stores that replicate everything; the first leads `a`, the second `z`. */
function replicated(bugs: Bugs = NO_BUGS): { cluster: KvCluster; tap: KvTap } {
  const cluster = new KvCluster('1', bugs, true);
  cluster.pass(20 * SECOND);
  return { cluster, tap: new KvTap(cluster) };
}

function* write(cluster: KvCluster, value: number): Wait<void> {
  const txn = yield* cluster.storage.begin(false);
  txn.buffer.put(keyOf('a'), [value], false);
  yield* txn.commit({ asyncCommit: true, onePc: false });
}

/** A stale read of `a` from the next replica in turn. */
function read(cluster: KvCluster, readTs: number): Wait<readonly Stored[] | undefined> {
  return cluster.storage.snapshot(readTs, 'stale').get(keyOf('a'), readTs);
}

/** The stores that received a get since the last call, in order. */
function receivers(tap: KvTap): number[] {
  const stores = tap.received.filter(({ body }) => body.kind === 'get').map(({ store }) => store);
  tap.received.length = 0;
  return stores;
}

test('a replica serves a stale read once the leader has sent it a resolved timestamp', () => {
  const { cluster, tap } = replicated();
  const [leader, other] = [cluster.storeOf('a'), cluster.storeOf('z')];
  cluster.run(write(cluster, 1));
  cluster.pass(SECOND);
  const readTs = cluster.run(cluster.storage.currentTs());
  const results = [1, 2, 3, 4].map(() => {
    const result = cluster.run(read(cluster, readTs));
    cluster.pass(SECOND);
    return [result, receivers(tap)];
  });
  // The replica that was not ready gets resolved timestamps from then on; the two alternate.
  const byOther = results.findIndex(([, stores]) => (stores as number[]).length === 2);
  expect(results[byOther]).toEqual([[1], [other, leader]]);
  expect(results[byOther + 1]).toEqual([[1], [leader]]);
  expect(results[byOther + 2]).toEqual([[1], [other]]);
  expect(tap.of('read-index')).toEqual([]);
});

test("a stale read above the replica's resolved timestamp goes to the leader", () => {
  const { cluster, tap } = replicated();
  const [leader, other] = [cluster.storeOf('a'), cluster.storeOf('z')];
  for (let i = 0; i < 2; i++) cluster.run(read(cluster, 1));
  cluster.pass(SECOND);
  cluster.run(write(cluster, 1));
  cluster.pass(SECOND);
  const readTs = cluster.run(cluster.storage.currentTs());
  receivers(tap);
  for (let i = 0; i < 2; i++) expect(cluster.run(read(cluster, readTs))).toEqual([1]);
  expect(receivers(tap).sort()).toEqual([leader, leader, other].sort());
  cluster.pass(20 * SECOND);
  for (let i = 0; i < 2; i++) expect(cluster.run(read(cluster, readTs))).toEqual([1]);
  expect(receivers(tap).sort()).toEqual([leader, other].sort());
});

/**
 * Whether a stale read's result changed between an async commit being in flight and being applied.
 */
function changes(bugs: Bugs, delayUs: number): boolean {
  const { cluster } = replicated(bugs);
  cluster.start(write(cluster, 1));
  cluster.pass(delayUs);
  const readTs = cluster.run(cluster.storage.currentTs());
  // One of these two reads wakes the leader, and the replica serves one of the next two.
  for (let i = 0; i < 2; i++) cluster.start(read(cluster, 1));
  cluster.pass(600);
  const early = [1, 2].map(() => cluster.start(read(cluster, readTs)));
  cluster.pass(SECOND);
  const late = [1, 2].map(() => cluster.run(read(cluster, readTs)));
  return (
    JSON.stringify(early.map((each) => (each as { value: unknown }).value)) !== JSON.stringify(late)
  );
}

const DELAYS = Array.from({ length: 30 }, (_, i) => i * 50);

test('a stale snapshot does not change while commits are in flight', () => {
  expect(DELAYS.filter((delay) => changes(NO_BUGS, delay))).toEqual([]);
});

test('read.resolvedTsIgnoresLocks lets a stale snapshot change', () => {
  const bugs: Bugs = new Set(['read.resolvedTsIgnoresLocks']);
  expect(() => DELAYS.map((delay) => changes(bugs, delay))).toThrow(
    /^a read at ts \d+ missed the write of transaction T\d+ to t\(a\)/,
  );
});

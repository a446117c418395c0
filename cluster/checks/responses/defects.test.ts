import { expect, test } from 'vitest';
import { SECOND_US } from '../../../base/time-units.ts';
import { KvCluster, keyOf, PD, SPACE } from '../../../testing/txn/kv-cluster.ts';
import { type BugName, bugsNamed } from '../../shared/bugs.ts';
import { prefixEnd } from '../../shared/key.ts';
import type { Wait } from '../../sim/index.ts';
import type { Transaction } from '../../tidb/transaction.ts';
import { InvariantError } from '../assertions.ts';

function* write(cluster: KvCluster, ...names: string[]): Wait<void> {
  const txn = yield* cluster.storage.begin(false);
  for (const name of names) txn.buffer.put(keyOf(name), [1], false);
  yield* txn.commit();
}

function lock(txn: Transaction, ...names: string[]): Wait<unknown> {
  const options = { waitUs: SECOND_US, retry: false };
  return txn.lockKeys(names.map(keyOf), { ...options, forUpdateTs: txn.startTs });
}

function* scanAll(cluster: KvCluster): Wait<void> {
  const txn = yield* cluster.storage.begin(false);
  const ranges = [{ space: SPACE, start: SPACE.prefix, end: prefixEnd(SPACE.prefix) }];
  const order = { keepOrder: true, descending: false, limit: undefined };
  const cursor = txn.scan({ ranges, readTs: txn.startTs, columns: [0, 1], ...order });
  while ((yield* cursor.next()) !== undefined);
}

function scanAfterSplit(cluster: KvCluster): void {
  cluster.run(write(cluster, 'a', 'b', 'e', 'x'));
  cluster.split('d');
  cluster.run(scanAll(cluster));
}

function lockAfterSplit(cluster: KvCluster): void {
  cluster.run(write(cluster, 'a'));
  cluster.split('d');
  const txn = cluster.run(cluster.storage.begin(true));
  cluster.run(lock(txn, 'a', 'b'));
  cluster.run(txn.commit());
}

function waitForLock(cluster: KvCluster): void {
  const holder = cluster.run(cluster.storage.begin(true));
  cluster.run(lock(holder, 'a'));
  cluster.start(lock(cluster.run(cluster.storage.begin(true)), 'a'));
  cluster.pass(10_000);
  holder.rollback();
  cluster.pass(2 * SECOND_US);
}

function overlapTimestamps(cluster: KvCluster): void {
  for (let i = 0; i < 20; i++) {
    cluster.start(cluster.storage.currentTs());
    cluster.pass(30);
  }
}

function overlapIds(cluster: KvCluster): void {
  cluster.start(cluster.storage.allocateIds(5));
  cluster.run(cluster.storage.allocateIds(5));
  cluster.pass(SECOND_US);
}

function readAfterLeaseExpired(cluster: KvCluster): void {
  cluster.world.pause(PD);
  cluster.start(cluster.client.pd.routesFrom('', 1));
  cluster.pass(4 * SECOND_US);
  cluster.world.resume(PD);
  cluster.pass(SECOND_US);
}

function mergeAcrossStores(cluster: KvCluster): void {
  const [region = 0, target = 0] = cluster.regions.all().map((route) => route.region.id);
  cluster.pass(5 * SECOND_US);
  expect(cluster.pd.placement?.addOperator({ kind: 'merge-region', region, target })).toBe(
    undefined,
  );
  cluster.pass(10 * SECOND_US);
}

/** The rule that the scenario violates, and its message; empty if it violates none. */
function violationOf(scenario: (cluster: KvCluster) => void, bugs: readonly BugName[]): string {
  try {
    const cluster = new KvCluster('1', bugsNamed(bugs), false, true);
    scenario(cluster);
    cluster.observer.throwIfViolated();
    return '';
  } catch (error) {
    if (!(error instanceof InvariantError)) throw error;
    return `${error.violation.rule}: ${error.message}`;
  }
}

test.each<[BugName, says: RegExp, (cluster: KvCluster) => void]>([
  [
    'read.epochIgnored',
    /^region.serving: .* executed a cop request .* names version/,
    scanAfterSplit,
  ],
  ['read.scanDropsRow', /^txn.response.read: .* found 1 rows \(expected: 2 rows/, scanAfterSplit],
  ['read.retrySkipsRegions', /^txn.client.reads: .* read other ranges/, scanAfterSplit],
  ['txn.maxTsIgnoresReads', /^txn.max-ts.read: .* answered a cop request/, scanAfterSplit],
  ['txn.ackBeforeApply', /^txn.response.write: .* before t\(a\) was written/, scanAfterSplit],
  ['txn.waitersNotWoken', /^txn.response.lock-wait: .* had been released/, waitForLock],
  ['txn.lockNotRetried', /^txn.client.locks: .* as if it had locked t\(a\)/, lockAfterSplit],
  ['txn.lockOnlyKeysNotSent', /^txn.client.mutations: .* the lock on t\(b\)/, lockAfterSplit],
  ['tso.lateCallerJoinsBatch', /^tso.fresh: the PD client of /, overlapTimestamps],
  ['pd.followerRoutes', /^pd.serving: .* without holding the leader lease/, readAfterLeaseExpired],
  ['pd.scanOmitsRegion', /^pd.routes: .* but knows the regions/, scanAfterSplit],
  ['pd.idsReadBeforeSave', /^pd.ids: .* had already been allocated/, overlapIds],
  ['pd.renewalNotRecorded', /^pd.etcd: .* whose lease had not expired/, (c) => c.pass(9e6)],
  ['pd.mergeWithoutMove', /^pd.steps: .* which is on other stores/, mergeAcrossStores],
])('%s is found at its response, and the same steps pass without it', (bug, says, scenario) => {
  expect(violationOf(scenario, [bug])).toMatch(says);
  expect(violationOf(scenario, [])).toBe('');
});

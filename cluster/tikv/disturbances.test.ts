import { expect, test } from 'vitest';
import { SECOND_US } from '../../base/time-units.ts';
import { KvCluster, keyOf } from '../../testing/txn/kv-cluster.ts';
import { ConnectionLost } from '../shared/errors.ts';
import type { FaultPointName } from '../shared/fault-points.ts';
import { MAX_TS } from '../shared/timestamp.ts';
import type { Wait } from '../sim/index.ts';
import { IGNORE_OUTCOME } from './proposer.ts';

const HOUR_US = 3600 * SECOND_US;
const ONE_PHASE = { asyncCommit: false, onePc: true };

function turnOn({ world }: KvCluster, point: FaultPointName, percent: number, delayUs = 0): void {
  world.points.impose(point, { point, percent, delayUs });
}

function* writeInOnePhase({ storage }: KvCluster, name: string): Wait<void> {
  const txn = yield* storage.begin(false);
  txn.buffer.put(keyOf(name), [1], false);
  yield* txn.commit(ONE_PHASE);
}

function read(cluster: KvCluster, name: string): unknown {
  return cluster.run(cluster.storage.snapshot(MAX_TS).get(keyOf(name), MAX_TS));
}

test.each([
  ['txn.prewrite.lose-response', [1]],
  ['tikv.stale-command', [1]],
  ['txn.prewrite.late', undefined],
] as const)('%s without a retry leaves a commit undetermined, with the row %j', (point, row) => {
  const cluster = new KvCluster();
  turnOn(cluster, point, 100, HOUR_US);
  turnOn(cluster, 'txn.no-retry', 100);
  expect(() => cluster.run(writeInOnePhase(cluster, 'a'))).toThrow(ConnectionLost);
  expect(read(cluster, 'a')).toEqual(row);
  cluster.world.points.lift(point);
  cluster.pass(SECOND_US);
  expect(read(cluster, 'a')).toEqual([1]);
});

test('a prewrite that arrives after its retry has committed does not lock the key again', () => {
  const cluster = new KvCluster();
  turnOn(cluster, 'txn.prewrite.late', 50, HOUR_US);
  const unlocked = ['u', 'v', 'w', 'x', 'y', 'z'];
  for (const name of unlocked) {
    const txn = cluster.run(cluster.storage.begin(true));
    const forUpdateTs = cluster.run(txn.fetchForUpdateTs());
    const options = { forUpdateTs, waitUs: SECOND_US, retry: false };
    cluster.run(txn.lockKeys([keyOf('a')], options));
    txn.buffer.put(keyOf(name), [1], false);
    cluster.run(txn.commit());
  }
  cluster.pass(SECOND_US);
  cluster.world.points.lift('txn.prewrite.late');
  cluster.pass(SECOND_US);
  expect(cluster.world.points.counts.get('txn.prewrite.late')).toBeGreaterThan(3);
  expect(unlocked.filter((name) => cluster.lock(name) !== undefined)).toEqual([]);
});

test('a write that is pending on a destroyed peer is undetermined, not failed', () => {
  const cluster = new KvCluster();
  turnOn(cluster, 'raft.slow-apply', 100, HOUR_US);
  turnOn(cluster, 'txn.no-retry', 100);
  const write = cluster.start(writeInOnePhase(cluster, 'a'));
  cluster.pass(SECOND_US);
  const peer = cluster.leaderOf('a');
  peer.store.destroy(peer, undefined);
  cluster.pass(SECOND_US);
  expect(write.error).toBeInstanceOf(ConnectionLost);
});

test('a leader serves no lease read while a committed split waits to be applied', () => {
  const cluster = new KvCluster();
  cluster.run(writeInOnePhase(cluster, 'a'));
  const peer = cluster.leaderOf('a');
  turnOn(cluster, 'raft.slow-apply', 100, HOUR_US);
  cluster.start(writeInOnePhase(cluster, 'b'));
  cluster.pass(SECOND_US);
  expect(peer.canReadLocally()).toBe(true);
  peer.store.splitCheck.split(peer, [keyOf('c').encoded], IGNORE_OUTCOME, () => {});
  cluster.pass(SECOND_US);
  expect(peer.canReadLocally()).toBe(false);
});

test('a transaction whose existence check fails is not committed by a lock resolver', () => {
  const cluster = new KvCluster();
  cluster.run(writeInOnePhase(cluster, 'x'));
  turnOn(cluster, 'txn.skip-cleanup', 100);
  const txn = cluster.run(cluster.storage.begin(false));
  txn.buffer.put(keyOf('a'), [1], false);
  txn.buffer.put(keyOf('x'), [2], true);
  txn.buffer.delete(keyOf('x'));
  expect(() => cluster.run(txn.commit({ asyncCommit: true, onePc: false }))).toThrow('Duplicate');
  cluster.pass(5 * SECOND_US);
  expect(read(cluster, 'a')).toBeUndefined();
});

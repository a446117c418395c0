import { expect, test } from 'vitest';
import { SECOND_US } from '../../base/time-units.ts';
import { KvCluster } from '../../testing/txn/kv-cluster.ts';
import { confOf } from '../raft/index.ts';
import { draft } from '../raft/message.ts';
import { NO_BUGS } from '../shared/bugs.ts';
import type { Peer } from './peer.ts';
import { PeerStorage } from './peer-storage.ts';
import { IGNORE_OUTCOME } from './proposer.ts';
import { takeSnapshot } from './region/snapshot.ts';
import type { RegionInfo } from './request.ts';

/** Region 50 at a conf_ver, with peers on store 9. */
function region(confVer: number, ...ids: number[]): RegionInfo {
  const peers = ids.map((id) => ({ id, store: 9, role: 'voter' as const }));
  return { id: 50, startKey: 'x', endKey: 'y', epoch: { version: 1, confVer }, peers };
}

test('a new peer survives a response of PD from before it was added, but not from after', () => {
  const { store } = new KvCluster().leaderOf('a');
  const peer = store.adopt(PeerStorage.uninitialised(52, 50));
  peer.senderRegion = region(2, 51, 52);
  store.router.onVerified(peer, region(1, 51));
  expect(peer.destroyed).toBe(false);
  store.router.onVerified(peer, region(3, 51));
  expect(peer.destroyed).toBe(true);
});

test('a new peer without a snapshot is destroyed after its region has been merged away', () => {
  const cluster = new KvCluster();
  const { store, region: target } = cluster.leaderOf('a');
  const other = cluster.leaderOf('z').store;
  const voter = { id: 51, store: other.node, role: 'voter' } as const;
  const learner = { id: 52, store: store.node, role: 'learner' } as const;
  const peer = store.adopt(PeerStorage.uninitialised(52, 50));
  peer.senderRegion = { ...region(2), peers: [voter, learner] };
  const merged = { region: { ...region(3), peers: [voter] }, peer: 51, mergedInto: target };
  other.storage.tombstones.set(50, merged);
  cluster.pass(300 * SECOND_US);
  expect(peer.destroyed).toBe(true);
});

test('a snapshot is refused while one of an overlapping region is being written', () => {
  const cluster = new KvCluster();
  const { store } = cluster.leaderOf('a');
  for (const peer of [...store.peers.values()]) store.destroy(peer, undefined);
  const receive = (id: number, startKey: string): void => {
    const peers = [
      { id: id + 1, store: 9, role: 'voter' },
      { id: id + 2, store: store.node, role: 'voter' },
    ] as const;
    const sent = { ...region(1), id, startKey, peers };
    const meta = { index: 18, term: 6, conf: confOf([id + 1, id + 2]) };
    const snapshot = { meta, data: takeSnapshot(store.engine, sent), bytes: 1 };
    const message = { ...draft<never>('snapshot', id + 1, id + 2, 6), snapshot };
    const messages = [{ kind: 'raft', region: sent, message }] as const;
    store.router.onBatch({ kind: 'batch-raft', messages });
  };
  receive(50, 'a');
  receive(60, 'x');
  cluster.pass(SECOND_US / 10);
  expect([50, 60].map((id) => store.peers.get(id)?.storage.initialised)).toEqual([true, false]);
});

test('an uninitialized peer that a split replaces acknowledges nothing more', () => {
  const { store } = new KvCluster().leaderOf('a');
  const early = store.adopt(PeerStorage.uninitialised(52, 50));
  store.adopt(PeerStorage.created(52, region(1, 51, 52)));
  expect(early.destroyed).toBe(true);
});

test('a merge is rolled back if only a follower of its source sees the target change', () => {
  const cluster = new KvCluster('1', NO_BUGS, true);
  cluster.pass(60 * SECOND_US);
  const source = cluster.leaderOf('a');
  const { storage, region: target } = cluster.leaderOf('z');
  const { store, region: before } = source;
  expect(cluster.storeOf('z')).not.toBe(store.node);
  store.wakeGroup(source);
  store.destroy(store.peers.get(target.id) as Peer, undefined);
  storage.region = { ...target, epoch: { ...target.epoch, confVer: target.epoch.confVer + 1 } };
  const minIndex = source.raft.lastIndex + 1;
  source.propose({ kind: 'prepare-merge', epoch: before.epoch, target, minIndex }, IGNORE_OUTCOME);
  cluster.pass(5 * SECOND_US);
  expect(source.storage.merging).toBeUndefined();
  expect(source.region.epoch.version).toBe(before.epoch.version + 2);
});

test('the new region of a split drops its in-memory locks if another peer is elected', () => {
  const cluster = new KvCluster();
  cluster.lockInMemory('a');
  const parent = cluster.leaderOf('a');
  const part = parent.store.adopt(PeerStorage.created(52, { ...region(1, 51, 52), startKey: '' }));
  parent.locks.handOver(part.region, part.locks);
  expect(part.locks.size).toBe(1);
  part.step(draft('heartbeat', 51, 52, 6));
  part.noteRole();
  expect(part.locks.size).toBe(0);
});

test('a leader transfer also waits for a lock that came after the first ones were proposed', () => {
  const cluster = new KvCluster();
  cluster.lockInMemory('a');
  const leader = cluster.leaderOf('a');
  for (const disk of cluster.disks.values()) disk.impose('stall', { kind: 'stall' });
  const remaining: number[] = [];
  leader.withLocksProposed(() => remaining.push(leader.locks.toPropose().length));
  // As the timer of an earlier transfer does.
  leader.locks.open = true;
  cluster.lockInMemory('b');
  for (const disk of cluster.disks.values()) disk.lift('stall');
  cluster.pass(SECOND_US);
  expect(remaining).toEqual([0]);
});

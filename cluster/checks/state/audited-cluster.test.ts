import { expect, test } from 'vitest';
import { newEntry } from '../../raft/entry.ts';
import type { RaftCommand } from '../../tikv/command.ts';
import { PeerStorage } from '../../tikv/peer-storage.ts';
import { currentOf, type Replica } from './audited-cluster.ts';

function replicaOf(id: number, startKey: string, endKey: string, version: number): Replica {
  const region = { id, startKey, endKey, epoch: { confVer: 1, version }, peers: [] };
  return { storage: PeerStorage.created(id, region) } as Replica;
}

/** A replica of region 1 whose next entry splits off the keys before `m`. */
function beforeSplit(newRegion: number): Replica {
  const replica = replicaOf(1, '', '', 1);
  const { log, region } = replica.storage;
  const ids = [{ region: newRegion, peers: [] }];
  const split: RaftCommand = { kind: 'batch-split', epoch: region.epoch, keys: ['m'], ids };
  log.push(newEntry(log.lastTerm, log.lastIndex + 1, split, 1));
  return replica;
}

function currentIds(...parent: [Replica, ...Replica[]]): number[] {
  return currentOf([parent, [replicaOf(2, '', 'm', 2)]]).map(([{ storage }]) => storage.region.id);
}

test('a split takes effect when one replica has applied it', () => {
  expect(currentIds(replicaOf(1, 'm', '', 2), beforeSplit(2))).toEqual([2, 1]);
});

test('if that replica is removed, the parent has all keys until another one applies it', () => {
  expect(currentIds(replicaOf(1, '', '', 1), beforeSplit(2))).toEqual([1]);
});

test('a stale replica that lacks the split does not hide a gap', () => {
  expect(currentIds(replicaOf(1, '', '', 1))).toEqual([2]);
  expect(currentIds(beforeSplit(3))).toEqual([2]);
});

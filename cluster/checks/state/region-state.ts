/** Audits of the regions' metadata, and of the locks that leaders keep in memory. */

import { say, txn } from '../../../rules/message.ts';
import type { PeerStorage } from '../../tikv/index.ts';
import type { RegionInfo } from '../../tikv/request.ts';
import { samePeers, sameRange } from '../events/region-rules.ts';
import { keyPart } from '../message-parts.ts';
import { contains, isOlder, overlaps } from '../region-predicates.ts';
import type { AuditLog } from './audit-log.ts';
import type { Regions, Replica, Replicas } from './audited-cluster.ts';

export function auditRegions(log: AuditLog, { byId, current }: Regions): void {
  auditCover(log, current);
  const newest = new Set(current);
  for (const replicas of byId.values()) {
    // The current ranges are disjoint, so any overlap involves a replica with another range.
    const hasOtherRange = ({ region }: PeerStorage): boolean =>
      !newest.has(replicas) || !sameRange(region, replicas[0].storage.region);
    auditRegion(log, replicas, hasOtherRange);
  }
}

/** @param mayOverlap selects the replicas that are compared with every other one of their store */
export function auditRegion(
  log: AuditLog,
  replicas: Replicas,
  mayOverlap: (storage: PeerStorage) => boolean,
): void {
  log.examined['state.regions']++;
  const [first] = replicas;
  for (const replica of replicas) {
    if (replica !== first) auditMetadata(log, first, replica);
    auditInMemoryLocks(log, replica);
    auditMerged(log, replica);
    if (mayOverlap(replica.storage)) auditOverlap(log, replica);
  }
}

function auditCover(log: AuditLog, current: readonly Replicas[]): void {
  log.examined['state.regions.ranges']++;
  const last = current.at(-1)?.[0].storage.region;
  if (last?.endKey === '') return;
  const where = last === undefined ? 'at the first key' : `where region ${last.id} ends`;
  log.report('state.regions.ranges', say`no store has a region that starts ${where}`, {
    expected: 'every key belongs to a region',
    observed: `no region starts ${where}`,
    ...(last && { region: last.id }),
  });
}

function auditOverlap(log: AuditLog, { disk, storage, name }: Replica): void {
  log.examined['state.regions.ranges']++;
  const { region } = storage;
  for (const other of disk.peers.values()) {
    if (other === storage || !other.initialised || !overlaps(other.region, region)) continue;
    const both = `region ${region.id} and region ${other.region.id}`;
    log.report('state.regions.ranges', say`${{ node: name }} has overlapping peers of ${both}`, {
      expected: 'each key of a store belongs to one peer',
      observed: `${both} have keys in common`,
      nodes: [name],
      region: region.id,
    });
  }
}

function auditMetadata(log: AuditLog, first: Replica, other: Replica): void {
  log.examined['state.regions.metadata']++;
  const [a, b] = [first.storage, other.storage];
  const agrees =
    a.applied === b.applied
      ? isSame(a.region, b.region) && a.merging?.commit === b.merging?.commit
      : isSame(a.region, b.region) || isBefore(b.region, a.region);
  if (agrees) return;
  const { id } = a.region;
  const range = sameRange(a.region, b.region) ? '' : ' with another key range';
  const states = say`${describe(b)} on ${{ node: other.name }}, but ${describe(a)}${range} on ${{ node: first.name }}`;
  log.report('state.regions.metadata', say`the replicas of region ${id} disagree: ${states}`, {
    expected: 'the same entries lead to the same key range, epoch, peers and merge state',
    observed: states,
    nodes: [other.name, first.name],
    region: id,
  });
}

function isBefore({ epoch }: RegionInfo, later: RegionInfo): boolean {
  return isOlder(epoch, later.epoch) && !isOlder(later.epoch, epoch);
}

function isSame(a: RegionInfo, b: RegionInfo): boolean {
  return a.epoch.confVer === b.epoch.confVer && sameRange(a, b) && samePeers(a, b);
}

function describe({ applied, region: { epoch, peers }, merging }: PeerStorage): string {
  const state = `version ${epoch.version}, conf_ver ${epoch.confVer}`;
  const members = `peers ${peers.map(({ id }) => id).join(' ')}`;
  return `(applied ${applied}, ${state}, ${members}${merging === undefined ? '' : ', merging'})`;
}

/** Only a replica of the target needs its data. Otherwise its range keeps other regions out. */
function auditMerged(log: AuditLog, { peer, store, name }: Replica): void {
  const target = peer?.mergedInto;
  if (peer === undefined || target === undefined) return;
  log.examined['state.regions.merged']++;
  if (target.peers.some((each) => each.store === store)) return;
  const { id } = peer.region;
  const merged = `it was merged into region ${target.id}, which has no replica there`;
  log.report(
    'state.regions.merged',
    say`${{ node: name }} keeps region ${id}, although ${merged}`,
    {
      expected: 'the peer is destroyed, and its data deleted',
      observed: `the peer stayed although ${merged}`,
      nodes: [name],
      region: id,
    },
  );
}

/** A lock that survives in a follower comes back when it leads again, however stale it is. */
function auditInMemoryLocks(log: AuditLog, { peer, name }: Replica): void {
  if (peer === undefined || peer.locks.size === 0) return;
  log.examined['state.regions.in-memory-locks']++;
  const { raft, region, due } = peer;
  // A peer learns of its new role at the next poll.
  if (due && !peer.isLeader) return;
  const follows = !peer.isLeader && raft.leader !== 0;
  const lock = peer.locks
    .inRange('', '')
    .find(({ key }) => follows || !contains(region, key.encoded));
  if (lock === undefined) return;
  const { key, startTs } = lock;
  const why = follows ? `it no longer leads region ${region.id}` : `the key has left its region`;
  const held = say`the in-memory lock of ${txn(startTs)} on ${keyPart(key)}`;
  log.report(
    'state.regions.in-memory-locks',
    say`${{ node: name }} still holds ${held}, although ${why}`,
    {
      component: 'transaction',
      expected: "an in-memory lock exists only on the leader of the key's region",
      observed: `the lock was kept although ${why}`,
      nodes: [name],
      region: region.id,
      keys: [key],
      transactions: [{ startTs, role: 'acquired the lock' }],
    },
  );
}

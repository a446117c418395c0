/** Compares the locks and write records of replicas, including those that no read returns. */

import { say, txn } from '../../../rules/message.ts';
import type { Modify } from '../../mvcc/engine.ts';
import type { Lock } from '../../mvcc/records.ts';
import { KeyMap } from '../../shared/key-map.ts';
import { hashText } from '../../sim/rng.ts';
import { boundsIn } from '../../tikv/region/snapshot.ts';
import { keyPart } from '../message-parts.ts';
import type { AuditLog } from './audit-log.ts';
import type { Audit, Replica, Replicas } from './audited-cluster.ts';

/** Of a larger region, each audit hashes one slice of this size, and counts the rest. */
const HASHED_RECORDS = 5000;

/** So many changes of a write cost as much to check as a small response. */
const MODIFIES_PER_COST = 4;

export function auditData(log: AuditLog, [first, ...others]: Replicas): void {
  // Hashed, because regions take turns too, and the two cycles must not coincide.
  const turn = hashText(String(log.examined['state.regions.data'])) >>> 0;
  let expected: string | undefined;
  for (const other of others) {
    if (other.storage.region.epoch.version !== first.storage.region.epoch.version) continue;
    const changed = keysChangedAfter(other.storage.applied, first);
    if (changed === undefined) continue;
    compareLocks(log, first, other, changed);
    compareLocks(log, other, first, changed);
    if (other.storage.applied !== first.storage.applied) continue;
    expected ??= recordsOf(first, turn);
    log.skipped['state.regions.data'] += slicesOf(countRecords(first)) - 1;
    log.examined['state.regions.data']++;
    const observed = recordsOf(other, turn);
    if (observed === expected) continue;
    const { applied, region } = first.storage;
    const differ = say`${{ node: other.name }} and ${{ node: first.name }} have different write records`;
    log.report('state.regions.data', say`${differ} in region ${region.id} at entry ${applied}`, {
      kind: 'symptom',
      expected: say`${expected}, as on ${{ node: first.name }}`,
      observed: say`${observed} on ${{ node: other.name }}`,
      nodes: [other.name, first.name],
      region: region.id,
    });
  }
}

/** A lock lasts milliseconds, so comparing replicas seldom finds one that is missing. */
export function auditWrittenLocks(
  { cluster, log }: Audit,
  region: number,
  store: number,
  modifies: readonly Modify[],
): void {
  const { sampler, nameOf } = cluster.invariants;
  if (!sampler.takes('applied write', Math.ceil(modifies.length / MODIFIES_PER_COST))) {
    log.skipped['state.regions.locks']++;
    return;
  }
  const written = new KeyMap<Lock>();
  for (const modify of modifies) {
    if (modify.kind === 'put-lock') written.set(modify.lock.key, modify.lock);
    else if (modify.kind === 'delete-lock') written.delete(modify.key);
  }
  for (const lock of written.values()) {
    log.examined['state.regions.locks']++;
    const { key, startTs } = lock;
    if (isSame(lock, cluster.disks.get(store)?.engine.lock(key))) continue;
    const node = nameOf(store);
    const held = say`the lock of ${txn(startTs)} on ${keyPart(key)}`;
    log.report(
      'state.regions.locks',
      say`${{ node }} applied an entry, but did not store ${held}`,
      {
        expected: 'the lock is stored as the entry has it',
        observed: say`${{ node }} has no lock on that key, or a different one`,
        nodes: [node],
        region,
        keys: [key],
        transactions: [{ startTs, role: 'holds the lock' }],
      },
    );
  }
}

/** The keys whose locks a replica has changed after an entry; undefined if that is not known. */
function keysChangedAfter(index: number, { storage }: Replica): Set<string> | undefined {
  if (index < storage.log.truncatedIndex) return undefined;
  const keys = new Set<string>();
  for (let at = index + 1; at <= storage.applied; at++) {
    const command = storage.log.at(at)?.payload;
    if (command?.kind !== 'write') continue;
    for (const modify of command.modifies) {
      keys.add((modify.kind === 'put-lock' ? modify.lock : modify).key.encoded);
    }
  }
  return keys;
}

function compareLocks(log: AuditLog, holder: Replica, other: Replica, changed: Set<string>): void {
  const { id, startKey, endKey } = holder.storage.region;
  for (const lock of holder.disk.engine.locks.inRange(startKey, endKey)) {
    const { key, startTs } = lock;
    if (changed.has(key.encoded) || isSame(lock, other.disk.engine.lock(key))) continue;
    const held = say`the lock of ${txn(startTs)} on ${keyPart(key)}`;
    log.report(
      'state.regions.data',
      say`${{ node: holder.name }} has ${held}, but ${{ node: other.name }} does not`,
      {
        kind: 'symptom',
        expected: 'the same lock on both replicas, which have applied the same entries for its key',
        observed: say`the lock is only on ${{ node: holder.name }}`,
        nodes: [other.name, holder.name],
        region: id,
        keys: [key],
        transactions: [{ startTs, role: 'holds the lock' }],
      },
    );
  }
}

function isSame(a: Lock, b: Lock | undefined): boolean {
  if (a.startTs !== b?.startTs) return false;
  return a.type === b.type && a.ttlMs === b.ttlMs && a.minCommitTs === b.minCommitTs;
}

function countRecords({ disk, storage }: Replica): number {
  let count = 0;
  for (const tree of disk.engine.treesIn(storage.region))
    count += tree.countRecords(...boundsIn(tree, storage.region));
  return count;
}

function slicesOf(records: number): number {
  return Math.max(1, Math.ceil(records / HASHED_RECORDS));
}

function recordsOf(replica: Replica, turn: number): string {
  const count = countRecords(replica);
  const { disk, storage } = replica;
  const trees = disk.engine.treesIn(storage.region).toSorted((a, b) => a.space.id - b.space.id);
  let untilSlice = (turn % slicesOf(count)) * HASHED_RECORDS;
  let sum = 0;
  for (const tree of trees) {
    tree.eachLeaf(...boundsIn(tree, storage.region), (leaf, from, to) => {
      const end = Math.min(to, from + untilSlice + HASHED_RECORDS);
      for (let at = from + Math.max(0, untilSlice); at < end; at++) {
        sum = (sum + Math.imul(leaf.commitTs(at) | 0, 2 * leaf.type(at) + 1)) | 0;
      }
      untilSlice -= to - from;
    });
  }
  return `${count} records with checksum ${(sum >>> 0).toString(16)}`;
}

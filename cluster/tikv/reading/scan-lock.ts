import type { Lock } from '../../mvcc/records.ts';
import type { Engine } from '../columns/engine.ts';
import type { ConcurrencyManager } from '../locks/concurrency-manager.ts';
import type { RegionInfo, RegionRange, ScanLockReply, ScanLockRequest } from '../request.ts';

/**
 * KvScanLock: the locks that GC must resolve before it may proceed. They include in-memory locks,
 * and no later lock can commit at or below `maxVersion` (tikv issue 9526).
 */
export function scanLocks(
  engine: Engine,
  concurrency: ConcurrencyManager,
  region: RegionInfo,
  request: ScanLockRequest,
): ScanLockReply {
  const { maxVersion, limit } = request;
  concurrency.advance(maxVersion);
  const begun = request.startKey > region.startKey;
  const start = begun ? request.startKey : region.startKey;
  const byKey = new Map<string, Lock>();
  for (const lock of engine.locks.inRange(start, region.endKey)) byKey.set(lock.key.encoded, lock);
  for (const lock of concurrency.inRange(start, region.endKey)) byKey.set(lock.key.encoded, lock);
  const locks = [...byKey.values()].filter((lock) => lock.startTs <= maxVersion);
  locks.sort((a, b) => (a.key.encoded < b.key.encoded ? -1 : 1));
  return { kind: 'scan-lock', locks: locks.slice(0, limit) };
}

/** For the observer: the keys that a response covers. A full one ends after its last lock. */
export function scannedRange(
  region: RegionInfo,
  { startKey, limit }: ScanLockRequest,
  { locks }: ScanLockReply,
): RegionRange {
  const last = locks.length === limit ? locks.at(-1) : undefined;
  return {
    startKey: startKey > region.startKey ? startKey : region.startKey,
    endKey: last === undefined ? region.endKey : `${last.key.encoded}\0`,
  };
}

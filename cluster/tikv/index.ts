/**
 * # TiKV, a store
 *
 * A store holds *peers*, each of which is one replica of a region. A region is a range of keys, and
 * its *epoch* is a version that increases when its range or its members change. A request names its
 * region and epoch, and takes this path:
 *
 * ```
 * onCall ─▶ region check ─▶  CPU  ─▶ read:  leader's lease, or a quorum ─▶ coprocessor, point get
 *           (RegionError)        └─▶ write: latches ─▶ lease or quorum ─▶ Percolator rule (mvcc)
 *                                      ─▶ list of Modify ─▶ Raft ─▶ applied by every peer ─▶ reply
 * ```
 *
 * `store.ts` implements that path, and `write-command.ts` implements the branch for writes. In
 * `locks/`, `latches.ts` serializes the commands on one key, `lock-manager.ts` queues the requests
 * that wait for a lock, and `deadlock-detector.ts` finds cycles among those requests.
 * `concurrency-manager.ts` and `max-ts-sync.ts` keep the commit timestamps that a store calculates
 * for async commit above those of all earlier reads.
 *
 * Followers can serve reads too. For a follower read, `replica-read.ts` first gets a read index
 * from the leader. A stale read (`stale-read.ts`) needs no request to the leader. It is allowed up
 * to the region's resolved timestamp, below which no transaction can commit any more
 * (`resolved-ts.ts`), once the replica has applied the log entries that belong to that timestamp
 * (`region-read-progress.ts`).
 *
 * The raftstore replicates the writes. Its loop, `raft-store.ts`, drives the peers (`peer.ts`) of
 * all regions, batches their messages and writes, and applies their committed entries (`apply.ts`).
 * `command.ts` lists the Raft commands, and each kind has its own file: `split.ts`, `merge.ts`,
 * `conf-change.ts`, `raft-log-gc.ts` and `snapshot.ts`. `epoch.ts` detects commands with a stale
 * epoch, `lease.ts` decides when a leader may read locally, and `pd-worker.ts` exchanges heartbeats
 * with PD.
 *
 * `columns/` is the storage engine, of which each store has one. The engine consists of a lock
 * table and a B-tree whose leaves hold typed columns in key order (`tree.ts`). To save memory,
 * replicas whose leaves are identical share one copy of their rows (`leaf-rows.ts`,
 * `shared-leaves.ts`). A scan copies rows out of the leaves in blocks, or returns zero-copy views
 * (`reading/gathered-rows.ts`). `reading/bulk-scan.ts` explains the fast path for repeated scans of
 * a growing table.
 *
 * The engine allocates no JavaScript object and no key string for a row. String values are
 * dictionary-encoded, so grouping and joining compare integers. Although replicas share memory,
 * every peer applies every log entry itself, so a replication defect really makes the replicas
 * differ. A large ledger is imported in bulk, as TiDB Lightning would (`../admin/bulk-import.ts`).
 *
 * A run may set the GC lifetime to a few seconds, so a delayed request can be older than the GC
 * lifetime. Two rules keep that safe. A transaction holds back the GC safe point from the time it
 * starts. And a store refuses a lock whose timestamp is below the safe point up to which the store
 * has collected garbage. TiKV has no such refusal; it is Wavetank's own rule. As in TiKV, a large
 * region is garbage-collected only once a tenth of its records may be garbage.
 *
 * Apart from that refusal and the storage engine, the mechanisms above are TiKV's. So are
 * hibernation, log truncation, the tombstones of removed peers, votes for a region that a split has
 * yet to create, and the deadlock detector on the leader of the first region. Two things are
 * simplified. An applied entry is in the engine at once and survives any crash, since the synced
 * Raft log would restore it anyway. And a region gets a resolved timestamp only after its first
 * stale read. Flow control and compaction are not simulated.
 */
export { Engine } from './columns/engine.ts';
export type {
  Decision,
  LockWaitObserver,
  ObservedPeer,
  PeerState,
  RaftObserver,
  RaftStatus,
  ResponseObserver,
  ServedRead,
  StoreObserver,
} from './observer.ts';
export { PeerStorage, StoreStorage } from './peer-storage.ts';
export { Store } from './store.ts';

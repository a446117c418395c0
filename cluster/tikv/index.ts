/**
 * # TiKV, a store
 *
 * A store holds peers: replicas of regions, which are key ranges, each with an epoch. A request
 * names its region and epoch, and takes this path:
 *
 * ```
 * onCall ─▶ region check ─▶ cores ─▶ read:  leader's lease, or a quorum ─▶ coprocessor, point get
 *           (RegionError)        └─▶ write: latches ─▶ lease or quorum ─▶ Percolator rule (mvcc)
 *                                      ─▶ list of Modify ─▶ Raft ─▶ applied by every peer ─▶ reply
 * ```
 *
 * `store.ts` is that path, and `write-command.ts` its lower branch. `latches.ts` serializes
 * commands on one key, `lock-manager.ts` queues lock requests, and `deadlock-detector.ts` finds
 * cycles among them. `concurrency-manager.ts` and `max-ts-sync.ts` make calculated commit
 * timestamps safe.
 *
 * Followers can serve reads too. `replica-read.ts` gets a read index from the leader.
 * `stale-read.ts` reads at a timestamp that is resolved (`resolved-ts.ts`) and whose entries the
 * replica has applied (`region-read-progress.ts`).
 *
 * Below that is the raftstore. `raft-store.ts` is its loop: it drives the peers (`peer.ts`) of all
 * regions, batches their messages and writes, and applies their committed entries (`apply.ts`).
 * `command.ts` lists the Raft commands; each kind has its file: `split.ts`, `merge.ts`,
 * `conf-change.ts`, `raft-log-gc.ts`, `snapshot.ts`. `epoch.ts` detects stale commands, and
 * `lease.ts` decides when a leader may read locally. `pd-worker.ts` talks to PD.
 *
 * `columns/` is the storage engine, one per store: a B-tree of typed columns in key order
 * (`tree.ts`), and a lock table. Replicas share the rows of identical leaves (`leaf-rows.ts`,
 * `shared-leaves.ts`). A scan copies rows out of leaves in blocks, or returns zero-copy views
 * (`reading/gathered-rows.ts`). `reading/bulk-scan.ts` explains the fast path for repeated scans of
 * a growing table.
 *
 * No row has an object or a key string. Strings are dictionary-coded, so grouping and joining
 * compare integers. Every peer applies every entry itself, so a replication defect really makes
 * replicas differ. A large ledger is imported in bulk, as TiDB Lightning would
 * (`../admin/bulk-import.ts`).
 *
 * The GC lifetime may be seconds, which a delayed request can outlive. So a transaction holds back
 * the safe point from its start, and a store refuses to lock below the safe point that it has
 * collected. That refusal is Wavetank's own rule. As in TiKV, a large region is collected only once
 * a tenth of its records may be garbage.
 *
 * As in TiKV: all of the above, hibernation, log truncation, tombstones, votes for regions that a
 * split has yet to create, and the deadlock detector on the leader of the first region. Simplified:
 * an applied entry is in the engine at once and survives any crash, since the synced log would
 * restore it; a region gets a resolved timestamp only after its first stale read. Not simulated:
 * flow control, compaction.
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

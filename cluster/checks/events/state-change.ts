import type { Modify } from '../../mvcc/engine.ts';

/** A step after which a part of the cluster's state is audited at once. */
export type StateChange =
  /** A peer has applied an entry that creates or changes the region. */
  | { readonly kind: 'region'; readonly region: number }
  /** A peer has saved another term or vote, or follows with locks in its memory. */
  | { readonly kind: 'role'; readonly region: number }
  /** A peer has written a snapshot to its disk. */
  | { readonly kind: 'snapshot'; readonly region: number }
  /** A peer has applied a write. */
  | {
      readonly kind: 'write';
      readonly region: number;
      readonly store: number;
      readonly modifies: readonly Modify[];
    }
  /** A TiDB node is about to renew the TTL of a lock. */
  | { readonly kind: 'lock-heartbeat' }
  /** PD's leader has handled a heartbeat with another range, peer or leader. */
  | { readonly kind: 'inventory' };

export type ChangeListener = (change: StateChange) => void;

import type { Bugs } from '../shared/bugs.ts';
import type { Costs } from '../shared/costs.ts';
import type { Profile } from '../shared/profiles.ts';
import type { Disk, Process } from '../sim/index.ts';
import type { StoreObserver } from './observer.ts';
import type { StoreStorage } from './peer-storage.ts';
import type { FlatCopies } from './reading/flat-copies.ts';

/** Parts of a store; `storage` and `disk` outlive incarnations. */
export interface StoreContext {
  readonly process: Process;
  readonly storage: StoreStorage;
  readonly disk: Disk;
  readonly costs: Costs;
  readonly profile: Profile;
  readonly bugs: Bugs;
  /** Nodes of PD's members. */
  readonly pdNodes: readonly number[];
  readonly observer: StoreObserver;
  /** `max-peer-down-duration`; absent: its default. */
  readonly peerDownUs?: number | undefined;
  /** Shared by all stores. Without it the fast path is off (`reading/bulk-scan.ts`). */
  readonly flatCopies?: FlatCopies | undefined;
}

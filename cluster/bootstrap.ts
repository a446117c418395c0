import type { RegionStorage } from './pd/index.ts';
import { MAX_REPLICAS } from './shared/replicas.ts';
import { PeerStorage, type StoreStorage } from './tikv/index.ts';
import type { RegionInfo } from './tikv/request.ts';

/** Id of the first region; its peers follow. */
const FIRST_REGION = 1;

/**
 * Creates a cluster's first region, which covers all keys, and registers it with PD. The peer on
 * the first store will campaign. Source: TiKV `server/node.rs`, `bootstrap_cluster`.
 */
export function bootstrapCluster(
  stores: ReadonlyMap<number, StoreStorage>,
  members: Iterable<RegionStorage>,
  ranges: readonly FirstRange[] = oneRange(stores, MAX_REPLICAS),
): void {
  let id = FIRST_REGION;
  for (const { startKey, endKey, stores: nodes } of ranges) {
    const region: RegionInfo = {
      id: id++,
      startKey,
      endKey,
      epoch: { confVer: 1, version: 1 },
      peers: nodes.map((store) => ({ id: id++, store, role: 'voter' })),
    };
    for (const { id: peer, store } of region.peers) {
      stores.get(store)?.peers.set(region.id, PeerStorage.created(peer, region));
    }
    for (const regions of members) regions.put({ region, leaderStore: nodes[0] as number });
  }
}

/** One region of a cluster that begins with several. */
export interface FirstRange {
  readonly startKey: string;
  readonly endKey: string;
  /** Node ids; the first one becomes the leader. */
  readonly stores: readonly number[];
}

/** All keys, on the first stores. */
export function oneRange(
  stores: ReadonlyMap<number, StoreStorage>,
  replicas: number,
): FirstRange[] {
  return [{ startKey: '', endKey: '', stores: [...stores.keys()].slice(0, replicas) }];
}

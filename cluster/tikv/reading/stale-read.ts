import { reach } from '../../shared/rare-paths.ts';
import type { Call } from '../../sim/index.ts';
import type { KvRequest } from '../request.ts';
import type { Store } from '../store.ts';
import { checkFollower, type ReplicaReadBody } from './replica-read.ts';

/**
 * Stale read: any replica whose safe_ts covers the snapshot serves it without contacting the
 * leader. Otherwise it returns `DataIsNotReady`, and subscribes to the leader's resolved
 * timestamps. The leader can always serve it. Source: TiKV `RegionReadProgress`, `stale_read`.
 */
export function readStale(store: Store, call: Call, request: KvRequest): void {
  const error = checkFollower(store, request);
  if (error !== undefined) {
    call.respond({ regionError: error }, 1);
    return;
  }
  const peer = store.peerOf(request);
  if (peer.isLeader) {
    store.whenReadable(call, request);
    return;
  }
  const { readTs } = request.body as ReplicaReadBody;
  const safeTs = store.resolvedTs.safeTs(peer);
  if (readTs <= safeTs) {
    reach(store.raft.world, 'tikv.stale-read', request.region);
    store.context.observer.readOnReplica();
    store.context.observer.safeTsAdvanced(peer.storage, readTs);
    store.serve(call, request);
    return;
  }
  store.resolvedTs.want(peer);
  call.respond({ regionError: { kind: 'DataIsNotReady', safeTs } }, 1);
}

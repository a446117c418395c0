/** TiUP's requests to PD around a restart. Source: its `PreRestart` and `PostRestart`. */
import { type Eviction, NO_EVICTION } from '../../../../nemesis/inject/planned-restart.ts';
import { PdApi, type PdRegion, votersOf } from '../../connect/pd-api.ts';
import { LOOPBACK } from '../../process/reserve-ports.ts';
import type { ServerProcess } from '../../process/server-process.ts';
import { addressOfMember } from './pd-roles.ts';
import { RetriedRequest } from './retried-request.ts';

export function evictionOf(server: ServerProcess, pd: PdApi | undefined): Eviction {
  const { component } = server.setup;
  if (pd && component === 'tikv') return ofStore(server, pd);
  return pd && component === 'pd' ? ofMember(server, pd) : NO_EVICTION;
}

function ofStore(server: ServerProcess, pd: PdApi): Eviction {
  let store: number | undefined;
  let isEvicted = false;
  async function advance(): Promise<number> {
    // The previous call has found leaders. This comes before any wait, because `PdApi.restore` must
    // know of the request if the run is interrupted.
    if (store !== undefined && !isEvicted) {
      await pd.evictLeaders(store);
      isEvicted = true;
    }
    const id = store ?? (await pd.stores()).find(({ address }) => server.hasAddress(address))?.id;
    if (id === undefined) return 0;
    const regions = await pd.regionsIn(['', '']);
    store = id;
    return regions.filter((region) => mustMove(region, id)).length;
  }
  return polled(advance, () => pd.removeEviction());
}

/** A new leader of PD may not know yet who leads a region. */
function mustMove(region: PdRegion, store: number): boolean {
  const voters = votersOf(region);
  return (
    voters.length > 1 && voters.includes(store) && (region.leader?.store_id ?? store) === store
  );
}

function ofMember(server: ServerProcess, pd: PdApi): Eviction {
  const { http, setup } = server;
  async function advance(): Promise<number> {
    if (setup.kind.count === 1 || !server.hasAddress(addressOfMember(await pd.leader()))) return 0;
    await pd.resignLeader();
    return 1;
  }
  // The health probe sees only its etcd, which starts before the member can lead.
  const itself = http ? new PdApi(`${LOOPBACK}:${http.port}`) : pd;
  return polled(advance, async () => void (await itself.leader()));
}

/** Each call sends a request, unless one is pending, and returns the result of an earlier one. */
function polled(advance: () => Promise<number>, remove: () => Promise<void>): Eviction {
  let leaders: number | undefined;
  const transfer = new RetriedRequest(async () => {
    leaders = await advance();
  });
  const removal = new RetriedRequest(remove);
  return {
    advance() {
      if (leaders !== 0) void transfer.attempt();
      return leaders;
    },
    remove() {
      if (!transfer.isPending && !removal.hasSucceeded) void removal.attempt();
      return removal.hasSucceeded;
    },
    trouble: () => removal.error || transfer.error,
  };
}

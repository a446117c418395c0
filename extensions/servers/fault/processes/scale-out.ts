import { counted } from '../../../../base/counted.ts';
import type { PlannedFault } from '../../../../nemesis/faults/fault.ts';
import { type ArmedFault, integerParameter } from '../../../../nemesis/inject/handler.ts';
import type { PdApi, PdStore } from '../../connect/pd-api.ts';
import type { ServerProcess } from '../../process/server-process.ts';
import { RetriedRequest } from '../pd/retried-request.ts';
import { MAX_FAILED_STARTS } from './faults.ts';

/** A start may take the whole time of the fault, so PD gets this long to use the new stores. */
const BALANCING_MS = 20_000;
const NO_PEER = 'PD moved no peer to the new stores';

export interface GrowingCluster {
  /** A further server of a kind, which is ready to be launched. */
  add(kind: string): Promise<ServerProcess>;
}

/** Starts further nodes. The heal stops them, a store only after PD has moved its peers away. */
export function scaleOut(planned: PlannedFault, cluster: GrowingCluster, pd: PdApi): ArmedFault {
  const { target } = planned;
  const added: ServerProcess[] = [];
  let peers = 0;
  let startedMs = 0;
  const stores = async (): Promise<PdStore[]> =>
    (await pd.stores()).filter(
      ({ address, state_name: state }) =>
        state !== 'Tombstone' && added.some((server) => server.hasAddress(address)),
    );
  // A server gives up its start during an outage, so it is launched until it serves.
  const start = new RetriedRequest(async () => {
    while (added.length < integerParameter(planned, 'count')) added.push(await cluster.add(target));
    for (const server of added) server.launch(false);
    const late = added.find(({ isServing, probe }) => !isServing && !probe.isStopped);
    if (late !== undefined) throw new Error(`${late.name} has not started`);
    startedMs = performance.now();
  });
  const removal = new RetriedRequest(async () => {
    const left = await stores();
    peers = Math.max(
      peers,
      left.reduce((sum, store) => sum + (store.region_count ?? 0), 0),
    );
    if (left.length > 0 && peers === 0 && performance.now() < startedMs + BALANCING_MS)
      throw new Error(NO_PEER);
    for (const { id, state_name: state } of left) if (state === 'Up') await pd.removeStore(id);
    if (left.length > 0) throw new Error('PD has not emptied the new stores');
    for (const server of added) server.retire();
  });
  return {
    hit: target,
    needsCluster: true,
    inject: () => void start.start(),
    heal() {
      if (start.hasSucceeded) void removal.attempt();
    },
    isActive: () => start.hasSucceeded,
    isOver: () => removal.hasSucceeded,
    isHopeless: () => added.some(({ failedStarts }) => failedStarts >= MAX_FAILED_STARTS),
    trouble: () => removal.error || start.error,
    effect: () =>
      `added ${added.map(({ name }) => name).join(', ')}${peers > 0 ? `, which got ${counted(peers, 'peer')}` : ''}`,
    whyIdle: () => (target === 'tikv' && peers === 0 ? NO_PEER : undefined),
  };
}

import { hashText } from '../../cluster/sim/rng.ts';
import { EVENT_HARNESS } from '../../cluster/sim/scheduler.ts';
import type { SimulatedCluster } from '../../cluster/surface.ts';

/** Adds data that the cluster never hashes, such as the values of a prepared statement. */
export function addToTrace(cluster: SimulatedCluster, data: string): void {
  const { trace } = cluster.world.scheduler;
  trace.add(cluster.nowUs(), EVENT_HARNESS, cluster.clientId, hashText(data));
}

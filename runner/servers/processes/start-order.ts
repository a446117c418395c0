import { setTimeout as sleep } from 'node:timers/promises';
import { UsageError } from '../../../base/usage-error.ts';
import { groupBy } from '../../../reports/group-by.ts';
import { type PdApi, votersOf } from '../pd/pd-api.ts';
import type { ServerProcess } from './server-process.ts';

const REPLICATION_MS = 120_000;
const POLL_MS = 500;

/**
 * The servers that start together. A PD member responds only once there is a quorum, and stores do
 * not wait for each other. Any other server may need the one before it, as for TiDB's bootstrap.
 */
export function startGroups(servers: readonly ServerProcess[]): ServerProcess[][] {
  const groups = groupBy(servers, ({ name, setup: { component } }) =>
    component === 'pd' || component === 'tikv' ? component : name,
  );
  return [...groups.values()];
}

/** A new cluster has one replica of each region, so the first kill of a store could stop it. */
export async function untilReplicated(pd: PdApi, stores: number, over: AbortSignal): Promise<void> {
  const untilMs = performance.now() + REPLICATION_MS;
  const shortfall = async (): Promise<string | undefined> => {
    const wanted = Math.min(stores, await pd.maxReplicas());
    const short = (await pd.regionsIn(['', ''])).find((region) => votersOf(region).length < wanted);
    return short && `region ${short.id} has fewer than ${wanted} replicas`;
  };
  while (!over.aborted) {
    const problem = await shortfall().catch(({ message }: Error) => message);
    if (problem === undefined) return;
    if (performance.now() > untilMs) {
      throw new UsageError(
        `--target: after ${REPLICATION_MS / 1000} s, ${problem}: check that the temporary folder has free space, or set TMPDIR`,
      );
    }
    await sleep(POLL_MS);
  }
}

import { setTimeout as sleep } from 'node:timers/promises';
import { groupBy } from '../../../../base/group-by.ts';
import { UsageError } from '../../../../base/usage-error.ts';
import { type PdApi, votersOf } from '../../connect/pd-api.ts';
import type { ServerProcess } from '../../process/server-process.ts';

const LIMIT_MS = 120_000;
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

/**
 * TiKV panics if its first request for a timestamp fails. PD's API responds only through a leader
 * that has initialised its TSO, which is later than its members respond.
 */
export function untilPdServes(pd: PdApi, over: AbortSignal): Promise<void> {
  return untilSuccess(() => pd.maxReplicas(), over);
}

/** A new cluster has one replica of each region, so the first kill of a store could stop it. */
export function untilReplicated(pd: PdApi, stores: number, over: AbortSignal): Promise<void> {
  return untilSuccess(async () => {
    const wanted = Math.min(stores, await pd.maxReplicas());
    const short = (await pd.regionsIn(['', ''])).find((region) => votersOf(region).length < wanted);
    if (short === undefined) return;
    throw new Error(
      `region ${short.id} has fewer than ${wanted} replicas: check that the temporary folder has free space, or set TMPDIR`,
    );
  }, over);
}

async function untilSuccess(attempt: () => Promise<unknown>, over: AbortSignal): Promise<void> {
  const untilMs = performance.now() + LIMIT_MS;
  while (!over.aborted) {
    const problem = await attempt().then(
      () => undefined,
      ({ message }: Error) => message,
    );
    if (problem === undefined) return;
    if (performance.now() > untilMs)
      throw new UsageError(`--target: after ${LIMIT_MS / 1000} s, ${problem}`);
    await sleep(POLL_MS);
  }
}

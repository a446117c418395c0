/** The checks of the connections that are open at the end of a run. */
import { SECOND_US } from '../../../base/time-units.ts';
import type { AppRequest } from '../definition.ts';
import type { Machine } from '../runtime/machine.ts';
import { openTransaction } from './connection-violations.ts';
import type { Instance } from './instance.ts';
import { probeForLeak } from './leak-probe.ts';
import type { Observations } from './observations.ts';

/** A transaction of background work may be open at any time, but not for this long. */
const OPEN_US = 15 * SECOND_US;

/** Gives each open transaction time to end, however short `settleMs` is. */
export async function checkTransactions(
  machine: Machine,
  observations: Observations,
): Promise<void> {
  const { cluster, connections } = machine;
  for (const connection of [...connections]) {
    const { session } = connection;
    const begin = session?.begin;
    if (session === undefined || begin === undefined) continue;
    const isOpen = (): boolean => connections.has(connection) && session.begin === begin;
    while (isOpen() && cluster.nowUs() - begin.atUs < OPEN_US) await cluster.sleep(SECOND_US);
    if (!isOpen()) continue;
    const violation = openTransaction(begin, session.last ?? begin, cluster.nowUs());
    observations.violated('no-open-transaction', violation);
  }
}

/** Returns the number of connections examined. */
export async function checkConnections<App>(
  instances: readonly Instance<App>[],
  observations: Observations,
  nextRequest: () => AppRequest<App>,
): Promise<number> {
  observations.isProbing = true;
  let connections = 0;
  for (const { running } of instances) {
    if (running === undefined) continue;
    // `runAsync` would let the application run for a further turn, which changes the trace.
    try {
      const { examined, leak } = await probeForLeak(running, nextRequest);
      if (leak !== undefined) observations.violated('no-leaked-connection', leak);
      connections += examined;
    } catch (error) {
      observations.guardOf('no-leaked-connection').caught(error);
    }
  }
  return connections;
}

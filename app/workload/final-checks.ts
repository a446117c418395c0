/** The checks that run after the faults are healed, in the order in which `finish` calls them. */
import { SECOND_US } from '../../base/time-units.ts';
import type { AppRequest } from '../definition.ts';
import type { Machine } from '../runtime/machine.ts';
import type { Client } from './client.ts';
import { hung, notRecovered } from './client-findings.ts';
import { openTransaction } from './connection-findings.ts';
import type { Instance } from './instance.ts';
import { probeForLeak } from './leak-probe.ts';
import type { Observations } from './observations.ts';

/** A client that keeps failing may be in the middle of an attempt, but not for this long. */
const HUNG_US = 150 * SECOND_US;
/** A transaction of background work may be open at any time, but not for this long. */
const OPEN_US = 15 * SECOND_US;

/** Reports the clients that have not recovered. */
export function checkClients<App>(
  clients: readonly Client<App>[],
  machine: Machine,
  observations: Observations,
): void {
  const nowUs = machine.cluster.nowUs();
  const stuck = clients.filter(({ hasRecovered }) => !hasRecovered);
  const sinceOf = ({ pending }: Client<App>): number => pending?.invokedAtUs ?? nowUs;
  const isHung = (client: Client<App>): boolean => nowUs - sinceOf(client) > HUNG_US;
  const [oldest] = stuck.filter(isHung).sort((a, b) => sinceOf(a) - sinceOf(b));
  if (oldest?.pending) observations.violated('answers', hung(oldest, oldest.pending, machine));
  const failing = stuck.find((client) => !isHung(client));
  if (failing === undefined) return;
  if (observations.history.some(({ outcome }) => outcome !== 'info')) {
    const { process } = failing.options.instance;
    const statements = process === undefined ? [] : observations.statementsOf(process);
    observations.violated('recovers', notRecovered(failing, statements, nowUs));
  } else observations.doubt('recovers', `no request ever succeeded: ${failing.failure?.error}`);
}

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
    const { examined, leak } = await probeForLeak(running, nextRequest);
    if (leak !== undefined) observations.violated('no-leaked-connection', leak);
    connections += examined;
  }
  return connections;
}

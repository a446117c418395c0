/**
 * The signs by which a cluster shows that one of its servers is cut off: PD gets no heartbeat of
 * the store, the PD member reaches no leader, or the TiDB node can read no table. A partition also
 * counts as noticed if a server gives up a connection that the proxy holds.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { PATIENT_MS } from '../../connect/health-checks.ts';
import { PdApi } from '../../connect/pd-api.ts';
import { inSession, succeeds } from '../../connect/server-queries.ts';
import type { Login } from '../../process/login.ts';
import { LOOPBACK } from '../../process/reserve-ports.ts';
import { NEEDS_TABLE } from '../../process/server-health.ts';
import type { ServerProcess } from '../../process/server-process.ts';

/** Longer than the default interval of a store's heartbeats. */
const SILENCE_MS = 11_000;

/** Rejects if there is no sign, or if another fault would explain it. */
export async function reactionTo(server: ServerProcess, pd: PdApi | undefined): Promise<string> {
  const isRunning = (): boolean => server.isServing && !server.isPaused;
  const sign = isRunning() && (await signOf(server, pd));
  if (sign && isRunning()) return sign;
  throw new Error('no reaction');
}

async function signOf(server: ServerProcess, pd: PdApi | undefined): Promise<string | false> {
  const { component, port, login, name } = server.setup;
  if (login !== undefined)
    return !(await succeeds(readTable(port, login))) && `${name} could read no table`;
  if (component === 'pd') {
    const member = new PdApi(`${LOOPBACK}:${server.http?.port}`);
    return !(await succeeds(member.maxReplicas())) && `${name} reached no leader`;
  }
  const heartbeat = async (): Promise<string | undefined> =>
    (await pd?.stores())?.find(({ address }) => server.hasAddress(address))?.last_heartbeat_ts;
  const before = await heartbeat();
  await sleep(SILENCE_MS, undefined, { ref: false });
  return before !== undefined && before === (await heartbeat()) && `PD got no heartbeat of ${name}`;
}

async function readTable(port: number, login: Login): Promise<void> {
  const limits = { connectTimeout: PATIENT_MS, statementTimeout: PATIENT_MS };
  await inSession(login.open(port, limits), (session) => session.execute(NEEDS_TABLE));
}

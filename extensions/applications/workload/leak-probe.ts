/**
 * From outside, a leaked connection looks like an idle one, until its pool is empty. So at the very
 * end of a run, the server closes each connection that is known to be in use, and a client sends
 * another request. A pool then hands out one of its idle connections. If it opens a new one every
 * time, for statements that an idle connection used to run, that connection is not in the pool.
 */
import { SECOND_US } from '../../../base/time-units.ts';
import type { AppRequest } from '../definition.ts';
import type { DatabaseConnection } from '../sql/database-connection.ts';
import type { AppStatement } from '../sql/statement.ts';
import type { AppViolation } from './app-violation.ts';
import { leakedConnection } from './connection-violations.ts';
import type { StartedProcess } from './instance.ts';

/** New connections in a row that prove a leak. Several pools, chosen by key, explain only a few. */
const REPLACEMENTS = 24;
/** Requests without a result after which the probe gives up. */
const ATTEMPTS_MAX = 3 * REPLACEMENTS;
/** Time for a pool to notice a closed connection, and to replace it if it does so on its own. */
const NOTICE_US = SECOND_US / 10;
const REQUEST_US = 10 * SECOND_US;

interface Suspect {
  readonly connection: DatabaseConnection;
  readonly last: AppStatement;
  replacements: number;
}

export interface ProbeResult {
  /** Connections that were found to be in use, or leaked. */
  readonly examined: number;
  readonly leak?: AppViolation;
}

export async function probeForLeak<App>(
  running: StartedProcess<App>,
  nextRequest: () => AppRequest<App>,
): Promise<ProbeResult> {
  const { process } = running;
  const { machine } = process;
  let suspects = machine.connectionsOf(process).flatMap((connection): Suspect[] => {
    const last = connection.session?.last;
    return last === undefined ? [] : [{ connection, last, replacements: 0 }];
  });
  const { length: all } = suspects;
  for (let attempts = 0; suspects.length > 0 && attempts < ATTEMPTS_MAX; attempts++) {
    const kept = new Set(suspects.map(({ connection }) => connection));
    for (const each of machine.connectionsOf(process)) if (!kept.has(each)) each.close();
    const shapes = await shapesOnNewConnections(running, nextRequest());
    if (shapes === undefined) break;
    const unused = suspects.filter(
      ({ connection, last }) =>
        machine.connections.has(connection) && connection.session?.last === last,
    );
    if (unused.length < suspects.length) {
      attempts = 0;
      suspects = unused.map((suspect) => ({ ...suspect, replacements: 0 }));
      continue;
    }
    for (const suspect of suspects) {
      if (shapes.some((shape) => suspect.connection.session?.shapes.has(shape)))
        suspect.replacements++;
      if (suspect.replacements < REPLACEMENTS) continue;
      return { examined: all, leak: leakedConnection(suspect.last, REPLACEMENTS) };
    }
  }
  return { examined: all - suspects.length };
}

/** Sends a request. Undefined if the application has not survived the closed connections. */
async function shapesOnNewConnections<App>(
  { process, app, host }: StartedProcess<App>,
  request: AppRequest<App>,
): Promise<string[] | undefined> {
  const { cluster } = process.machine;
  await cluster.sleep(NOTICE_US);
  const sentUs = cluster.nowUs();
  const sent = Promise.allSettled([process.call(() => request.perform(app, host))]);
  const hasEnded = (await Promise.race([sent, cluster.sleep(REQUEST_US)])) !== undefined;
  if (!hasEnded || !process.isAlive) return undefined;
  const opened = process.machine
    .connectionsOf(process)
    .filter(({ openedUs }) => openedUs >= sentUs);
  return opened.flatMap(({ session }) => [...(session?.shapes ?? [])]);
}

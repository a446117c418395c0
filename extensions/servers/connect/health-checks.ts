import { once } from 'node:events';
import { connect } from 'node:net';
import { ER } from '../../../base/error-codes.ts';
import { SqlError } from '../../../cluster/shared/errors.ts';
import { MysqlSession, type SessionOptions } from '../../../runner/mysql-client/mysql-session.ts';
import { PROBE_TIMEOUT_MS } from '../../../runner/mysql-client/open-session.ts';
import { withTimeout } from '../../../runner/mysql-client/timeout.ts';
import type { HostAndPort } from '../../../runner/settings/address.ts';
import { type HealthCheck, SlowServer } from './health-probe.ts';

/** A server of a TiDB cluster on a busy machine is slow for seconds without being down. */
export const PATIENT_MS = 5000;

/** "Too many connections", in total or for this account: a server that says so is up. */
const BUSY: ReadonlySet<number> = new Set([
  ER.CON_COUNT_ERROR,
  ER.TOO_MANY_USER_CONNECTIONS,
  ER.USER_LIMIT_REACHED,
]);

/** Runs a query on a persistent connection. */
export function sqlCheck(options: () => SessionOptions, sql: string): HealthCheck {
  let session: MysqlSession | undefined;
  const close = (): void => {
    session?.close();
    session = undefined;
  };
  const reconnectAndRun = async (): Promise<void> => {
    try {
      session = await MysqlSession.open(options());
    } catch (error) {
      if (error instanceof SqlError && BUSY.has(error.code)) return;
      throw error;
    }
    await session.execute(sql).catch((error: unknown) => {
      close();
      throw error;
    });
  };
  return {
    close,
    async run() {
      if (session === undefined) return reconnectAndRun();
      const startedMs = performance.now();
      try {
        await session.execute(sql);
      } catch (error) {
        close();
        if (performance.now() - startedMs >= PROBE_TIMEOUT_MS) throw error;
        // Perhaps only this connection was closed.
        await reconnectAndRun();
      }
    },
  };
}

/** Checks that a TCP port accepts connections. */
export function portCheck({ host, port }: HostAndPort): HealthCheck {
  return {
    async run() {
      const socket = connect({ host, port });
      try {
        await withTimeout(once(socket, 'connect'), PROBE_TIMEOUT_MS);
      } finally {
        socket.destroy();
      }
    },
  };
}

/**
 * Checks that a process reacts to an HTTP request. The kernel accepts connections for a stopped
 * process too. Any reaction counts, because the port may expect gRPC or TLS.
 */
export function httpCheck({ host, port }: HostAndPort, path: string): HealthCheck {
  return {
    async run() {
      const socket = connect({ host, port });
      socket.write(`GET ${path} HTTP/1.0\r\n\r\n`);
      try {
        await withTimeout(once(socket, 'readable'), PATIENT_MS);
      } finally {
        socket.destroy();
      }
    },
  };
}

/** Tells a TiDB whose stores are slow from one that is down. */
export function slowOrDown(withStores: HealthCheck, alone: HealthCheck): HealthCheck {
  return {
    run: () =>
      withStores.run().catch(async (error: Error) => {
        await alone.run().finally(() => alone.close?.());
        throw new SlowServer(error.message);
      }),
    close: () => withStores.close?.(),
  };
}

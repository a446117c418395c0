/**
 * A MariaDB server for tests, as an oracle for values: it agrees with MySQL on operators,
 * precedence and most functions. It listens on a socket in a temporary folder only.
 */
import { type ChildProcess, spawn } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { type Connection, createConnection } from 'mysql2/promise';
import { newMariaDb } from './mariadb-data.ts';

/** Time within which the server must accept connections. */
const START_LIMIT_MS = 30_000;

/** A running server. */
export interface MariaDb {
  /**
   * A connection to it; integers beyond 2^53 and decimals arrive as strings, and a row that an
   * UPDATE leaves as it is does not count as affected.
   */
  readonly connection: Connection;
  readonly socket: string;
  /** Stops the server and removes its data. */
  stop(): Promise<void>;
}

/** Starts a server. See `system-package.ts` for what happens if MariaDB is not installed. */
export async function startMariaDb(): Promise<MariaDb> {
  const folder = mkdtempSync(join(tmpdir(), 'wavetank-mariadb-'));
  const socket = join(folder, 'socket');
  const [server = '', ...flags] = newMariaDb(folder);
  const listen = [`--socket=${socket}`, '--skip-networking'];
  const child = spawn(server, [...flags, ...listen], { stdio: 'ignore' });
  const connection = await connect(child, socket);
  return {
    connection,
    socket,
    stop: async () => {
      await connection.end();
      await ended(child);
      rmSync(folder, { recursive: true, force: true });
    },
  };
}

async function connect(child: ChildProcess, socketPath: string): Promise<Connection> {
  const deadline = Date.now() + START_LIMIT_MS;
  for (;;) {
    if (child.exitCode !== null) throw new Error(`mariadbd exited with code ${child.exitCode}`);
    try {
      return await createConnection({
        socketPath,
        user: 'root',
        supportBigNumbers: true,
        bigNumberStrings: true,
        flags: ['-FOUND_ROWS'],
      });
    } catch (error) {
      if (Date.now() > deadline) {
        child.kill('SIGKILL');
        throw error;
      }
      await sleep(50);
    }
  }
}

async function ended(child: ChildProcess): Promise<void> {
  if (child.exitCode !== null) return;
  const exit = new Promise((resolve) => child.once('exit', resolve));
  child.kill('SIGKILL');
  await exit;
}

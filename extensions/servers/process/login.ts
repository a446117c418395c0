/**
 * A database's `root` can read and write the files of the user who runs it, and every user of the
 * machine reaches its port. So the account gets a random password before a run. Until then it is
 * open only on a Unix socket in the server's folder, which no other user can enter.
 */

import { createHash, randomBytes } from 'node:crypto';
import { closeSync, existsSync, openSync } from 'node:fs';
import { userInfo } from 'node:os';
import { basename, join } from 'node:path';
import { escape as quoted } from 'mysql2';
import { ER } from '../../../base/error-codes.ts';
import { SqlError } from '../../../cluster/shared/errors.ts';
import type { Session } from '../../../cluster/shared/session.ts';
import type { SessionOptions } from '../../../runner/mysql-client/mysql-session.ts';
import { openSession } from '../../../runner/mysql-client/open-session.ts';
import { inSession, succeeds, textOf } from '../connect/server-queries.ts';
import { LOOPBACK } from './reserve-ports.ts';

const SOCKET = 'sock';
const LIMITS = { connectTimeout: 5000, statementTimeout: 60_000 };

/** TiDB then creates only `root@localhost`, for its own system user on the socket. */
export const SECURE_BOOTSTRAP = ['--initialize-secure', `--socket=${SOCKET}`];

/** The flags that a command lacks. A wrapper, such as a container, may hide the socket. */
export function bootstrapFlags([program = '', ...flags]: readonly string[]): readonly string[] {
  const hasChosen = flags.some((flag) => /^--?(?:initialize-|socket)/.test(flag));
  return basename(program).startsWith('tidb-server') && !hasChosen ? SECURE_BOOTSTRAP : [];
}

/** The clients' account on the servers of one file. */
export class Login {
  /** Why the servers have kept their empty password, if they have. */
  refusal: string | undefined = undefined;
  private readonly secret = randomBytes(24).toString('hex');

  constructor(readonly user: string) {}

  get password(): string {
    return this.refusal === undefined ? this.secret : '';
  }

  open(port: number, overrides: Partial<SessionOptions> = {}): Promise<Session> {
    return openSession(port, this.user, { password: this.password, ...overrides });
  }

  /** Sets the password on a new server, unless it has it from its cluster. Rejects if it is down. */
  async secure(port: number, folder: string): Promise<void> {
    try {
      return (await this.open(port, LIMITS)).close();
    } catch (error) {
      if (!(error instanceof SqlError)) throw error;
    }
    const hasSocket = existsSync(join(folder, SOCKET));
    const opening = hasSocket ? this.openSocket(folder) : openSession(port, this.user, LIMITS);
    await inSession(opening, async (session) => {
      try {
        for (const sql of await this.statementsFor(session)) await session.execute(sql);
      } catch (error) {
        if (!(error instanceof SqlError)) throw error;
        // The message of a syntax error quotes the statement.
        const refusal = `it refused to set a password for ${this.user} (error ${error.code})`;
        const opened = inSession(openSession(port, this.user, LIMITS), async () => {});
        if (!(await succeeds(opened))) throw new Error(refusal);
        this.refusal = refusal;
      }
    });
  }

  /** The path of a socket may have only about 100 bytes, which a temporary folder can exceed. */
  private async openSocket(folder: string): Promise<Session> {
    const descriptor = openSync(folder, 'r');
    const parent = process.platform === 'linux' ? `/proc/self/fd/${descriptor}` : folder;
    const options = { ...LIMITS, socketPath: join(parent, SOCKET) };
    return openSession(0, this.user, options)
      .catch((error: unknown) => {
        // MariaDB admits a system user only under that user's own name.
        const isDenied = error instanceof SqlError && error.code !== ER.CON_COUNT_ERROR;
        if (!isDenied) throw error;
        return openSession(0, userInfo().username, options);
      })
      .finally(() => closeSync(descriptor));
  }

  private async statementsFor(session: Session): Promise<string[]> {
    const user = quoted(this.user);
    const { rows } = await session.execute(`SELECT host FROM mysql.user WHERE user = ${user}`);
    const hosts = rows.map(([host]) => String(host));
    const isTidb = (await textOf(session, 'SELECT tidb_version()')) !== '';
    // TiDB keeps an account's plugin unless another is named, and logs statements that fail.
    const identified = isTidb
      ? `WITH 'mysql_native_password' AS '${nativeHash(this.secret)}'`
      : `BY '${this.secret}'`;
    const accounts = hosts.map((host) => `${user}@${quoted(host)} IDENTIFIED ${identified}`);
    const statements = [`ALTER USER ${accounts.join(', ')}`];
    if (hosts.join() !== 'localhost') return statements;
    return [
      ...statements,
      `RENAME USER ${user}@'localhost' TO ${user}@'${isTidb ? '%' : LOOPBACK}'`,
    ];
  }
}

function nativeHash(password: string): string {
  const once = createHash('sha1').update(password).digest();
  return `*${createHash('sha1').update(once).digest('hex').toUpperCase()}`;
}

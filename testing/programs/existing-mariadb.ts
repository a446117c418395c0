import { execFileSync } from 'node:child_process';
import { chmodSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { stringify } from 'yaml';
import { openSession } from '../../runner/mysql-client/open-session.ts';
import { freePorts } from './free-ports.ts';
import { newMariaDb } from './mariadb-data.ts';

type Action = 'start' | 'kill' | 'crash' | 'pause' | 'continue' | 'up';

/** A name that would not survive a shell. */
export const SERVER_NAME = 'db 1; $(touch here) "x';

/**
 * A MariaDB that Wavetank did not start. A script controls it, as `docker kill` and the like would.
 */
export interface ExistingMariaDb {
  /** A file for `--target=processes:`, with working commands for `kill` and `pause`. */
  readonly file: string;
  readonly port: number;
  /** A command that prints its log. */
  readonly log: readonly string[];
  /** The command for an action, as a file would have it. */
  command(action: Action): string[];
  /** Writes another file for it; returns the value for `--target`. */
  target(kind: object, login?: string, database?: string): string;
  do(action: Action): void;
  /** Whether the process exists. */
  isUp(): boolean;
  /** Executes statements as root, once the server responds; resolves to the rows of the last. */
  sql(statements: string): Promise<string>;
  stop(): void;
}

async function connectAsRoot(port: number) {
  for (;;) {
    const session = await openSession(port, 'root', { statementTimeout: 30_000 }).catch(() => {});
    if (session !== undefined) return session;
    await sleep(50);
  }
}

/** Returns the path of a script that takes an action and the server's name. */
function writeControlScript(folder: string, command: readonly string[]): string {
  const script = join(folder, 'server');
  writeFileSync(
    script,
    `#!/bin/sh
[ "$2" = '${SERVER_NAME}' ] || { echo "no server $2"; exit 1; }
cd ${folder}
ulimit -c 0
up() { case $(ps -o state= -p "$(cat pid)") in [DRST]*) ;; *) return 1 ;; esac; }
end() { up && kill -s "$1" "$(cat pid)" && while up; do sleep 0.05; done; }
case $1 in
  start) up || { ${command.join(' ')} >>log 2>&1 & echo $! >pid; } ;;
  kill) end KILL ;;
  crash) end SEGV ;;
  pause) kill -s STOP "$(cat pid)" ;;
  continue) kill -s CONT "$(cat pid)" ;;
  up) up ;;
esac
`,
  );
  chmodSync(script, 0o755);
  return script;
}

/** @param options further options of `mariadbd` */
export async function startExistingMariaDb(...options: string[]): Promise<ExistingMariaDb> {
  const folder = mkdtempSync(join(tmpdir(), 'wavetank-existing-'));
  const [port = 0] = await freePorts(1);
  const listen = [`--port=${port}`, '--bind-address=127.0.0.1', `--socket=${folder}/socket`];
  const server = [...newMariaDb(folder), ...listen, '--max-connections=400', '--skip-name-resolve'];
  const script = writeControlScript(folder, [...server, ...options]);
  const command = (action: Action): string[] => [script, action, '{name}'];
  let files = 0;
  const target = (kind: object, login = 'root', database = 'existing'): string => {
    const path = join(folder, `servers-${files++}.yaml`);
    const address = `mysql://${login}@127.0.0.1:${port}/${database}`;
    const running = { [SERVER_NAME]: `127.0.0.1:${port}` };
    writeFileSync(path, stringify({ address, servers: { mariadb: { running, ...kind } } }));
    return `processes:${path}`;
  };
  const act = (action: Action): void => {
    execFileSync(script, [action, SERVER_NAME], { stdio: 'ignore' });
  };
  const isUp = (): boolean => {
    try {
      act('up');
      return true;
    } catch {
      return false;
    }
  };
  const sql = async (statements: string): Promise<string> => {
    const session = await connectAsRoot(port);
    const { rows } = await session.execute(statements).finally(() => session.close());
    return rows.join();
  };
  const faults = {
    kill: { do: command('kill'), undo: command('start') },
    pause: { do: command('pause'), undo: command('continue') },
  };
  act('start');
  await sql('SELECT 1');
  return {
    file: target({ faults }).replace('processes:', ''),
    port,
    log: ['cat', join(folder, 'log')],
    command,
    target,
    do: act,
    isUp,
    sql,
    stop() {
      if (isUp()) act('kill');
      rmSync(folder, { recursive: true, force: true, maxRetries: 10 });
    },
  };
}

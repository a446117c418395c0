import { execFileSync } from 'node:child_process';
import { chmodSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { freePorts } from '../../runner/target/processes/started-servers.ts';
import { openSession } from '../../runner/target/pulse.ts';
import { newMariaDb } from './mariadb-data.ts';

/**
 * MariaDB servers that run already as far as Wavetank can know: a script of the test starts and
 * kills them, as `docker start` and `docker kill` would.
 */
export interface StrangeServers {
  /** File for `--target=processes:`. */
  readonly file: string;
  readonly port: number;
  /** `start`, `kill`, `pause` or `continue`, by hand. */
  do(what: string): void;
  /** Whether the process is there. */
  isUp(): boolean;
  stop(): void;
}

async function untilItAnswers(port: number): Promise<void> {
  const session = await openSession(port, 'root').catch(() => undefined);
  session?.close();
  if (session !== undefined) return;
  await sleep(50);
  return untilItAnswers(port);
}

/** A name that a shell would not leave alone. */
export const STRANGE_NAME = 'db 1; $(touch here) "x';

/** @param options further ones of `mariadbd` */
export async function startStrange(...options: readonly string[]): Promise<StrangeServers> {
  const folder = mkdtempSync(join(tmpdir(), 'wavetank-strange-'));
  const [port = 0] = await freePorts(1);
  const listen = [`--port=${port}`, '--bind-address=127.0.0.1', `--socket=${folder}/socket`];
  const server = [...newMariaDb(folder), ...listen, '--max-connections=400', '--skip-name-resolve'];
  const command = [...server, ...options].join(' ');
  const script = join(folder, 'server');
  writeFileSync(
    script,
    `#!/bin/sh
[ "$2" = '${STRANGE_NAME}' ] || { echo "no server $2"; exit 1; }
cd ${folder}
up() { case $(ps -o state= -p "$(cat pid)") in [DRST]*) ;; *) return 1 ;; esac; }
case $1 in
  start) up || { ${command} >>log 2>&1 & echo $! >pid; } ;;
  kill) up && kill -s KILL "$(cat pid)" && while up; do sleep 0.05; done ;;
  pause) kill -s STOP "$(cat pid)" ;;
  continue) kill -s CONT "$(cat pid)" ;;
  up) up ;;
esac
`,
  );
  chmodSync(script, 0o755);
  const file = join(folder, 'servers.yaml');
  writeFileSync(
    file,
    `address: mysql://root@127.0.0.1:${port}/strange
servers:
  mariadb:
    running:
      '${STRANGE_NAME}': 127.0.0.1:${port}
    faults:
      kill: { do: '${script} kill {name}', undo: '${script} start {name}' }
      pause: { do: '${script} pause {name}', undo: '${script} continue {name}' }
`,
  );
  const act = (what: string): void => {
    execFileSync(script, [what, STRANGE_NAME], { stdio: 'ignore' });
  };
  const isUp = (): boolean => {
    try {
      act('up');
      return true;
    } catch {
      return false;
    }
  };
  act('start');
  await untilItAnswers(port);
  return {
    file,
    port,
    do: act,
    isUp,
    stop() {
      if (isUp()) act('kill');
      rmSync(folder, { recursive: true, force: true, maxRetries: 10 });
    },
  };
}

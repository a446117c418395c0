import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { vi } from 'vitest';
import { freePorts } from '../../../testing/programs/free-ports.ts';
import { systemProgram } from '../../../testing/programs/system-package.ts';
import { portCheck } from '../../servers/connect/health-checks.ts';

/** HAProxy on loopback in front of local ports, balancing as TiDB's manual recommends. */
export async function startHaproxy(folder: string, ports: readonly number[]) {
  const program = systemProgram('haproxy', 'haproxy');
  const [port = 0] = await freePorts(1);
  const lines = [
    'listen tidb',
    `bind 127.0.0.1:${port}`,
    'mode tcp',
    'balance leastconn',
    ...['connect', 'client', 'server'].map((side) => `timeout ${side} 10m`),
    ...ports.map((each, i) => `server tidb-${i} 127.0.0.1:${each}`),
  ];
  const file = join(folder, 'haproxy.cfg');
  writeFileSync(file, `global\nmaxconn 256\n${lines.join('\n')}\n`);
  const child = spawn(program, ['-db', '-f', file], { stdio: 'ignore' });
  const exited = once(child, 'exit');
  const stop = async (): Promise<void> => {
    child.kill();
    await exited;
  };
  try {
    await vi.waitFor(portCheck({ host: '127.0.0.1', port }).run, { timeout: 30_000 });
  } catch (error) {
    await stop();
    throw error;
  }
  return { port, stop };
}

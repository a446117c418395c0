import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { createConnection } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { systemProgram } from './system-package.ts';

/** Time within which the server must listen. */
const START_LIMIT_MS = 30_000;

/** A Redis server for tests, on loopback, that can be stopped and restarted. */
export class RedisServer {
  readonly port: number;
  private readonly folder: string;
  private readonly password: string;
  private child: ChildProcess | undefined = undefined;

  /** @param folder for its data */
  constructor(folder: string, port: number, password = '') {
    this.folder = folder;
    this.password = password;
    this.port = port;
  }

  async start(): Promise<void> {
    const program = systemProgram('redis-server', 'redis-server');
    const location = ['--bind', '127.0.0.1', '--port', String(this.port), '--dir', this.folder];
    const settings = ['--appendonly', 'yes', '--save', '', '--requirepass', this.password];
    this.child = spawn(program, [...location, ...settings], { stdio: 'ignore' });
    const deadline = Date.now() + START_LIMIT_MS;
    while (!(await this.listens())) {
      if (Date.now() > deadline) throw new Error('redis-server does not listen');
      await sleep(50);
    }
  }

  async stop(): Promise<void> {
    const { child } = this;
    if (child === undefined || child.exitCode !== null) return;
    child.kill('SIGTERM');
    await once(child, 'exit');
  }

  private async listens(): Promise<boolean> {
    const socket = createConnection(this.port, '127.0.0.1');
    const [event] = await Promise.race([
      once(socket, 'connect').then(() => ['connect']),
      once(socket, 'error').then(() => ['error']),
    ]).catch(() => ['error']);
    socket.destroy();
    return event === 'connect';
  }
}

import { once } from 'node:events';
import { execa } from 'execa';
import { PROGRAM } from '../../../testing/commands/program.ts';
import { freePorts } from '../../../testing/programs/free-ports.ts';

export interface ServedMock {
  /** The value of `--target`. */
  readonly address: string;
  stop(): void;
}

/** A served simulation, as a mock of an existing TiDB. */
export async function serveMock(folder: string): Promise<ServedMock> {
  const [port] = await freePorts(1);
  const words = [PROGRAM, 'serve', `--port=${port}`, '--seed=1'];
  const server = execa(process.execPath, words, { cwd: folder, reject: false, all: true });
  await once(server.all, 'data');
  return { address: `mysql://root@127.0.0.1:${port}`, stop: () => void server.kill('SIGKILL') };
}

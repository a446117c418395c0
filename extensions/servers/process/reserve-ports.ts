/**
 * A killed server must find its port free minutes later. So ports come from below the range that
 * systems use for outgoing connections, in blocks. A run claims a block by listening on its first
 * port, which the system releases however the run ends.
 */
import { randomInt } from 'node:crypto';
import { createServer, type Server } from 'node:net';
import { UsageError } from '../../../base/usage-error.ts';

export const LOOPBACK = '127.0.0.1';
/** On Linux, all of 127.0.0.0/8 is loopback. */
export const PROXY_HOST = '127.0.0.2';

/** Above the default ports of TiKV and TiFlash, and below Kubernetes' node ports. */
const FIRST_PORT = 21_000;
const BLOCK_SIZE = 25;
const BLOCKS = 360;

export interface ReservedPorts {
  readonly ports: readonly number[];
  release(): void;
}

export async function reservePorts(
  count: number,
  firstBlock = randomInt(BLOCKS),
): Promise<ReservedPorts> {
  const ports: number[] = [];
  const claims: Server[] = [];
  const release = (): void => {
    for (const claim of claims.splice(0)) claim.close();
  };
  for (let tried = 0; tried < BLOCKS && ports.length < count; tried++) {
    const base = FIRST_PORT + ((firstBlock + tried) % BLOCKS) * BLOCK_SIZE;
    const claim = await listenOn(base);
    if (claim === undefined) continue;
    claims.push(claim.unref());
    for (let port = base + 1; port < base + BLOCK_SIZE && ports.length < count; port++) {
      if ((await listenOn(port))?.close()) ports.push(port);
    }
  }
  if (ports.length === count) return { ports, release };
  release();
  const range = `${FIRST_PORT} to ${FIRST_PORT + BLOCKS * BLOCK_SIZE - 1}`;
  throw new UsageError(
    `--target: fewer than ${count} ports from ${range} are free: stop other runs`,
  );
}

/** Undefined if the port is in use. */
function listenOn(port: number): Promise<Server | undefined> {
  return new Promise((resolve) => {
    const server = createServer((socket) => socket.destroy());
    server.on('error', () => resolve(undefined)).listen(port, LOOPBACK, () => resolve(server));
  });
}

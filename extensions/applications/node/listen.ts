import type { IncomingMessage, ServerResponse } from 'node:http';
import type { Server } from 'node:net';
import type { NodeProcess } from './node-process.ts';
import type { Callback } from './patches.ts';

/** The first port that is chosen for `listen(0)`. */
const FIRST_FREE_PORT = 40_000;

/** Makes a server listen inside its process. No real port is opened. */
export function listen(
  { sockets }: NodeProcess,
  server: Server,
  requested: number,
  listening: Callback | null,
): Server {
  const port = requested || FIRST_FREE_PORT + sockets.servers.size;
  if (listening) server.once('listening', listening);
  sockets.listen(port, server);
  // Node's own `close` and `listening` need no more of a handle than this.
  const handle = {
    close: () => sockets.unlisten(port),
    getsockname(address: object): number {
      Object.assign(address, { address: '127.0.0.1', family: 'IPv4', port });
      return 0;
    },
    ref: () => sockets.referenced.add(server),
    unref: () => sockets.referenced.delete(server),
  };
  Object.assign(server, { _handle: handle });
  server.prependListener('request', withoutSharedState);
  setImmediate(() => server.emit('listening'));
  return server;
}

/**
 * Node caches the text of the Date header, and keeps idle sockets in a global agent. Both would
 * outlive the run.
 */
export function withoutSharedState(_: IncomingMessage, response: ServerResponse): void {
  response.setHeader('Date', new Date().toUTCString());
  response.shouldKeepAlive = false;
}

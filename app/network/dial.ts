import { type Server, Socket } from 'node:net';
import { DATABASE_HOST } from '../database-url.ts';
import { locationOf } from '../modules/source-positions.ts';
import { type Scope, scopes, unscoped } from '../node/scope.ts';
import { DatabaseConnection } from '../sql/database-connection.ts';
import { type Peer, VirtualSocket } from './virtual-socket.ts';

/** One-way latency to an external host, so that a kill can fall between request and response. */
const STUB_LATENCY_US = 10_000;

export function isLocal(host: string): boolean {
  return ['localhost', '127.0.0.1', '0.0.0.0', '::1', '[::1]', '::'].includes(host);
}

/** Connects a socket to the database, to a server of its own process, or to a stub. */
export function dial(scope: Scope, socket: Socket, host: string, port: number): void {
  const { process, request } = scope;
  const { machine } = process;
  // A pool reuses a connection, so its events do not belong to the request that opened it.
  const client = new VirtualSocket({ process }, socket, port);
  if (!process.isAlive) return;
  const own = isLocal(host) ? process.servers.get(port) : undefined;
  const stub = machine.stubs.get(host);
  if (host === DATABASE_HOST) client.peer = unscoped(() => new DatabaseConnection(process, client));
  else if (own !== undefined) accept(client, { process, request }, own, 0);
  else if (stub !== undefined) {
    accept(client, { process: stub.process, request }, stub.server, STUB_LATENCY_US);
  } else {
    const address = port === 0 ? host : `${host}:${port}`;
    machine.observer.unreachable(`${address}${locationOf(new Error())}`);
    const limit = 'a simulated process reaches only DATABASE_URL, its own servers and the stubs';
    client.fail('connect', isLocal(host) ? 'ECONNREFUSED' : 'ENOTFOUND', `${address} (${limit})`);
  }
}

/** Gives a server the other end of a client's connection. */
function accept(client: VirtualSocket, scope: Scope, server: Server, latencyUs: number): void {
  const { process } = scope;
  const send = (deliver: () => void): void =>
    latencyUs === 0 ? deliver() : process.after(latencyUs, deliver);
  const towards = (end: VirtualSocket): Peer => {
    let hasEnded = false;
    const receiveEnd = (): void => {
      if (!hasEnded) send(() => end.receiveEnd());
      hasEnded = true;
    };
    return {
      receive: (bytes) => send(() => end.receive(bytes)),
      receiveEnd,
      receiveClose: receiveEnd,
    };
  };
  scopes.run(scope, () => {
    const socket = Object.assign(new Socket({ allowHalfOpen: true }), { server });
    const accepted = new VirtualSocket(scope, socket, 0);
    Object.assign(socket, { connecting: false });
    accepted.peer = towards(client);
    client.peer = towards(accepted);
    process.post(() => scopes.run(scope, () => server.emit('connection', socket)));
  });
  client.connected();
}

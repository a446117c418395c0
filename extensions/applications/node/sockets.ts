import { type Server, Socket } from 'node:net';
import { isDatabase, isLocal } from './address.ts';
import type { RequestId, SocketEvents } from './kernel.ts';
import type { NodeProcess } from './node-process.ts';
import { type AsyncScope, scopes, unscoped } from './scope.ts';
import { locationOf } from './source-positions.ts';
import { VirtualSocket } from './virtual-socket.ts';

/** The sockets and servers of a process. */
export class Sockets implements SocketEvents {
  /** By port. */
  readonly servers = new Map<number, Server>();
  /** Those that keep the process from exiting. */
  readonly referenced = new Set<Server | Socket>();
  /** By descriptor. */
  private readonly open = new Map<number, VirtualSocket>();
  private opened = 0;

  constructor(private readonly process: NodeProcess) {}

  /** @param host or, with port 0, the path of a socket file */
  connect({ request }: AsyncScope, socket: Socket, host: string, port: number): void {
    const { process } = this;
    const descriptor = ++this.opened;
    // A pool reuses a connection, so its events do not belong to the request that opened it.
    this.open.set(descriptor, new VirtualSocket({ process }, socket, descriptor, port));
    const isOwn = isLocal(host) && process.listensOn(port);
    const isSql = !isOwn && isDatabase(host, port);
    const location = isOwn || isSql ? '' : locationOf(new Error());
    const address = { host, port, isDatabase: isSql, location };
    unscoped(() => process.kernel.connect(descriptor, address, request));
  }

  close(descriptor: number): void {
    const socket = this.open.get(descriptor)?.socket;
    if (socket === undefined) return;
    this.open.delete(descriptor);
    this.referenced.delete(socket);
    unscoped(() => this.process.kernel.close(descriptor));
  }

  listen(port: number, server: Server): void {
    this.servers.set(port, server);
    this.referenced.add(server);
    unscoped(() => this.process.kernel.listen(port));
  }

  unlisten(port: number): void {
    const server = this.servers.get(port);
    if (server !== undefined) this.referenced.delete(server);
    this.servers.delete(port);
    unscoped(() => this.process.kernel.unlisten(port));
  }

  /** Node's global HTTP agent may outlive the simulated process, and would keep its sockets. */
  abandon(): void {
    for (const { socket } of this.open.values()) socket.emit('agentRemove');
  }

  accept(descriptor: number, port: number, request: RequestId | undefined): void {
    const { process } = this;
    const server = this.servers.get(port);
    const scope = { process, request };
    scopes.run(scope, () => {
      const socket = Object.assign(new Socket({ allowHalfOpen: true }), { server });
      this.open.set(descriptor, new VirtualSocket(scope, socket, descriptor, 0));
      Object.assign(socket, { connecting: false });
      process.post(() =>
        scopes.run(scope, () => (server ? server.emit('connection', socket) : socket.destroy())),
      );
    });
  }

  connected(descriptor: number): void {
    this.open.get(descriptor)?.connected();
  }

  receive(descriptor: number, bytes: Buffer): void {
    this.open.get(descriptor)?.receive(bytes);
  }

  receiveEnd(descriptor: number): void {
    this.open.get(descriptor)?.receiveEnd();
  }

  fail(descriptor: number, syscall: string, code: string, detail: string): void {
    this.open.get(descriptor)?.fail(syscall, code, detail);
  }
}

import { VIRTUAL_EPOCH_US } from '../../../cluster/shared/calendar.ts';
import type { Endpoint, SocketPeer } from '../network/peer.ts';
import { isLocal } from '../node/address.ts';
import type { Kernel, RequestId, SocketAddress, SocketEvents } from '../node/kernel.ts';
import { DatabaseConnection } from '../sql/database-connection.ts';
import type { SimulatedProcess } from './process.ts';

/** One-way latency to an external host, so that a kill can fall between request and response. */
const STUB_LATENCY_US = 10_000;
const REACHABLE = 'a simulated process reaches only the database, its own servers and the stubs';

/** Connects the sockets of a process to the database, to its own servers, or to a stub. */
export class ProcessKernel implements Kernel {
  /** By descriptor. */
  private readonly peers = new Map<number, SocketPeer>();
  private accepted = 0;

  constructor(
    private readonly process: SimulatedProcess,
    private readonly events: SocketEvents,
  ) {}

  connect(socket: number, address: SocketAddress, request: RequestId | undefined): void {
    const { process } = this;
    const { host, port, location } = address;
    if (!process.isAlive) return;
    const client = this.endpointOf(socket);
    const own = isLocal(host) ? process.servers.get(port) : undefined;
    const stub = process.machine.stubs.get(host);
    if (own !== undefined) this.attach(socket, own.accept(client, port, request, 0));
    else if (stub !== undefined) {
      const caller = request ?? this.backgroundCaller();
      this.attach(socket, stub.kernel.accept(client, stub.port, caller, STUB_LATENCY_US));
    } else if (address.isDatabase) {
      if (this === process.kernel) this.requireUtc();
      this.attach(socket, new DatabaseConnection(process, client, process.activityOf(request)));
    } else {
      const name = port === 0 ? host : `${host}:${port}`;
      const code = isLocal(host) ? 'ECONNREFUSED' : port === 0 ? 'ENOENT' : 'ENOTFOUND';
      this.refused(`a connection to ${name}${location}`);
      client.fail('connect', code, `${name} (${REACHABLE})`);
    }
  }

  write(socket: number, bytes: Buffer, request: RequestId | undefined): void {
    this.peers.get(socket)?.receive(bytes, this.process.activityOf(request));
  }

  end(socket: number): void {
    this.peers.get(socket)?.receiveEnd();
  }

  close(socket: number): void {
    const peer = this.peers.get(socket);
    this.peers.delete(socket);
    peer?.receiveClose();
  }

  listen(port: number): void {
    this.process.servers.set(port, this);
    for (const listener of this.process.onListen) listener();
  }

  unlisten(port: number): void {
    this.process.servers.delete(port);
  }

  escaped(what: string): void {
    this.process.machine.observer.unrepeatable(`${this.process.name} used ${what}`);
  }

  refused(what: string): void {
    this.process.machine.observer.refused(what);
  }

  observed(call: string, result: string): void {
    this.process.machine.noteCall(this.process.name, () => call, result);
  }

  /** Lets a stub record a call that belongs to no request. */
  private backgroundCaller(): RequestId {
    const { name: instance, machine } = this.process;
    return (
      machine.requests.push({ name: 'background work', instance, statements: [], calls: [] }) - 1
    );
  }

  /** A driver in the test's own process formats a `Date` in the time zone of that process. */
  private requireUtc(): void {
    if (new Date(VIRTUAL_EPOCH_US / 1000).getTimezoneOffset() === 0) return;
    const cause = 'a worker thread cannot set its time zone: start the tests with TZ=UTC';
    this.process.machine.observer.unrepeatable(cause);
  }

  private attach(socket: number, peer: SocketPeer): void {
    this.peers.set(socket, peer);
    this.process.onDeath.add(this.closeAll);
  }

  private readonly closeAll = (): void => {
    for (const socket of [...this.peers.keys()]) this.close(socket);
  };

  /** Gives a server the other end of a client's connection, and returns the client's peer. */
  private accept(
    client: Endpoint,
    port: number,
    request: RequestId | undefined,
    latencyUs: number,
  ): SocketPeer {
    const socket = --this.accepted;
    const send = (deliver: () => void): void =>
      latencyUs === 0 ? deliver() : this.process.after(latencyUs, deliver);
    this.attach(socket, towards(client, send));
    this.events.accept(socket, port, request);
    client.connected();
    return towards(this.endpointOf(socket), send);
  }

  private endpointOf(socket: number): Endpoint {
    const { events } = this;
    return {
      connected: () => events.connected(socket),
      receive: (bytes) => events.receive(socket, bytes),
      receiveEnd: () => events.receiveEnd(socket),
      fail: (syscall, code, detail = '') => events.fail(socket, syscall, code, detail),
    };
  }
}

function towards(end: Endpoint, send: (deliver: () => void) => void): SocketPeer {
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
}

/**
 * The MySQL protocol without a network: mysql2 at one end, Wavetank's protocol layer and a
 * simulated session at the other, and two queues as the socket. Unlike real sockets, these deliver
 * only when the simulation loop says so.
 *
 * The client's bytes reach the server immediately, in the turn of user code that wrote them, like
 * the request of a direct session. The server's bytes wait until all user code is idle: after an
 * event that produces a response, the loop alternates between delivering bytes and running the
 * driver and the case until both are idle, and only then runs the next event. So the driver's ticks
 * and microtasks take no virtual time and change no ordering.
 */

import { createHash } from 'node:crypto';
import { EventEmitter } from 'node:events';
import { setImmediate } from 'node:timers/promises';
import type { ProtocolSource, SessionSource } from '../../cluster/shared/session.ts';
import { NONCE_LENGTH, SessionBackend, WireConnection } from '../../cluster/wire/index.ts';
import { MysqlSession } from '../../runner/mysql-client/mysql-session.ts';

/** All virtual sockets of one simulation. */
export class VirtualWire {
  /** Totals of the traffic so far. */
  readonly seen = { bytes: 0, packets: 0, connections: 0 };
  private arriving: (() => void)[] = [];

  /** Alternates between running user code and delivering bytes until both are idle. */
  async drain(): Promise<void> {
    do await setImmediate();
    while (this.deliver());
  }

  /** Sessions that speak to `source` through mysql2. */
  over(source: ProtocolSource): SessionSource {
    return {
      nodeCount: source.nodeCount,
      connect: (node) => MysqlSession.open(this.options(source, node ?? 0)),
    };
  }

  /** Queues a delivery for when the client is idle. */
  later(arrive: () => void): void {
    this.arriving.push(arrive);
  }

  private deliver(): boolean {
    const { arriving } = this;
    this.arriving = [];
    for (const arrive of arriving) arrive();
    return arriving.length > 0;
  }

  /** The options with which mysql2 opens a new connection to a node. */
  options(source: ProtocolSource, node: number) {
    const socket = new DriverSocket(this);
    this.seen.connections++;
    source.connect(node).then(
      (session) => {
        const wire = new WireConnection(
          {
            version: '8.0.11-TiDB',
            connectionId: session.id,
            peerHost: 'client',
            nonce: NONCE,
            account: ACCOUNT,
            digests: DIGESTS,
            statistics: () => '',
          },
          new SessionBackend(session, (error) => {
            throw error;
          }),
          { send: (bytes) => socket.arrive(bytes), end: () => socket.arriveEnd() },
        );
        socket.attach(wire);
      },
      () => socket.arriveEnd(),
    );
    const { user, password } = ACCOUNT;
    // Any other collation would need an extra statement to set it.
    const charset = 'UTF8MB4_BIN';
    return { user, password, stream: socket, connectTimeout: 0, charset };
  }
}

const ACCOUNT = { user: 'root', password: 'secret', plugin: 'caching_sha2_password' } as const;
/** A fixed nonce, because nothing depends on its value. */
const NONCE = new Uint8Array(NONCE_LENGTH).fill(7);
const DIGESTS = { sha1: digest('sha1'), sha256: digest('sha256') };

function digest(algorithm: string): (bytes: Uint8Array) => Uint8Array {
  return (bytes) => new Uint8Array(createHash(algorithm).update(bytes).digest());
}

/** The socket that mysql2 is given. */
export class DriverSocket extends EventEmitter {
  private readonly wire: VirtualWire;
  private server: WireConnection | undefined = undefined;
  private over = false;

  constructor(wire: VirtualWire) {
    super();
    this.wire = wire;
  }

  /** Connects the server, which sends its handshake. */
  attach(server: WireConnection): void {
    this.server = server;
    if (this.over) server.close();
    else server.open();
  }

  /** Delivers the client's bytes immediately. */
  write(bytes: Uint8Array): boolean {
    this.wire.seen.packets++;
    this.wire.seen.bytes += bytes.length;
    this.server?.receive(new Uint8Array(bytes));
    return true;
  }

  /** Queues the server's bytes. */
  arrive(bytes: Uint8Array): boolean {
    this.wire.seen.bytes += bytes.length;
    this.wire.later(() => {
      if (!this.over) this.emit('data', Buffer.from(bytes));
    });
    return true;
  }

  /** The server has closed the connection. */
  arriveEnd(): void {
    this.wire.later(() => this.finish());
  }

  /** The client closes the connection. */
  end(): void {
    if (this.over) return;
    this.over = true;
    this.server?.close();
  }

  destroy(): void {
    this.end();
  }

  pause(): void {}

  resume(): void {}

  private finish(): void {
    if (this.over) return;
    this.over = true;
    this.emit('end');
    this.emit('close');
  }
}

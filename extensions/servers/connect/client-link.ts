import { connect } from 'node:net';
import { Duplex } from 'node:stream';
import { NO_DELAY, OrderedDelivery } from './ordered-delivery.ts';

/** The network between the clients and one server. It can hold data and delay responses. */
export class ClientLink {
  delay = NO_DELAY;
  private resume: (() => void) | undefined = undefined;
  private held: Promise<void> | undefined = undefined;

  constructor(readonly port: number) {}

  get isHeld(): boolean {
    return this.held !== undefined;
  }

  hold(): void {
    this.held ??= new Promise((resolve) => {
      this.resume = resolve;
    });
  }

  release(): void {
    this.resume?.();
    this.held = undefined;
  }

  /** A new connection, for mysql2. */
  open(): Duplex {
    const request = new OrderedDelivery(() => this.held);
    const response = new OrderedDelivery(() => this.held);
    const socket = connect({ host: '127.0.0.1', port: this.port, noDelay: true });
    const duplex = new Duplex({
      allowHalfOpen: false,
      read: () => {},
      write: (bytes, _encoding, done) => {
        request.send(() => socket.destroyed || socket.write(bytes));
        done();
      },
      final: (done) => {
        request.send(() => socket.end());
        done();
      },
      destroy: (error, done) => {
        socket.destroy();
        done(error);
      },
    });
    socket.on('data', (bytes) => response.send(() => duplex.push(bytes), this.delay));
    socket.on('error', (error) => response.send(() => duplex.destroy(error)));
    socket.on('end', () => response.send(() => duplex.push(null)));
    return duplex;
  }
}

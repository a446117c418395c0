import { connect } from 'node:net';
import { Duplex } from 'node:stream';
import { setTimeout as sleep } from 'node:timers/promises';

/** As in netem: latency plus or minus jitter, with a correlation (0 to 1) between packets. */
export const NO_DELAY = { latencyMs: 0, jitterMs: 0, correlation: 0 };

/** The network between the clients and one server. It can hold data and delay responses. */
export class ClientLink {
  delay = NO_DELAY;
  private lastRandom = 0.5;
  private resume: (() => void) | undefined = undefined;
  private held = Promise.resolve();

  constructor(readonly port: number) {}

  get isHeld(): boolean {
    return this.resume !== undefined;
  }

  hold(): void {
    this.held = new Promise((resolve) => {
      this.resume = resolve;
    });
  }

  release(): void {
    this.resume?.();
    this.resume = undefined;
  }

  /** A new connection, for mysql2. */
  open(): Duplex {
    const [request, response] = [this.direction(), this.direction()];
    const socket = connect({ host: '127.0.0.1', port: this.port, noDelay: true });
    const duplex = new Duplex({
      allowHalfOpen: false,
      read: () => {},
      write: (bytes, _encoding, done) => {
        request(0, () => socket.destroyed || socket.write(bytes));
        done();
      },
      final: (done) => {
        request(0, () => socket.end());
        done();
      },
      destroy: (error, done) => {
        socket.destroy();
        done(error);
      },
    });
    socket.on('data', (bytes) => response(this.nextDelayMs(), () => duplex.push(bytes)));
    socket.on('error', (error) => response(0, () => duplex.destroy(error)));
    socket.on('end', () => response(0, () => duplex.push(null)));
    return duplex;
  }

  /** One direction of a connection, in which data arrives in the order in which it was sent. */
  private direction(): (delayMs: number, deliver: () => void) => void {
    let lastDelivery = Promise.resolve();
    let inFlight = 0;
    return (delayMs, deliver) => {
      if (inFlight === 0 && delayMs === 0 && !this.isHeld) return deliver();
      inFlight++;
      const dueMs = Date.now() + delayMs;
      lastDelivery = lastDelivery.then(async () => {
        const remainingMs = dueMs - Date.now();
        // A long delay must not keep the process alive after the run.
        if (remainingMs > 0) await sleep(remainingMs, undefined, { ref: false });
        await this.held;
        inFlight--;
        deliver();
      });
    };
  }

  private nextDelayMs(): number {
    const { latencyMs, jitterMs, correlation } = this.delay;
    this.lastRandom = correlation * this.lastRandom + (1 - correlation) * Math.random();
    return Math.max(0, latencyMs + (2 * this.lastRandom - 1) * jitterMs);
  }
}

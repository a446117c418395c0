import { MessageChannel, receiveMessageOnPort, Worker } from 'node:worker_threads';
import { builtFile } from '../../../package-root.ts';
import { readFrom, writeTo } from './descriptor.ts';
import type { Pipe } from './link.ts';
import {
  type ChildExit,
  type FromSupervisor,
  type Launch,
  SLOTS,
  type SupervisorData,
  type ToSupervisor,
} from './supervisor-messages.ts';

/** The child has ended. */
export class PipeClosed extends Error {
  constructor(readonly ending: ChildExit) {
    super(ending.ending);
  }
}

let supervisor: SupervisorData | undefined;
let children = 0;
/** The messages that wait to be read, for each live child. */
const inboxes = new Map<number, FromSupervisor[]>();

function startSupervisor(): SupervisorData {
  const { port1, port2 } = new MessageChannel();
  const shared = new Int32Array(new SharedArrayBuffer(4 * Object.keys(SLOTS).length));
  const workerData: SupervisorData = { port: port2, shared };
  const options = { workerData, transferList: [port2], execArgv: [], env: {} };
  new Worker(builtFile('app-supervisor.cjs'), options).unref();
  return { port: port1, shared };
}

/** Starts a child process, and blocks while it waits for its bytes. */
export class ChildPipe implements Pipe {
  private readonly child = ++children;
  private readonly supervisor: SupervisorData;
  private readonly descriptor: number | undefined;

  constructor(launch: Launch) {
    supervisor ??= startSupervisor();
    this.supervisor = supervisor;
    inboxes.set(this.child, []);
    this.send({ child: this.child, launch });
    const first = this.nextMessage();
    this.descriptor = 'descriptor' in first ? first.descriptor : undefined;
  }

  write(bytes: Uint8Array): void {
    if (!inboxes.has(this.child)) return;
    if (this.descriptor === undefined) this.send({ child: this.child, bytes });
    else writeTo(this.descriptor, bytes);
  }

  read(): Uint8Array {
    if (!inboxes.has(this.child)) throw new PipeClosed({ ending: 'was killed' });
    const { shared } = this.supervisor;
    Atomics.add(shared, SLOTS.reads, 1);
    Atomics.store(shared, SLOTS.awaitedChild, this.child);
    const bytes = this.descriptor === undefined ? undefined : readFrom(this.descriptor);
    const message = bytes === undefined ? this.nextMessage() : { bytes };
    Atomics.store(shared, SLOTS.awaitedChild, 0);
    if ('bytes' in message) return message.bytes;
    throw new PipeClosed(message as ChildExit);
  }

  kill(): void {
    inboxes.delete(this.child);
    this.send({ child: this.child, kill: true });
  }

  private send(message: ToSupervisor): void {
    this.supervisor.port.postMessage(message);
  }

  private nextMessage(): FromSupervisor {
    const { port, shared } = this.supervisor;
    for (;;) {
      const next = inboxes.get(this.child)?.shift();
      if (next !== undefined) return next;
      const seen = Atomics.load(shared, SLOTS.messages);
      const message: FromSupervisor | undefined = receiveMessageOnPort(port)?.message;
      if (message === undefined) Atomics.wait(shared, SLOTS.messages, seen);
      else inboxes.get(message.child)?.push(message);
    }
  }
}

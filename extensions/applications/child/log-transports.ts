/**
 * pino runs a transport in a worker thread, through the package `thread-stream`. Here that package
 * is replaced, and the transport runs in the thread of the application, on virtual time.
 */
import { EventEmitter } from 'node:events';
import module from 'node:module';
import type { Writable } from 'node:stream';
import { pathToFileURL } from 'node:url';
import type { Callback, Patches } from '../node/patches.ts';
import { importFile } from './modules.ts';

interface TransportOptions {
  readonly filename: string;
  readonly workerData?: unknown;
}

/** pino's latest message to a transport, which has the logger's levels and keys. */
let configuration: unknown;

/** `node:worker_threads` for a transport that waits for that message. */
const INSIDE_THREAD = {
  workerData: { workerData: { pinoWillSendConfig: true } },
  parentPort: {
    on: (_: string, listener: Callback) => setImmediate(() => listener(configuration ?? {})),
    off() {},
  },
};

export function interceptLogTransports(patches: Patches): void {
  const load = Reflect.get(module, '_load') as Callback;
  patches.set(module, '_load', function (this: unknown, ...args: unknown[]) {
    const [name, parent] = args as [string, NodeJS.Module | undefined];
    if (name === 'thread-stream') return TransportStream;
    const isTransport =
      name.endsWith('worker_threads') && parent?.filename?.includes('pino-abstract-transport');
    return isTransport ? INSIDE_THREAD : load.apply(this, args);
  });
}

class TransportStream extends EventEmitter {
  ready = false;
  closed = false;
  writable = true;
  private destination: Writable | undefined = undefined;
  /** The lines that were written while the transport was loading. */
  private readonly early: string[] = [];

  constructor(options: TransportOptions) {
    super();
    this.on('message', (message) => (configuration = message));
    this.open(options).catch((error) => this.emit('error', error));
  }

  write(line: string): boolean {
    if (this.destination === undefined) this.early.push(line);
    else if (this.writable) this.destination.write(line);
    return true;
  }

  end(): void {
    if (this.writable) this.destination?.end();
    this.writable = false;
  }

  flush(done?: () => void): void {
    if (done === undefined) return;
    if (this.ready) setImmediate(done);
    else this.once('ready', () => setImmediate(done));
  }

  /**
   * Called at the exit. If the transport has not loaded, these lines may say why the start failed.
   */
  flushSync(): void {
    for (const line of this.early.splice(0)) process.stdout.write(line);
  }

  ref(): void {}

  unref(): void {}

  private async open({ filename, workerData }: TransportOptions): Promise<void> {
    let build = await importFile(
      filename.startsWith('file:') ? filename : pathToFileURL(filename).href,
    );
    while (typeof build === 'object') build = Object(build).default;
    const destination = (await (build as Callback)(workerData)) as Writable;
    destination.on('error', (error) => this.emit('error', error));
    destination.on('close', () => {
      this.closed = true;
      this.emit('finish');
      this.emit('close');
    });
    for (const line of this.early.splice(0)) destination.write(line);
    if (!this.writable) destination.end();
    this.destination = destination;
    this.ready = true;
    this.emit('ready');
  }
}

import { AsyncResource } from 'node:async_hooks';
import type { Socket } from 'node:net';
import type { RequestId } from './kernel.ts';
import { type AsyncScope, activeScope, scopes, unscoped } from './scope.ts';

/**
 * Replaces the kernel below a real `net.Socket`, so that half-open connections, writes after the
 * end, and the order of `error`, `end` and `close` are Node's own.
 */
export class VirtualSocket {
  /** Node calls back in the asynchronous context in which the socket was connected. */
  private readonly context = new AsyncResource('VirtualSocket');
  /** The request of the latest write. */
  private request: RequestId | undefined;
  private isCallingBack = false;

  /** @param scope of the socket's events */
  constructor(
    private readonly scope: AsyncScope,
    readonly socket: Socket,
    private readonly descriptor: number,
    remotePort: number,
  ) {
    this.request = activeScope()?.request;
    const { kernel, sockets } = scope.process;
    const destroy = socket._destroy.bind(socket);
    const setRef = (isReferenced: boolean) => (): Socket => {
      if (isReferenced && !socket.destroyed) sockets.referenced.add(socket);
      else sockets.referenced.delete(socket);
      return socket;
    };
    const localPort = 49_152;
    Object.assign(socket, {
      connecting: true,
      _read() {},
      _write: (chunk: Buffer | string, encoding: BufferEncoding, done: () => void) => {
        this.write(typeof chunk === 'string' ? Buffer.from(chunk, encoding) : Buffer.from(chunk));
        done();
      },
      _writev: null,
      _final: (done: () => void) => {
        unscoped(() => kernel.end(descriptor));
        done();
      },
      _destroy: (error: Error | null, done: (error?: Error | null) => void) => {
        sockets.close(descriptor);
        destroy(error, done);
      },
      resetAndDestroy: () => socket.destroy(),
      ref: setRef(true),
      unref: setRef(false),
      _peername: { address: '127.0.0.1', family: 'IPv4', port: remotePort },
      _getsockname: () => ({ address: '127.0.0.1', family: 'IPv4', port: localPort }),
    });
    socket.ref();
  }

  connected(): void {
    this.callBack(() => {
      Object.assign(this.socket, { connecting: false });
      this.socket.emit('connect');
      this.socket.emit('ready');
    });
  }

  receive(bytes: Buffer): void {
    this.callBack(() => this.socket.push(bytes));
  }

  receiveEnd(): void {
    this.callBack(() => {
      this.socket.push(null);
      this.socket.read(0);
    });
  }

  /** Fails the socket with a system error, such as `ECONNRESET`. */
  fail(syscall: string, code: string, detail: string): void {
    this.callBack(() => {
      const error = new Error(`${syscall} ${code} ${detail}`.trim());
      this.socket.destroy(Object.assign(error, { code, syscall }));
    });
  }

  private write(bytes: Buffer): void {
    const writer = activeScope();
    const { process } = this.scope;
    if (writer !== undefined && writer.process !== process && writer.process.isAlive) {
      const remedy = 'load the application with host.import, not with a static import';
      writer.process.escaped(`a connection of another process (${remedy})`, new Error());
    }
    // A driver that writes in reaction to the server continues the request before.
    if (!this.isCallingBack || writer?.request !== undefined) this.request = writer?.request;
    this.refreshTimeout();
    unscoped(() => process.kernel.write(this.descriptor, bytes, this.request));
  }

  private callBack(emit: () => unknown): void {
    this.scope.process.post(() => {
      if (this.socket.destroyed) return;
      this.refreshTimeout();
      this.isCallingBack = true;
      try {
        this.context.runInAsyncScope(() => scopes.run(this.scope, emit));
      } finally {
        this.isCallingBack = false;
      }
    });
  }

  /** Restarts the timer of `socket.setTimeout`. */
  private refreshTimeout(): void {
    Reflect.apply(Reflect.get(this.socket, '_unrefTimer'), this.socket, []);
  }
}

import type { Activity } from '../sql/statement.ts';

/** The other end of a process's connection. */
export interface SocketPeer {
  /** @param request on whose behalf the bytes were written, if that is known */
  receive(bytes: Buffer, request: Activity | undefined): void;
  /** No more bytes will come. */
  receiveEnd(): void;
  /** The socket was destroyed, or its process has died. */
  receiveClose(): void;
}

/** The socket of a process, as its peer sees it. */
export interface Endpoint {
  connected(): void;
  receive(bytes: Buffer): void;
  receiveEnd(): void;
  /** Fails the socket with a system error, such as `ECONNRESET`. */
  fail(syscall: string, code: string, detail?: string): void;
}

/**
 * The boundary between a simulated process and the simulation. No call returns anything, and every
 * argument is plain data, so the two sides may be in different processes.
 */

/** Identifies a request of a client. */
export type RequestId = number;

/** The destination of a connection. */
export interface SocketAddress {
  readonly host: string;
  readonly port: number;
  /** Whether the process expects its database there. */
  readonly isDatabase: boolean;
  /** The line that connects: `, at cache.ts:3:9`. */
  readonly location: string;
}

/** A process's calls to the outside. A socket is known by its descriptor. */
export interface Kernel {
  connect(socket: number, address: SocketAddress, request: RequestId | undefined): void;
  write(socket: number, bytes: Buffer, request: RequestId | undefined): void;
  /** No more bytes will be written. */
  end(socket: number): void;
  close(socket: number): void;
  listen(port: number): void;
  unlisten(port: number): void;
  /** Reports something that the seed does not control. */
  escaped(what: string): void;
  /** Reports a call that failed because the simulation lacks its target. */
  refused(what: string): void;
  /** Reports a call whose result may differ in another run. */
  observed(call: string, result: string): void;
}

/** The kernel's calls to a process. */
export interface SocketEvents {
  /** @param socket negative, so that it differs from those that the process has opened */
  accept(socket: number, port: number, request: RequestId | undefined): void;
  connected(socket: number): void;
  receive(socket: number, bytes: Buffer): void;
  receiveEnd(socket: number): void;
  /** @param code of a system error, such as `ECONNRESET` */
  fail(socket: number, syscall: string, code: string, detail: string): void;
}

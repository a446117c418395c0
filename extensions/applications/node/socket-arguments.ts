import net from 'node:net';
import type { Callback } from './patches.ts';

interface SocketOptions {
  readonly host?: string;
  readonly port?: number | string;
  readonly path?: string;
  /** The open connection that `tls.connect` upgrades. */
  readonly socket?: net.Socket;
}

/** The arguments of `connect` and `listen`, as Node normalizes them. */
export function normalized(args: unknown[]): [SocketOptions, Callback | null] {
  const normalize = Reflect.get(net, '_normalizeArgs') as Callback;
  return (Array.isArray(args[0]) ? args[0] : normalize(args)) as [SocketOptions, Callback | null];
}

/** Linux shows in `/proc` which process has a socket, also to a user without privileges. */
import { filesOf, procText } from './proc-files.ts';

export interface OpenSocket {
  readonly localPort: number;
  readonly remotePort: number;
  /** Whether it is connected to 127.0.0.1, and so not to a proxy. */
  readonly isDirect: boolean;
  /** Undefined if its process is not among the given ones. */
  readonly owner: string | undefined;
}

/** An established connection. gRPC reaches IPv4 addresses through IPv6 sockets. */
const ROW = /^ *\d+: \w+:(\w+) (\w+):(\w+) 01(?: +\S+){5} +(\d+)/gm;
const TABLES = ['net/tcp', 'net/tcp6'];
const LOOPBACK_IN_TABLE = '0100007F';

/** @param processes the id of each, by its name */
export function openSockets(processes: ReadonlyMap<string, number>): OpenSocket[] {
  const rows = TABLES.flatMap((path) => [...procText(path).matchAll(ROW)]);
  const owners = new Map<string, string>();
  for (const [name, pid] of processes) for (const file of filesOf(pid)) owners.set(file, name);
  return rows.map(([, local = '', host = '', remote = '', inode]) => ({
    localPort: Number.parseInt(local, 16),
    remotePort: Number.parseInt(remote, 16),
    isDirect: host.endsWith(LOOPBACK_IN_TABLE),
    owner: owners.get(`socket:[${inode}]`),
  }));
}

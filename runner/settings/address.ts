import { UsageError } from '../../base/usage-error.ts';
import { fromDriverAddress } from './driver-address.ts';
import { hasPassword, passwordRefusal } from './secrets.ts';

/** How a connection is encrypted: not at all, with any certificate, or with a verified one. */
export type Encryption = 'off' | 'on' | 'verify';

export interface HostAndPort {
  readonly host: string;
  readonly port: number;
}

export interface ServerAddress extends HostAndPort {
  /** Opens a connection, as a Node stream; absent: TCP. */
  readonly stream?: () => unknown;
}

/** The address of existing servers. It has no password, which others could read there. */
export interface Address {
  readonly user: string;
  readonly servers: readonly ServerAddress[];
  readonly database?: string;
  readonly tls: Encryption;
  /** File with the CA certificate that signed the servers' certificates. */
  readonly ca?: string;
}

/** A cluster of TiDB Operator on Kubernetes, and how its SQL is reached. */
export interface ClusterAddress extends Omit<Address, 'servers'> {
  readonly namespace: string;
  readonly cluster: string;
}

const DEFAULT_PORT = 4000;
const PORT_MAX = 65_535;
const FORM = 'mysql://user@host:port,host2:port/database?tls=off|on|verify&ca=<file>';

/**
 * The address of existing servers as `mysql://…`, from any form that is accepted. Throws a
 * `UsageError` that does not repeat the text, because a password may hide in any part of it.
 */
export function ownAddress(given: string): string {
  const text = given.trim().replace(/^(['"])(.*)\1$/s, '$2');
  if (hasPassword(text)) throw passwordRefusal('--target');
  const address = fromDriverAddress(text) ?? text.replace(/^(mysql:\/\/[^:@]*):@/, '$1@');
  if (!address.startsWith('mysql://')) throw refusal(`expected ${FORM}`);
  return address;
}

/** Reads the address of existing servers. Throws a `UsageError` that says what to type. */
export function parseAddress(given: string): Address {
  const text = ownAddress(given);
  const [, login = '', hosts = '', database = '', query = ''] =
    /^mysql:\/\/([^@/\s]+)@([^/?\s]+)(?:\/([^?\s]*))?(?:\?(\S*))?$/.exec(text) ?? [];
  if (hosts === '') throw refusal(`expected ${FORM}`);
  return { ...accountOf(login, database, query), servers: hosts.split(',').map(parseServer) };
}

/** The text from which `parseAddress` reads an address. */
export function formatAddress({ user, servers, database = '', tls, ca }: Address): string {
  const hosts = servers.map(
    ({ host, port }) => `${host.includes(':') ? `[${host}]` : host}:${port}`,
  );
  const query = String(new URLSearchParams({ ...(tls !== 'off' && { tls, ...(ca && { ca }) }) }));
  return `mysql://${encodeURIComponent(user)}@${hosts.join()}/${database}${query && `?${query}`}`;
}

const CLUSTER_FORM = 'kubernetes:user@namespace/cluster/database?tls=off|on|verify&ca=<file>';
const LABEL = '[a-z\\d](?:[a-z\\d.-]*[a-z\\d])?';
const CLUSTER = new RegExp(
  `^kubernetes:(?:([^@/\\s]+)@)?(${LABEL})/(${LABEL})(?:/([^?\\s]*))?(?:\\?(\\S*))?$`,
);

/** Reads `kubernetes:…`; the user is root unless it is named. */
export function parseClusterAddress(text: string): ClusterAddress {
  if (hasPassword(text)) throw passwordRefusal('--target');
  const [, login = 'root', namespace, cluster, database = '', query = ''] =
    CLUSTER.exec(text) ?? [];
  if (namespace === undefined || cluster === undefined) throw refusal(`expected ${CLUSTER_FORM}`);
  return { ...accountOf(login, database, query), namespace, cluster };
}

const refusal = (why: string) => new UsageError(`--target: ${why}`);

function accountOf(login: string, database: string, query: string): Omit<Address, 'servers'> {
  if (login.includes(':')) throw passwordRefusal('--target');
  if (!/^[\w$-]{0,64}$/.test(database)) throw refusal(`"${database}" is not a valid database name`);
  const parameters = new URLSearchParams(query);
  const odd = [...parameters.keys()].find((name) => name !== 'tls' && name !== 'ca');
  if (odd !== undefined) throw refusal(`unknown parameter "${odd}", expected tls or ca`);
  const ca = parameters.get('ca');
  const tls = parameters.get('tls') ?? (ca === null ? 'off' : 'verify');
  if (tls !== 'off' && tls !== 'on' && tls !== 'verify') {
    throw refusal(`expected tls=off, tls=on or tls=verify, got tls=${tls}`);
  }
  const user = parseUser(login);
  return { user, ...(database === '' ? {} : { database }), tls, ...(ca === null ? {} : { ca }) };
}

function parseUser(text: string): string {
  try {
    return decodeURIComponent(text);
  } catch {
    throw refusal('the user name has a % that is not a valid escape: write it as %25');
  }
}

function parseServer(text: string): HostAndPort {
  const server = hostAndPort(text, DEFAULT_PORT);
  if (server !== undefined) return server;
  throw refusal(`expected a host and its port, such as 127.0.0.1:4000, got ${text}`);
}

/** Reads `db-1:4000` and `[::1]:4000`; else undefined. `usual` is the port if absent. */
export function hostAndPort(text: string, usual = 0): HostAndPort | undefined {
  const [, bracketed, plain, digits = usual] =
    /^(?:\[([\da-f:]+)\]|([\p{L}\p{N}_.-]+))(?::(\d+))?$/iu.exec(text) ?? [];
  const host = bracketed ?? plain;
  const port = Number(digits);
  return host !== undefined && port > 0 && port <= PORT_MAX ? { host, port } : undefined;
}

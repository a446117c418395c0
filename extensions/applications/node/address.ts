/** Recognizes the addresses at which an application expects its database. */
import { DATABASE_HOST } from '../database-url.ts';

/** The default ports of MySQL and TiDB. */
const DATABASE_PORTS = [3306, 4000];
const HOST_VARIABLE = /^(?:\w+_)?(?:DB|DATABASE|MYSQL|MARIADB|TIDB|TYPEORM)_?HOST$/;
const URL_VALUE = /^(?:mysql2?|mariadb):\/\//;
const SOCKET_FILE = /(?:mysql|mariadb)\w*\.sock$/;

export function isLocal(host: string): boolean {
  return ['localhost', '127.0.0.1', '0.0.0.0', '::1', '[::1]', '::'].includes(host);
}

/** @param host or, with port 0, the path of a socket file */
export function isDatabase(host: string, port: number): boolean {
  if (host === DATABASE_HOST || DATABASE_PORTS.includes(port) || SOCKET_FILE.test(host))
    return true;
  return configuredDatabases().some(
    (known) => known.port === port && (known.host === host || isLocal(host)),
  );
}

export function isDatabaseHost(host: string): boolean {
  return host === DATABASE_HOST || configuredDatabases().some((known) => known.host === host);
}

/** Read at each call, because an application may load its variables from a file. */
function configuredDatabases(): { readonly host: string; readonly port: number }[] {
  return Object.entries(process.env).flatMap(([name, value = '']) => {
    if (HOST_VARIABLE.test(name)) {
      return { host: value, port: Number(process.env[name.replace(/HOST$/, 'PORT')]) };
    }
    if (!URL_VALUE.test(value) || !URL.canParse(value)) return [];
    const { hostname, port } = new URL(value);
    return { host: hostname, port: Number(port) };
  });
}

import type { Server, Socket } from 'node:net';
import { isDatabaseHost, isLocal } from './address.ts';
import { fetchIn } from './fetch.ts';
import { listen } from './listen.ts';
import type { Callback, InterceptedCall, Patches, Realm } from './patches.ts';
import { normalized } from './socket-arguments.ts';
import { interceptTls } from './tls.ts';

const net = process.getBuiltinModule('node:net');

/** Keeps simulated processes off the real network: every connection is virtual, or refused. */
export function interceptNetwork(patches: Patches): void {
  // Drivers, `http` and `http2` all end here.
  patches.intercept(net.Socket.prototype, 'connect', ({ scope, args, self }) => {
    const socket = self as Socket;
    const [{ host, port, path }, connected] = normalized(args);
    if (connected) socket.once('connect', connected);
    scope.process.sockets.connect(scope, socket, path || host || 'localhost', Number(port ?? 0));
    return socket;
  });
  patches.intercept(net.Server.prototype, 'listen', ({ scope, args, self }) => {
    const [{ port = 0 }, listening] = normalized(args);
    return listen(scope.process, self as Server, Number(port), listening);
  });
  interceptTls(patches);
  // A virtual socket has write methods of its own, so these are real ones.
  for (const method of ['_write', '_writev']) {
    patches.intercept(net.Socket.prototype, method, refuseRealSocket);
  }
  interceptDatagrams(patches);
  interceptDns(patches);
}

export function interceptFetch(patches: Patches, realm: Realm): void {
  patches.intercept(realm, 'fetch', async ({ scope, args }) => {
    return fetchIn(scope, new Request(...(args as ConstructorParameters<typeof Request>)));
  });
}

/** A connection that was opened before the run, such as that of a Redis client of the test. */
function refuseRealSocket({ scope, args, self, real }: InterceptedCall): unknown {
  const { remoteAddress, remotePort } = self as Socket;
  // Standard output is a socket too, but has no peer.
  if (remoteAddress === undefined) return real();
  const error = new Error('a simulated process cannot use a real connection');
  scope.process.escaped(`a real connection to ${remoteAddress}:${remotePort}`, error);
  return (args.at(-1) as Callback)(error);
}

/** Datagrams, such as those of a metrics client, are dropped, as a network may do. */
function interceptDatagrams(patches: Patches): void {
  const { prototype } = process.getBuiltinModule('node:dgram').Socket;
  for (const method of ['send', 'bind', 'connect']) {
    patches.intercept(prototype, method, ({ args, self }) => {
      const callback = args.at(-1);
      if (typeof callback === 'function') setImmediate(callback as Callback, null);
      return method === 'bind' ? self : undefined;
    });
  }
}

/** Only local names and those of the database resolve. */
function interceptDns(patches: Patches): void {
  const dns = process.getBuiltinModule('node:dns');
  const answer = async (method: string, [name, options]: unknown[]) => {
    if (method !== 'lookup' || !(isLocal(String(name)) || isDatabaseHost(String(name)))) {
      throw Object.assign(new Error(`${method} ENOTFOUND ${name}`), { code: 'ENOTFOUND' });
    }
    const found = { address: '127.0.0.1', family: 4 };
    return Object(options).all === true ? [found] : found;
  };
  const queries = Object.keys(dns).filter((name) => /^(?:lookup|resolve|reverse)/.test(name));
  for (const method of queries) {
    for (const owner of [dns.promises, dns.promises.Resolver.prototype]) {
      patches.intercept(owner, method, ({ args }) => answer(method, args));
    }
    for (const owner of [dns, dns.Resolver.prototype]) {
      patches.intercept(owner, method, ({ args }) => {
        const done = args.at(-1) as Callback;
        const succeed = (found: Awaited<ReturnType<typeof answer>>): unknown =>
          Array.isArray(found) ? done(null, found) : done(null, found.address, found.family);
        void answer(method, args).then(succeed, done);
      });
    }
  }
}

/**
 * The database and the stubs speak plain text, so a client gets a socket that only claims
 * encryption. Every certificate counts as valid.
 */
import { Socket } from 'node:net';
import { Duplex } from 'node:stream';
import type { InterceptedCall, Patches } from './patches.ts';
import { activeScope } from './scope.ts';
import { normalized } from './socket-arguments.ts';

const SECURED = {
  encrypted: true,
  authorized: true,
  getPeerCertificate: () => ({}),
  getProtocol: () => 'TLSv1.3',
  isSessionReused: () => false,
  // The driver `mysql` uses these two private members.
  ssl: { verifyError: () => null },
  _start() {},
};

export function interceptTls(patches: Patches): void {
  const tls = process.getBuiltinModule('node:tls');
  patches.intercept(tls, 'connect', connect);
  patches.intercept(tls, 'checkServerIdentity', () => undefined);
  const construct: ProxyHandler<typeof tls.TLSSocket>['construct'] = (type, args, target) =>
    activeScope() !== undefined && args[0] instanceof Socket
      ? upgraded(args[0])
      : Reflect.construct(type, args, target);
  patches.set(tls, 'TLSSocket', new Proxy(tls.TLSSocket, { construct }));
}

function connect({ scope, args }: InterceptedCall): Duplex {
  const [{ host = 'localhost', port, socket: open }, secured] = normalized(args);
  if (open !== undefined) return upgraded(open).once('secureConnect', secured ?? (() => {}));
  const socket = Object.assign(new Socket(), SECURED);
  socket.once('connect', () => socket.emit('secureConnect'));
  if (secured) socket.once('secureConnect', secured);
  scope.process.sockets.connect(scope, socket, host, Number(port));
  return socket;
}

/** A driver keeps listening to the plain socket, and so learns of its end as without TLS. */
function upgraded(plain: Socket): Duplex {
  const secure = new Duplex({
    read() {},
    write(bytes, _, done) {
      plain.write(bytes);
      done();
    },
    final: (done) => plain.end(() => done()),
    destroy(error, done) {
      plain.destroy();
      done(error);
    },
  });
  for (const name of ['ref', 'unref', 'setTimeout', 'setKeepAlive', 'setNoDelay'] as const) {
    Reflect.set(secure, name, plain[name].bind(plain));
  }
  plain.on('timeout', () => secure.emit('timeout'));
  plain.on('close', () => secure.destroy());
  // Until then, a driver may remove all listeners for data.
  process.nextTick(() => {
    plain.on('data', (bytes) => secure.push(bytes)).resume();
    secure.emit('secure');
    secure.emit('secureConnect');
  });
  return Object.assign(secure, SECURED);
}

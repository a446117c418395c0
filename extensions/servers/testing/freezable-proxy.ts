import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';

/**
 * A TCP proxy to a local port. Once frozen, it accepts connections but never responds or closes.
 */
export async function startFreezableProxy(port: number) {
  const sockets = new Set<Socket>();
  let isFrozen = false;
  const relay = (from: Socket, to: Socket): void => {
    sockets.add(from);
    from.on('error', () => undefined);
    from.on('data', (bytes) => isFrozen || to.write(new Uint8Array(bytes)));
    for (const event of ['end', 'close']) from.on(event, () => isFrozen || to.end());
  };
  const proxy = createServer({ allowHalfOpen: true, noDelay: true }, (client) => {
    const server = connect({ host: '127.0.0.1', port, noDelay: true });
    relay(client, server);
    relay(server, client);
  });
  await once(proxy.listen(0, '127.0.0.1'), 'listening');
  return {
    port: (proxy.address() as AddressInfo).port,
    freeze(): void {
      isFrozen = true;
    },
    stop(): void {
      proxy.close();
      for (const socket of sockets) socket.destroy();
    },
  };
}

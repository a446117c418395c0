import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import { expect, test } from 'vitest';
import {
  LEDGER_F,
  type ReadValue,
  type TransferValue,
} from '../../../checker/ledger/ledger-ops.ts';
import { UNWATCHED } from '../../../runner/phases/input-and-result.ts';
import { runPhases } from '../../../runner/phases/run-phases.ts';
import { resolveOptions } from '../../../runner/settings/options.ts';
import { HURRY_US } from '../../serve/hurry.ts';
import { liveWorld, serve } from '../../serve/serve.ts';
import { assembleTarget } from '../run/assemble-target.ts';

/** COM_QUERY (3) with its statement, as it follows the packet header. */
const COMMIT = '\u0003COMMIT';
/** Commits that pass between two that are interrupted. */
const SPARED = 3;

/** ProxySQL's response after it has killed a query: error 1317. */
const TEXT = new TextEncoder().encode('#70100Query execution was interrupted');
const KILLED = new Uint8Array([TEXT.length + 3, 0, 0, 1, 0xff, 1317 & 0xff, 1317 >> 8, ...TEXT]);

/**
 * A proxy that drops the server connection at a COMMIT, alternately before the server receives it
 * and after the server has responded. The client either loses its connection too, or gets an error
 * packet, as from ProxySQL.
 */
async function cuttingProxy(port: number) {
  let commits = 0;
  let cuts = 0;
  const sockets = new Set<Socket>();
  const proxy = createServer({ noDelay: true }, (client) => {
    const server = connect({ port, host: '127.0.0.1', noDelay: true });
    let reply: Uint8Array | undefined;
    const cut = (): void => {
      server.destroy();
      if (reply === undefined) client.destroy();
      else if (!client.writableEnded) client.end(reply);
    };
    for (const socket of [client, server]) {
      sockets.add(socket.on('error', cut).on('close', cut));
    }
    let doomed = false;
    client.on('data', (bytes: Buffer) => {
      if (bytes.toString('latin1', 4) === COMMIT && ++commits % (SPARED + 1) === 0) {
        reply = ++cuts % 4 > 1 ? KILLED : undefined;
        if (cuts % 2 === 0) return cut();
        doomed = true;
      }
      server.write(new Uint8Array(bytes));
    });
    server.on('data', (bytes) => (doomed ? cut() : client.write(new Uint8Array(bytes))));
  });
  await once(proxy.listen(0, '127.0.0.1'), 'listening');
  const stop = (): void => {
    proxy.close();
    for (const socket of sockets) socket.destroy();
  };
  return { port: (proxy.address() as AddressInfo).port, stop };
}

test('a connection lost during COMMIT leaves a transfer indeterminate', async () => {
  const cluster = { seed: '1', tidb: 2, tikv: 3, pd: 1, profile: 'v8.5.0', bugs: [] } as const;
  const serving = await serve({
    world: () => liveWorld({ ...cluster, scaleDenominator: 1 }),
    port: 0,
    host: '127.0.0.1',
    hurryUs: HURRY_US,
    account: { user: 'root', password: '', plugin: 'mysql_native_password' },
    log: () => {},
    record: () => {},
    say: () => {},
  });
  const proxy = await cuttingProxy(serving.port);
  const settings = {
    target: `mysql://root@127.0.0.1:${proxy.port}`,
    runTimeUs: 3_000_000,
    concurrency: 5,
    nemeses: [],
  };
  const indeterminate: string[] = [];
  const codes = new Set<string | undefined>();
  const present = new Set<string>();
  const { checks } = await runPhases(
    await assembleTarget(
      resolveOptions('ledger', settings, () => '1'),
      {
        ...UNWATCHED,
        operation({ f, outcome, value, error }) {
          if (f === LEDGER_F.transfer && outcome === 'info') {
            codes.add(error?.slice(0, 4));
            indeterminate.push((value as TransferValue).group);
          } else if (f === LEDGER_F.read && outcome === 'ok') {
            for (const group of (value as ReadValue).groups) present.add(group);
          }
        },
      },
    ),
  );
  proxy.stop();
  await serving.stop();
  expect(checks.filter(({ verdict }) => verdict !== 'valid')).toEqual([]);
  expect(codes).toEqual(new Set(['2013', '1317']));
  expect(new Set(indeterminate.map((group) => present.has(group)))).toEqual(new Set([true, false]));
});

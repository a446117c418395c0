import { once } from 'node:events';
import { createServer as createHttpServer } from 'node:http';
import { type AddressInfo, createServer, type Server } from 'node:net';
import { expect, onTestFinished, test } from 'vitest';
import { openSession } from '../../../runner/mysql-client/open-session.ts';
import { quotaCommand } from '../testing/quota-command.ts';
import { portCheck } from './health-checks.ts';
import { httpRequest } from './http-request.ts';

const LIMIT_MS = 1000;

const { server: tidb } = quotaCommand();

async function portOf(server: Server): Promise<number> {
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void server.close());
  return (server.address() as AddressInfo).port;
}

function stall(ms: number): void {
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, ms);
}

test('a stall of Wavetank itself is no timeout of a server', async () => {
  const port = await portOf(createHttpServer((_, response) => response.end('up')));
  const { target } = await tidb([], 'v8.5.0', 'SELECT 1');
  const pending = Promise.allSettled([
    httpRequest(`http://127.0.0.1:${port}/`, LIMIT_MS),
    portCheck({ host: '127.0.0.1', port }).run(),
    openSession(Number(/:(\d+)/.exec(target)?.[1]), 'root').then((session) => session.close()),
  ]);
  stall(LIMIT_MS + 100);
  expect((await pending).filter(({ status }) => status === 'rejected')).toEqual([]);
});

test('a server that accepts connections and never responds times out', async () => {
  const port = await portOf(createServer((socket) => socket.on('error', () => {}).resume()));
  await expect(httpRequest(`http://127.0.0.1:${port}/`, 20)).rejects.toThrow(
    'no response within 0.02 s',
  );
  await expect(openSession(port, 'root', { connectTimeout: 20 })).rejects.toThrow(
    'cannot connect: connect ETIMEDOUT',
  );
});

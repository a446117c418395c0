import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import type { Duplex } from 'node:stream';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, expect, onTestFinished, test, vi } from 'vitest';
import { ClientLink } from './client-link.ts';
import { NO_DELAY } from './ordered-delivery.ts';

/** A server that echoes its input. */
const server = createServer((socket) => void socket.on('error', () => {}).pipe(socket));
let link: ClientLink;
beforeAll(async () => {
  await once(server.listen(0, '127.0.0.1'), 'listening');
  link = new ClientLink((server.address() as AddressInfo).port);
});
afterAll(() => void server.close());

/** Sends a word, and resolves to the response and its latency. */
async function echo(
  connection: Duplex,
  word: string,
): Promise<{ response: string; tookMs: number }> {
  const sentMs = Date.now();
  connection.write(word);
  const [response] = await once(connection, 'data');
  return { response: String(response), tookMs: Date.now() - sentMs };
}

test('held data arrives in order when it is released', async () => {
  const connection = link.open();
  await echo(connection, 'ready');
  link.hold();
  const received: string[] = [];
  connection.on('data', (bytes) => received.push(String(bytes)));
  for (const word of ['a', 'b', 'c']) connection.write(word);
  await sleep(50);
  expect(received).toEqual([]);
  link.release();
  await expect.poll(() => received.join('').length).toBeGreaterThanOrEqual(3);
  expect(received.join('')).toBe('abc');
  connection.destroy();
});

test('a response is delayed by the latency until the delay is removed', async () => {
  const connection = link.open();
  await echo(connection, 'ready');
  link.delay = { latencyMs: 300, jitterMs: 100, correlation: 0.25 };
  const late = await echo(connection, 'late');
  expect(late.response).toBe('late');
  expect(late.tookMs).toBeGreaterThanOrEqual(199);
  link.delay = NO_DELAY;
  // An upper bound on the latency would fail on a busy machine. Only a delay draws its jitter.
  const jitter = vi.spyOn(Math, 'random');
  onTestFinished(() => jitter.mockRestore());
  expect((await echo(connection, 'soon')).response).toBe('soon');
  expect(jitter).not.toHaveBeenCalled();
  connection.destroy();
});

test('a connection that the server closes is closed for its client', async () => {
  const connection = link.open();
  await echo(connection, 'ready');
  const closed = once(connection.resume(), 'close');
  connection.end();
  await closed;
});

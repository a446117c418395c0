import { spawn } from 'node:child_process';
import { createInterface } from 'node:readline';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import type { PlannedFault } from '../../../../nemesis/faults/fault.ts';
import type { ArmedFault } from '../../../../nemesis/inject/index.ts';
import { freePorts } from '../../../../testing/programs/free-ports.ts';
import { ClientLink } from '../../connect/client-link.ts';
import { LOOPBACK, PROXY_HOST } from '../../process/reserve-ports.ts';
import { sampleFault } from '../fault-support.ts';
import { armLinkFault } from './link-faults.ts';
import { ServerNetwork } from './server-network.ts';

/** Echoes what it receives. For each line of its input, it sends a word on a new connection. */
const SERVER = `
const net = require('net');
net.createServer((socket) => socket.on('error', () => {}).on('data', (word) => {
  console.log('got ' + word);
  socket.write(word);
})).listen(Number(process.argv[1]), '127.0.0.1', () => console.log('is up'));
require('readline').createInterface(process.stdin).on('close', process.exit).on('line', (line) => {
  const [host, port, word] = line.split(' ');
  net.connect(Number(port), host)
    .on('data', () => console.log('echo ' + word))
    .on('error', (error) => console.log(error.code))
    .write(word);
});`;

const NAMES = ['a', 'b', 'c'];
/** The proxy tosses a coin for each. */
const REQUESTS = 40;
const POLLING = { interval: 5 };

let network: ServerNetwork;
let seen: string[];
const servers = new Map<string, { port: number; input: NodeJS.WritableStream }>();

function send(from: string, to: string, host: string = PROXY_HOST): void {
  servers.get(from)?.input.write(`${host} ${servers.get(to)?.port} ${from}${to}\n`);
}

async function untilSeen(...lines: string[]): Promise<void> {
  await expect.poll(() => seen, POLLING).toEqual(expect.arrayContaining(lines));
}

async function injectIntoA(
  fault: PlannedFault['fault'],
  parameters: PlannedFault['parameters'] = {},
  reactionTo = (): Promise<string> => Promise.reject(new Error('no reaction')),
): Promise<ArmedFault> {
  const all = NAMES.map((name) => ({ name, link: new ClientLink(0) }));
  const armed = armLinkFault(
    { ...sampleFault(fault, 'a'), parameters },
    { network, servers: all, reactionTo },
  );
  armed.inject();
  await expect.poll(() => armed.isActive() || armed.trouble?.(), POLLING).toBeTruthy();
  return armed;
}

describe('between three processes', () => {
  beforeEach(async () => {
    network = new ServerNetwork();
    const lines: string[] = [];
    seen = lines;
    for (const [i, port] of (await freePorts(NAMES.length)).entries()) {
      const name = NAMES[i] as string;
      const child = spawn(process.execPath, ['-e', SERVER, String(port)]);
      createInterface(child.stdout).on('line', (line) => lines.push(`${name} ${line}`));
      servers.set(name, { port, input: child.stdin });
      network.setProcess(name, child.pid as number);
      await network.listen(name, port);
    }
    await untilSeen(...NAMES.map((name) => `${name} is up`));
    seen.length = 0;
  });

  afterEach(async () => {
    for (const { input } of servers.values()) input.end();
    await network.close();
  });

  test('a partition also blocks the connections that its target opens', async () => {
    const fault = await injectIntoA('partition');
    send('a', 'b');
    send('c', 'a');
    await expect.poll(() => fault.effect?.(), POLLING).toBe('held back 2 segments');
    send('c', 'b');
    await untilSeen('c echo cb', 'b got cb');
    expect(seen).toHaveLength(2);
    expect(fault.whyIdle?.()).toBe('the partition ended before the cluster reacted');
    fault.heal();
    await untilSeen('a echo ab', 'c echo ca');
    expect(fault.isOver()).toBe(true);
  });

  test('an outbound partition delivers a request, and holds its response', async () => {
    const fault = await injectIntoA('partition', { direction: 'out' }, async () => 'a is missed');
    send('b', 'a');
    await expect.poll(() => fault.effect?.(), POLLING).toBe('held back 1 segment; a is missed');
    send('b', 'c');
    await untilSeen('a got ba', 'b echo bc');
    expect(seen).not.toContain('b echo ba');
    expect(fault.whyIdle?.()).toBeUndefined();
  });

  test('a bridge separates the sides, and both reach its target', async () => {
    const fault = await injectIntoA('bridge', { side: 'b' });
    send('b', 'c');
    send('b', 'a');
    send('a', 'c');
    await untilSeen('b echo ba', 'a echo ac');
    expect(seen).not.toContain('c got bc');
    fault.heal();
    await untilSeen('c got bc');
  });

  test('a reset breaks the connection after the request has arrived', async () => {
    const fault = await injectIntoA('reset', { percent: 100 });
    send('b', 'a');
    await untilSeen('a got ba', 'b ECONNRESET');
    expect(fault.effect?.()).toBe('reset 1 connection');
  });

  test('some requests arrive after the reset of their connection, and others never', async () => {
    const fault = await injectIntoA('reset', { percent: 100 });
    for (let i = 0; i < REQUESTS; i++) send('a', 'b');
    const countOf = (line: string): number => seen.filter((each) => each === line).length;
    await expect.poll(() => countOf('a ECONNRESET'), POLLING).toBe(REQUESTS);
    await untilSeen('b got ab');
    expect(seen.indexOf('a ECONNRESET')).toBeLessThan(seen.indexOf('b got ab'));
    expect(fault.effect?.()).toMatch(/^reset 40 connections; delivered \d+ segments? late$/);
    expect(countOf('b got ab')).toBeLessThan(REQUESTS);
    expect(seen).not.toContain('a echo ab');
  });

  test('a delay postpones what its target sends', async () => {
    await injectIntoA('delay', { latencyUs: 300_000 });
    const sentMs = performance.now();
    send('a', 'b');
    await untilSeen('b got ab');
    expect(performance.now() - sentMs).toBeGreaterThan(295);
  });

  test('a partition takes no effect while a connection bypasses the proxy', async () => {
    send('b', 'a', LOOPBACK);
    await untilSeen('b echo ba');
    const fault = await injectIntoA('partition');
    expect([fault.isActive(), fault.trouble?.()]).toEqual([
      false,
      expect.stringContaining('{host}'),
    ]);
    fault.heal();
  });
});

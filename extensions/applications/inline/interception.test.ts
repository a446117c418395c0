import { AsyncLocalStorage } from 'node:async_hooks';
import { spawn } from 'node:child_process';
import crypto from 'node:crypto';
import { once } from 'node:events';
import fs from 'node:fs';
import { get } from 'node:http';
import net, { type AddressInfo } from 'node:net';
import { setImmediate as immediate, setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';
import { describe, expect, test } from 'vitest';
import { faultOnApp, inProcess, runApp } from '../testing/application.ts';

/** As a package keeps it that was loaded before Wavetank. */
const earlySetTimeout = setTimeout;

describe('in a simulated process', () => {
  test('every kind of timer fires on virtual time, in order', async () => {
    const { value } = await inProcess(async () => {
      const startMs = Date.now();
      const fired: string[] = [];
      const note = (name: string) => () => fired.push(`${name} ${Date.now() - startMs}`);
      const storage = new AsyncLocalStorage<string>();
      storage.run('context', () => setTimeout(() => note(storage.getStore() ?? '')(), 1));
      earlySetTimeout(note('early'), 60_000);
      clearTimeout(setTimeout(note('cleared'), 5));
      clearImmediate(setImmediate(note('cleared')));
      setImmediate(note('immediate'));
      const refreshed = setTimeout(note('refreshed'), 10);
      const interval = setInterval(note('interval'), 7000);
      AbortSignal.timeout(3000).addEventListener('abort', note('signal'));
      await sleep(15_000);
      clearInterval(Number(interval));
      refreshed.refresh();
      await sleep(100_000);
      return fired;
    });
    expect(value.join(', ')).toBe(
      'immediate 0, context 1, refreshed 10, signal 3000, interval 7000, interval 14000, refreshed 15010, early 60000',
    );
  });

  test('all clocks agree, the time zone is UTC, and a loop that waits for them ends', async () => {
    const { value } = await inProcess(async () => {
      const [wall, monotonic, precise] = [Date.now(), performance.now(), process.hrtime()];
      await sleep(1500);
      const elapsed = [
        Date.now() - wall,
        Math.round(performance.now() - monotonic),
        process.hrtime(precise),
      ];
      for (const untilMs = Date.now() + 20; Date.now() < untilMs; ) await immediate();
      for (const untilMs = Date.now() + 20; Date.now() < untilMs; );
      return [...elapsed, new Date().getHours(), new Date().getFullYear()];
    });
    expect(value).toEqual([1500, 1500, [1, 500_000_000], 20, 2022]);
  });

  test('random values follow the seed', async () => {
    const draw = async () => [
      Math.random(),
      crypto.randomUUID(),
      crypto.randomInt(5, 1000),
      (await promisify(crypto.randomBytes)(4)).toString('hex'),
      crypto.webcrypto.getRandomValues(new Uint32Array(2)).join(),
    ];
    const withSeed = async (seed: number) => (await inProcess(draw, {}, { seed })).value;
    const [first, again, other] = [await withSeed(1), await withSeed(1), await withSeed(2)];
    expect(again).toEqual(first);
    expect(other.filter((value) => first.includes(value))).toEqual([]);
    expect(first[1]).toMatch(/^[\da-f]{8}-[\da-f]{4}-4[\da-f]{3}-[89ab][\da-f]{3}-[\da-f]{12}$/);
  });

  test('jobs of the thread pool take no time, and end in the order of their calls', async () => {
    const { value, run } = await inProcess(async () => {
      const startMs = Date.now();
      const ended: string[] = [];
      await Promise.all([
        promisify(crypto.pbkdf2)('a', 'b', 20_000, 8, 'sha256').then(() => ended.push('slow')),
        fs.promises.stat('.').then(() => ended.push('fast')),
      ]);
      return [...ended, Date.now() - startMs];
    });
    expect([value, run.verdict]).toEqual([['slow', 'fast', 0], 'valid']);
  });

  test('a child process is refused and named, and makes the run unknown', async () => {
    const { run } = await inProcess(() => expect(() => spawn('true')).toThrow('not simulated'));
    expect(run).toMatchObject({ verdict: 'unknown', check: 'app.repeatable' });
    expect(run.cause).toMatch(/app-0 used a child process, at interception\.test\.ts:\d+/);
  });

  test('its own listener handles a rejection, and process.exit is a crash', async () => {
    const handled: unknown[] = [];
    const { run } = await inProcess(() => {
      process.on('unhandledRejection', (reason) => handled.push(reason));
      void Promise.reject('lost');
      if (handled.length === 0) setTimeout(() => process.exit(3), 100);
    });
    expect(handled[0]).toBe('lost');
    expect(run.cause).toMatch(/^app-0 called process\.exit\(3\), at interception\.test\.ts/);
  });

  test('an exception in a microtask ends only the simulated process', async () => {
    const fail = () => {
      throw new Error('late');
    };
    const { run } = await inProcess(() => void setTimeout(() => queueMicrotask(fail), 10));
    expect(run.cause).toMatch(/^app-0 died of an uncaught exception: late/);
  });

  test('a kill ends its timers, runs no finally block, and is followed by a start', async () => {
    const events: string[] = [];
    const start = () => {
      events.push('start');
      void sleep(1000).finally(() => events.push('finally'));
    };
    const request = () => ({ f: 'nothing', perform() {} });
    await runApp({ start, request, settleMs: 1000 }, { plan: [faultOnApp('kill')] });
    expect(events).toEqual(['start', 'start', 'finally']);
  });
});

test('application code reaches no real server, not even through an open socket', async () => {
  let [connections, bytes] = [0, 0];
  const server = net.createServer((socket) => {
    connections++;
    socket.on('data', ({ length }) => (bytes += length));
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const { port } = server.address() as AddressInfo;
  const open = net.connect(port, '127.0.0.1');
  await Promise.all([once(open, 'connect'), once(server, 'connection')]);
  const { value, run } = await inProcess(async () => {
    const errors = [net.connect(port, '127.0.0.1'), get(`http://127.0.0.1:${port}`)].map((client) =>
      once(client, 'error').then(([{ code }]) => code),
    );
    open.on('error', () => {}).write('hello');
    return Promise.all([
      ...errors,
      fetch(`https://127.0.0.1:${port}`).catch(({ cause }) => cause.code),
    ]);
  });
  await promisify(server.close.bind(server))();
  expect(value).toEqual(['ECONNREFUSED', 'ECONNREFUSED', 'ECONNREFUSED']);
  expect([connections, bytes]).toEqual([1, 0]);
  expect(run.cause).toContain(`used a real connection to 127.0.0.1:${port}`);
});

test("other code keeps Node's clock during a run, and Node is unchanged after it", async () => {
  const owners = [
    globalThis,
    Date,
    Math,
    process,
    performance,
    crypto,
    fs,
    net.Socket.prototype,
    console,
    Error,
  ];
  const snapshot = () => [
    owners.map((owner) =>
      Object.values(Object.getOwnPropertyDescriptors(owner)).flatMap(({ value }) =>
        typeof value === 'function' ? value : [],
      ),
    ),
    { ...process.env },
    process.listenerCount('SIGTERM'),
  ];
  const before = snapshot();
  const years = new Set<number>();
  const watcher = setInterval(() => years.add(new Date().getFullYear()), 1);
  await inProcess(async (host) => {
    process.on('SIGTERM', () => {});
    await host.outside(() => fs.promises.stat('.'));
  });
  clearInterval(watcher);
  expect([...years]).toEqual([new Date().getFullYear()]);
  expect(snapshot()).toEqual(before);
});

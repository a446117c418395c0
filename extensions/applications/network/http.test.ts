import { once } from 'node:events';
import { createServer } from 'node:http';
import { get } from 'node:https';
import { text } from 'node:stream/consumers';
import { expect, test } from 'vitest';
import type { Host, Stub } from '../index.ts';
import { createTable, inProcess, poolOf, runApp } from '../testing/application.ts';

test('host.fetch drives the server of an instance; the status decides the outcome', async () => {
  const start = async (host: Host) => {
    const pool = poolOf(host);
    const server = createServer(async (request, response) => {
      await fetch('https://audit.example/log', { method: 'POST' });
      await pool.query('INSERT INTO t (n) VALUES (?)', [await text(request)]);
      response.writeHead(Number(request.url?.slice(1))).end(host.name);
    });
    await once(server.listen(3000), 'listening');
  };
  const outcomes = new Set<string>();
  const { check, result } = await runApp({
    instances: 2,
    concurrency: 2,
    stubs: { 'https://audit.example': () => new Response(null, { status: 204 }) },
    setup: createTable,
    start,
    request: (_, id) => ({
      f: 'post',
      value: id,
      perform: (_app, host) =>
        host.fetch(`/${[201, 409, 503][id % 3]}`, { method: 'POST', body: `${id}` }),
    }),
    check(_, history) {
      for (const { outcome, error = '' } of history) outcomes.add(`${outcome} ${error}`);
      return {
        cause: 'to show a request',
        ops: [history.findIndex(({ request }) => request === 7)],
      };
    },
  });
  expect([...outcomes]).toEqual(
    expect.arrayContaining(['ok ', 'fail HTTP 409 app-0', 'info HTTP 503 app-1']),
  );
  expect(result.embedding?.eventsOf(check)).toMatchObject([
    { text: "INSERT INTO t (n) VALUES ('7')" },
    { to: 'audit.example', text: 'POST /log', response: { text: 'HTTP 204' } },
    { kind: 'violation' },
  ]);
});

test('a stub responds to fetch and node:https, late or with a broken connection', async () => {
  const stub: Stub = async (request) => {
    if (request.url.endsWith('/broken')) return Response.error();
    if (request.url.endsWith('/slow')) await new Promise((resolve) => setTimeout(resolve, 60_000));
    return Response.json([request.method, request.url, await request.text()]);
  };
  const origin = 'https://pay.example';
  const { value, run } = await inProcess(
    async () => [
      await (await fetch(`${origin}/charge`, { method: 'POST', body: '5' })).json(),
      JSON.parse(await text((await once(get(`${origin}/status?id=1`), 'response'))[0])),
      await fetch(`${origin}/broken`).catch(({ cause }) => cause.code),
      await fetch(`${origin}/slow`, { signal: AbortSignal.timeout(5000) }).catch(
        ({ name }) => name,
      ),
    ],
    { stubs: { [origin]: stub } },
  );
  expect(value).toEqual([
    ['POST', `${origin}/charge`, '5'],
    ['GET', `${origin}/status?id=1`, ''],
    'ECONNRESET',
    'TimeoutError',
  ]);
  expect(run.verdict).toBe('valid');
});

test('a defect in a stub is not blamed on the application', async () => {
  const stubs = { 'http://mail.example': () => Promise.reject(new Error('typo')) };
  const request = () => ({ f: 'mail', perform: () => fetch('http://mail.example') });
  const { verdict, cause } = await runApp({ stubs, start() {}, request });
  expect(verdict).toBe('unknown');
  expect(cause).toContain("the test's own code failed for http://mail.example: typo");
});

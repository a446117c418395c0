import { type Connection, createConnection } from 'mysql2/promise';
import { describe, expect, test } from 'vitest';
import type { AppDefinition } from '../../index.ts';
import { createTable, faultOnApp, poolOf, runApp } from '../../testing/application.ts';

/** `single` is the seeded bug: a connection that is never replaced. */
type Service = Record<'pool' | 'single', Connection>;
/** May return a status. */
type Route = (service: Service, id: number) => unknown;

const INSERT = 'INSERT INTO t (n) VALUES (?)';
const add: Route = ({ pool }, id) => pool.query(INSERT, [id]);
const stuck: Route = ({ single }, id) => single.query(INSERT, [id]);
const read: Route = ({ pool }) => pool.query('SELECT COUNT(*) FROM t');
const health: Route = () => 200;

function run(
  routes: Record<string, Route>,
  errorStatus = 500,
  more: Partial<AppDefinition<Service>> = {},
) {
  const all = Object.entries(routes);
  const definition: Omit<AppDefinition<Service>, 'name'> = {
    pauseMs: 50,
    skip: [],
    setup: createTable,
    async start(host) {
      const single = await createConnection(host.url);
      return { pool: poolOf(host), single: single.on('error', () => {}) };
    },
    request(_, id) {
      const [f, route] = all[id % all.length] as [string, Route];
      const perform = async (service: Service) => {
        const result = await Promise.resolve(route(service, id)).catch(() => errorStatus);
        return new Response(null, { status: typeof result === 'number' ? result : 200 });
      };
      return { f, perform };
    },
    ...more,
  };
  return runApp(definition, { plan: [faultOnApp('cut', 100)] });
}

describe('a connection that is never replaced is found', () => {
  test.each<[string, Record<string, Route>, number]>([
    ['beside a route without SQL', { stuck, health }, 500],
    ['behind status 400', { stuck }, 400],
    ['behind status 200, beside a route whose pool recovers', { stuck, read }, 200],
    [
      'if requests of the same name need no SQL',
      { stuck: (service, id) => (id % 2 ? stuck : health)(service, id) },
      500,
    ],
    [
      'if other SQL of the request works',
      { stuck: (...args) => Promise.all([read(...args), stuck(...args)]) },
      200,
    ],
  ])('%s', async (_, routes, status) => {
    const { verdict, check, cause } = await run(routes, status);
    expect([verdict, check]).toEqual(['invalid', 'app.recovers']);
    expect(cause).toMatch(/stuck #\d+ on app-0 still fails/);
  });
});

test('an instance without a client must recover too', async () => {
  const perform = (_: Service, { name }: { name: string }) => expect(name).toBe('app-0');
  const { cause } = await run({}, 500, {
    instances: 2,
    request: () => ({ f: 'ask', perform: (...args) => void perform(...args) }),
  });
  expect(cause).toMatch(/ask #\d+ on app-1 still fails/);
});

describe('a correct service stays valid with', () => {
  const addsUntil =
    (last: number, later: Route): Route =>
    (service, id) =>
      (id > last ? later : add)(service, id);
  const duplicate: Route = ({ pool }) => pool.query('INSERT INTO t VALUES (1, 1)');

  test.each<[string, Route, number]>([
    [
      'a lasting "sold out" that it reads',
      addsUntil(15, async (...args) => (await read(...args)) && 400),
      400,
    ],
    ['a lasting "sold out" from memory, since before the fault', addsUntil(3, () => 400), 400],
    ['a lasting "sold out" from memory, since the fault', addsUntil(15, () => 409), 500],
    ['a lasting "sold out" from a constraint', addsUntil(3, duplicate), 409],
    ['a cache', addsUntil(3, health), 200],
  ])('%s', async (_, buy, status) => {
    expect(await run({ buy }, status)).toMatchObject({ verdict: 'valid', cause: '' });
  });

  test('a kind that no longer occurs, and the note says so', async () => {
    const { verdict, result } = await run({}, 500, {
      request: (_, id) => ({ f: id < 4 ? 'join' : 'add', perform: (service) => add(service, id) }),
    });
    expect([verdict, result.checks.find(({ name }) => name === 'app.recovers')?.note]).toEqual([
      'valid',
      expect.stringMatching(/^"add" worked again on every instance; "join" was not checked/),
    ]);
  });
});

describe('a run is unknown if, behind status 200,', () => {
  test.each<[string, Record<string, Route>, RegExp]>([
    ['no request sends SQL', { health }, /^no request sent any SQL/],
    [
      'a statement is wrong',
      { add, wrong: ({ pool }) => pool.query('DELETE FROM u') },
      /never succeeded.*FROM u → 1146/,
    ],
    [
      'every row is rejected',
      { add: ({ pool }) => pool.query(INSERT, [null]) },
      /never succeeded.* → 1048/,
    ],
  ])('%s', async (_, routes, expected) => {
    const { verdict, check, cause } = await run(routes, 200);
    expect([verdict, check, cause]).toEqual([
      'unknown',
      'app.sql-succeeds',
      expect.stringMatching(expected),
    ]);
  });
});

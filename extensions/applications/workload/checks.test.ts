/** Each built-in check detects an application with a seeded bug, and passes the correct one. */

import {
  createConnection,
  type Pool,
  type PoolConnection,
  type RowDataPacket,
} from 'mysql2/promise';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import type { AppDefinition, PinnedFault } from '../index.ts';
import { createTable, faultOnApp, poolOf, runApp } from '../testing/application.ts';
import { Observations } from './observations.ts';

type Handler = (pool: Pool, id: number) => Promise<unknown>;

const insert = (db: Pool | PoolConnection, id: number) =>
  db.query('INSERT INTO t (n) VALUES (?)', [id]);

function run(handler: Handler, plan: PinnedFault[], more: Partial<AppDefinition<Pool>> = {}) {
  return runApp<Pool>(
    {
      skip: [],
      setup: createTable,
      start: (host) => poolOf(host),
      request: (_, id) => ({
        f: 'add',
        value: id,
        perform: (pool) => handler(pool, id).then(() => {}),
      }),
      ...more,
    },
    { plan },
  );
}

/** A transaction whose error path is given. */
function transaction(onError: (db: PoolConnection) => Promise<unknown>): Handler {
  return async (pool, id) => {
    const db = await pool.getConnection();
    try {
      await db.beginTransaction();
      await insert(db, id);
      await db.commit();
    } catch (error) {
      await onError(db);
      throw error;
    }
    db.release();
  };
}

const correct = transaction((db) => db.rollback().finally(() => db.release()));
const ONE_DEADLOCK = { ...faultOnApp('deadlock', 100), until: '800ms' };

describe('a correct application', () => {
  test('passes under each kind of fault, and every check examines something', async () => {
    const kinds = ['deadlock', 'quota_cancel', 'cut', 'black_hole', 'kill'];
    const plan = kinds.map((kind, i) => ({
      ...faultOnApp(kind, i < 3 ? 50 : undefined),
      at: `${400 * i}ms`,
      until: `${400 * i + 350}ms`,
    }));
    const check = async (query: Parameters<NonNullable<AppDefinition<Pool>['check']>>[0]) => {
      expect(await query('SELECT n FROM t GROUP BY n HAVING COUNT(*) > ?', [1])).toEqual([]);
    };
    const { verdict, result } = await run(correct, plan, { concurrency: 3, pauseMs: 100, check });
    expect(verdict).toBe('valid');
    const own = result.checks.filter(({ name }) => name.startsWith('app.'));
    expect(own.filter(({ examined }) => examined > 0)).toHaveLength(10);
    expect(
      result.faults.map(({ effect }) => effect.replace(/[1-9]\d* (\w+?)s?$/, 'some $1')),
    ).toEqual([
      'rolled back some transaction',
      'cancelled some statement',
      'broke some connection',
      'held back some packet',
      '',
    ]);
  });

  test('leaks nothing by keeping a second pool that it rarely uses', async () => {
    const start: AppDefinition<Pool>['start'] = async (host) => {
      await poolOf(host).query('SELECT COUNT(*) FROM t');
      return poolOf(host);
    };
    expect(await run(insert, [], { start })).toMatchObject({ verdict: 'valid' });
  });
});

describe('a seeded bug is found by', () => {
  test('app.no-crash: a connection without an error listener', async () => {
    const start: AppDefinition<Pool>['start'] = async (host) => {
      const db = await createConnection(host.url);
      setInterval(() => void db.query('SELECT 1'), 100);
      return poolOf(host);
    };
    const { check, cause } = await run(insert, [faultOnApp('cut', 100)], { start });
    expect(check).toBe('app.no-crash');
    expect(cause).toMatch(/^app-0 died of an unhandled rejection: .*, at checks\.test\.ts:\d+/);
  });

  test('app.no-crash: each different crash, in case the first is expected', async () => {
    const reasons = ['first', 'second'];
    const start: AppDefinition<Pool>['start'] = async (host) => {
      const reason = reasons.shift();
      if (reason) setTimeout(() => void Promise.reject(new Error(reason)), 100);
      return poolOf(host);
    };
    const { result } = await run(insert, [], { start });
    expect(result.unexpected?.join()).toMatch(/app.no-crash: .*first.*app.no-crash: .*second/);
  });

  test('app.answers: an exhausted pool, with the last statement of a connection', async () => {
    const leaky = transaction((db) => db.rollback());
    const { check, cause } = await run(leaky, [faultOnApp('deadlock', 100)], { pauseMs: 50 });
    expect(check).toBe('app.answers');
    expect(cause).toMatch(/never returned and sent no SQL, while app-0 holds 3 .* for ROLLBACK$/);
  });

  test('app.recovers: a circuit breaker that never closes', async () => {
    let isOpen = false;
    const breaking: Handler = async (pool, id) => {
      if (isOpen) throw new Error('circuit open');
      await insert(pool, id).catch(() => (isOpen = true));
    };
    const { check, cause } = await run(breaking, [faultOnApp('cut', 100)]);
    expect([check, cause]).toEqual([
      'app.recovers',
      expect.stringContaining('fails: circuit open'),
    ]);
  });

  test('app.no-leaked-connection: one connection lost, long before the pool is empty', async () => {
    const { check, cause } = await run(
      transaction(async () => {}),
      [ONE_DEADLOCK],
    );
    expect(check).toBe('app.no-leaked-connection');
    expect(cause).toMatch(
      /^app-0 leaked connection \d+, last used by add #\d+ for INSERT .* → 1213/,
    );
  });

  test('app.no-open-transaction: no ROLLBACK after a cancelled statement', async () => {
    const plan = [{ ...ONE_DEADLOCK, fault: 'quota_cancel' }];
    const { check, cause } = await run(
      transaction(async () => {}),
      plan,
      { skip: ['no-leaked-connection'] },
    );
    expect(check).toBe('app.no-open-transaction');
    expect(cause).toMatch(/^add #\d+ left a transaction open .* after INSERT .* → 8175/);
  });

  test('app.no-nested-begin: a connection released inside its transaction', async () => {
    const { check, cause } = await run(
      transaction(async (db) => db.release()),
      [faultOnApp('quota_cancel', 100)],
    );
    expect(check).toBe('app.no-nested-begin');
    expect(cause).toMatch(/sent START TRANSACTION inside the transaction that add #\d+ left open/);
  });

  test('app.check: a retried INSERT that had committed, shown as a suspect', async () => {
    const retrying: Handler = (pool, id) => insert(pool, id).catch(() => insert(pool, id));
    const { check, result } = await run(retrying, [faultOnApp('cut', 25)], {
      pauseMs: 30,
      check: async (query) =>
        expect(await query('SELECT n FROM t GROUP BY n HAVING COUNT(*) > 1')).toEqual([]),
    });
    expect(check).toBe('app.check');
    expect(result.embedding?.eventsOf(check)[0]).toMatchObject({
      text: expect.stringMatching(/^INSERT INTO t \(n\) VALUES \(\d+\)$/),
      response: { outcome: 'lost', text: 'connection lost; it had committed' },
    });
  });

  test('app.check: a lost update, whose two requests are shown as suspects', async () => {
    const increment: Handler = async (pool) => {
      const [[row]] = await pool.query<(RowDataPacket & { n: number })[]>('SELECT n FROM t');
      await pool.query('UPDATE t SET n = ?', [Number(row?.n) + 1]);
    };
    const { check, result } = await run(increment, [], {
      concurrency: 3,
      pauseMs: 30,
      setup: (host) => createTable(host).then(() => insert(poolOf(host), 0)),
      async check(query, history) {
        expect(await query('SELECT n FROM t')).toEqual([{ n: history.length }]);
      },
    });
    const texts = result.embedding?.eventsOf(check).map(({ text }) => text) ?? [];
    const [first, ...others] = texts.filter((text) => text.startsWith('UPDATE'));
    expect([check, others]).toEqual(['app.check', [first]]);
  });
});

describe('a run is unknown, not invalid,', () => {
  test('if a statement cannot be parsed, even if the application hides the error', async () => {
    const refused = "SELECT * FROM t WHERE MATCH (n) AGAINST ('x')";
    const swallowing: Handler = (pool) => pool.query(refused).catch(() => {});
    const { verdict, check, cause } = await run(swallowing, [], {
      check: () => 'rows are missing',
    });
    expect([verdict, check]).toEqual(['unknown', 'app.sql']);
    expect(cause).toContain(`, in: ${refused}`);
  });

  test('if the setup needs a feature that is not simulated', async () => {
    const view = 'CREATE VIEW v AS SELECT 1';
    const { verdict, cause } = await run(insert, [], { setup: (host) => poolOf(host).query(view) });
    expect([verdict, cause]).toEqual([
      'unknown',
      expect.stringMatching(`not simulate .*, in: ${view}`),
    ]);
  });

  test('if the check has a defect', async () => {
    const { verdict, cause } = await run(insert, [], {
      check: (query) => query('SELECT * FROM u').then(() => {}),
    });
    expect(verdict).toBe('unknown');
    expect(cause).toContain(
      "the application's check threw an exception: Table 'test.u' doesn't exist",
    );
  });

  test('if a built-in check throws', async () => {
    const spy = vi.spyOn(Observations.prototype, 'violated').mockImplementation(() => {
      throw new TypeError('a slip');
    });
    onTestFinished(() => spy.mockRestore());
    const { verdict, cause } = await run((pool) => pool.query('BEGIN'), []);
    expect([verdict, cause]).toEqual(['unknown', 'the checker itself failed: TypeError: a slip']);
  });

  test('if two processes share a pool, as after a static import', async () => {
    let pool: Pool | undefined;
    const start: AppDefinition<Pool>['start'] = (host) => (pool ??= poolOf(host));
    const { verdict, cause } = await run(insert, [], { start, instances: 2, concurrency: 2 });
    expect(verdict).toBe('unknown');
    expect(cause).toMatch(/a connection of another process \(load .* with host\.import/);
  });
});

import type { Pool, RowDataPacket } from 'mysql2/promise';
import { expect, test } from 'vitest';
import type { AppDefinition, Host, PinnedFault } from '../../index.ts';
import { createTable, faultOnApp, poolOf, runApp } from '../../testing/application.ts';

type Rows = (RowDataPacket & { id: number; n: number })[];

/** The statements and calls that the failure of the check shows. */
async function shown(
  handle: (pool: Pool, id: number) => Promise<unknown>,
  more: Partial<AppDefinition<Pool>>,
  plan: PinnedFault[] = [faultOnApp('cut', 20)],
): Promise<string[]> {
  const definition: Omit<AppDefinition<Pool>, 'name'> = {
    concurrency: 4,
    pauseMs: 40,
    async setup(host) {
      await createTable(host);
      await poolOf(host).query('CREATE TABLE stock (id INT PRIMARY KEY, n INT)');
      await poolOf(host).query('INSERT INTO stock VALUES (0, 0), (1, 0)');
    },
    start: (host) => poolOf(host, 10),
    request: (_, id) => ({
      f: 'ask',
      value: id,
      perform: (pool) => handle(pool, id).then(() => {}),
    }),
    check: (query) =>
      query('SELECT n FROM stock WHERE id = ?', [1]).then(() => 'the stock is wrong'),
    ...more,
  };
  const { check, result } = await runApp(definition, { plan, runTime: plan[0]?.until ?? '1s' });
  expect(check).toBe('app.check');
  const events = result.embedding?.eventsOf(check) ?? [];
  return events.flatMap((event) =>
    'to' in event ? `${event.text} → ${event.response?.text}` : [],
  );
}

const insert = (pool: Pool, id: number) => pool.query('INSERT INTO t (n) VALUES (?)', [id]);
const retried = (pool: Pool, id: number) => insert(pool, id).catch(() => insert(pool, id));

test('suspects have written the row that the check read', async () => {
  const lines = await shown(
    async (pool, id) => {
      if (id < 100) return retried(pool, id);
      const row = id < 150 ? 0 : 1;
      const [[stock]] = await pool.query<Rows>('SELECT n FROM stock WHERE id = ?', [row]);
      return pool.execute('UPDATE stock SET n = ? WHERE id = ?', [Number(stock?.n) + 1, row]);
    },
    { pauseMs: 20 },
  );
  expect(lines).toEqual(Array(4).fill(expect.stringMatching(/stock .*WHERE id = 1/)));
});

test('none is shown rather than an unrelated one', async () => {
  expect(await shown(retried, {})).toEqual([]);
});

test('a write beside a transaction that was rolled back is shown', async () => {
  const lines = await shown(
    async (pool, id) => {
      const db = await pool.getConnection();
      await db.beginTransaction();
      await pool.query('UPDATE stock SET n = n - 1');
      await (id === 7 ? db.rollback() : db.commit());
      db.release();
    },
    {},
    [],
  );
  expect(lines.map((line) => line.split(' ')[0])).toEqual(['START', 'UPDATE', 'ROLLBACK']);
});

/** Takes the rows of `t` as jobs, and stores each one's result, which is 0 or -1. */
function worker(job: (pool: Pool, id: number) => Promise<unknown>) {
  return (host: Host): Pool => {
    const pool = poolOf(host);
    const step = async (): Promise<void> => {
      const [[row]] = await pool.query<Rows>('SELECT id FROM t WHERE n > 0 LIMIT 1');
      if (row === undefined) return;
      const result = await job(pool, row.id).then(
        () => 0,
        () => -1,
      );
      await pool.query('UPDATE t SET n = ? WHERE id = ?', [result, row.id]);
    };
    const loop = (): void => void Promise.allSettled([step()]).then(() => setTimeout(loop, 30));
    loop();
    return poolOf(host);
  };
}

test.each([true, false])(
  "a job's failed statement is shown; the check names its request: %s",
  async (names) => {
    const lines = await shown((pool, id) => pool.query('INSERT INTO t VALUES (?, 1)', [id]), {
      concurrency: 1,
      start: worker((pool) => pool.query('SELECT SUM(n) FROM stock')),
      async check(query, history) {
        const [job] = await query<{ id: number }>('SELECT id FROM t WHERE n < 0');
        const ops = history
          .filter(({ request }) => names && request === job?.id)
          .map(({ index }) => index);
        return job && { cause: `job ${job.id} has failed`, ops };
      },
    });
    expect(lines).toContainEqual(expect.stringMatching(/^SELECT SUM.* → connection lost/));
  },
);

test('both calls of a stub are shown if background work charges twice', async () => {
  const charges: string[] = [];
  const lines = await shown(
    insert,
    {
      concurrency: 1,
      start: worker((_, id) => fetch(`https://pay.example/${id}`, { method: 'POST' })),
      stubs: { 'https://pay.example': ({ url }) => Response.json(charges.push(url)) },
      check: () => charges.find((url, at) => charges.indexOf(url) < at),
    },
    [{ ...faultOnApp('cut', 20), until: '6s' }],
  );
  const [first, second] = lines.filter((line) => line.startsWith('POST'));
  expect([second, lines.join()]).toEqual([
    first,
    expect.stringMatching(/UPDATE t .* never reached.*POST/),
  ]);
});

/**
 * Property test: every operator tracks the rows that it holds. Statements run over more rows than
 * their quota allows; the known size of the values that they need is the lower bound.
 */
import fc from 'fast-check';
import { beforeAll, expect, test } from 'vitest';
import { SimulatedSql } from '../../../testing/sql/simulated-sql.ts';
import { PROFILE_NAMES, type ProfileName } from '../../shared/profiles.ts';
import type { Session } from '../../shared/session.ts';

const ROWS = 1500;
const TEXT_BYTES = 100;
const QUOTA_ERRORS = [1105, 8175];

/** A statement on the first rows of `t`, and the operator of its plan that holds them. */
interface Shape {
  readonly operator: string;
  readonly sql: (rows: number) => string;
  /** Minimum bytes that it must hold per row. */
  readonly rowBytes: number;
}

function holding(operator: string, rowBytes: number, sql: Shape['sql']): Shape {
  return { operator, rowBytes, sql };
}

function joining(hint: string, condition: string): Shape['sql'] {
  return (rows) =>
    `SELECT /*+ ${hint} */ MAX(a.s), MAX(b.s) FROM t a JOIN t b ON ${condition} WHERE a.id < ${rows}`;
}

const SHAPES: readonly Shape[] = [
  holding('Sort', TEXT_BYTES, (n) => `SELECT s FROM t WHERE id < ${n} ORDER BY s DESC`),
  holding('Sort', TEXT_BYTES, (n) => `SELECT SUM(id) OVER (ORDER BY s) FROM t WHERE id < ${n}`),
  holding('TopN', TEXT_BYTES, (n) => `SELECT s FROM t ORDER BY s DESC LIMIT ${n}`),
  holding(
    'HashAgg',
    TEXT_BYTES,
    (n) => `SELECT /*+ HASH_AGG() */ s, COUNT(*) FROM t WHERE id < ${n} GROUP BY s`,
  ),
  holding(
    'StreamAgg',
    TEXT_BYTES,
    (n) => `SELECT /*+ STREAM_AGG() */ COUNT(DISTINCT s) FROM t WHERE id < ${n}`,
  ),
  holding('HashJoin', TEXT_BYTES, joining('HASH_JOIN(a, b)', 'a.id = b.id AND b.id < a.id + 1')),
  holding('IndexJoin', 2 * TEXT_BYTES, joining('INL_JOIN(b)', 'b.id = a.other')),
  holding('IndexHashJoin', 2 * TEXT_BYTES, joining('INL_HASH_JOIN(b)', 'b.id = a.other')),
  holding(
    'MergeJoin',
    TEXT_BYTES,
    (n) =>
      'SELECT /*+ MERGE_JOIN(a, b) */ COUNT(a.s), MAX(b.s) FROM t a JOIN t b ON a.one = b.one ' +
      `WHERE a.id < 2 AND b.id < ${n}`,
  ),
  holding(
    'IndexLookUp',
    TEXT_BYTES,
    (n) => `SELECT /*+ USE_INDEX(t, other) */ s FROM t WHERE other < ${n}`,
  ),
  holding(
    'Apply',
    8,
    (n) => `SELECT id IN (SELECT b.id + a.one FROM t b WHERE b.id < ${n}) FROM t a WHERE id < 3`,
  ),
  holding(
    'HashAgg',
    TEXT_BYTES,
    (n) => `SELECT s FROM t WHERE id < ${n} UNION SELECT s FROM t WHERE id < 9`,
  ),
  holding(
    'HashJoin',
    TEXT_BYTES,
    (n) => `SELECT s FROM t WHERE id < ${n} EXCEPT SELECT s FROM t WHERE id < 9`,
  ),
  holding(
    'CTE',
    2 * TEXT_BYTES,
    (n) =>
      `WITH RECURSIVE c (n, s) AS (SELECT id, s FROM t WHERE id < ${n} UNION ALL ` +
      'SELECT n + 5000, s FROM c WHERE n < 5000) SELECT COUNT(*), MAX(s) FROM c',
  ),
];

const TRIALS = fc.record({
  profile: fc.constantFrom<ProfileName>(...PROFILE_NAMES),
  shape: fc.integer({ min: 0, max: SHAPES.length - 1 }),
  rows: fc.integer({ min: 600, max: ROWS }),
  quotaPart: fc.double({ min: 0.2, max: 0.95, noNaN: true }),
});

interface Client {
  readonly sql: SimulatedSql;
  readonly session: Session;
}

const clients = new Map<ProfileName, Client>();

beforeAll(async () => {
  for (const profile of PROFILE_NAMES) {
    const sql = new SimulatedSql(profile);
    const session = await sql.connect();
    await sql.execute(
      session,
      'CREATE TABLE t (id BIGINT PRIMARY KEY, other BIGINT, one BIGINT, s VARCHAR(100), KEY (other))',
    );
    const rows = Array.from({ length: ROWS }, (_, id) => {
      const text = String((id * 7919) % 10_007).padEnd(TEXT_BYTES, 'x');
      return `(${id}, ${ROWS - 1 - id}, 1, '${text}')`;
    });
    await sql.execute(session, `INSERT INTO t VALUES ${rows.join()}`);
    clients.set(profile, { sql, session });
  }
});

test('operators track what they hold, and spill or fail under a smaller quota', async () => {
  const trial = async ({ profile, shape, rows, quotaPart }: Trial): Promise<void> => {
    const { operator, rowBytes, sql } = SHAPES[shape] as Shape;
    const { sql: server, session } = clients.get(profile) as Client;
    const run = async (text: string) => (await server.execute(session, text)).rows;
    const held = rows * rowBytes;
    await run('SET tidb_mem_quota_query = 1 << 30');
    const free = await run(sql(rows));
    const tracked = memoryOf(await run(`EXPLAIN ANALYZE ${sql(rows)}`), operator);
    expect(tracked).toBeGreaterThanOrEqual(held);
    expect(tracked).toBeLessThan(12 * held + 2 ** 16);
    await run(`SET tidb_mem_quota_query = ${Math.ceil(tracked * quotaPart)}`);
    const before = server.memory.counts;
    const tight = await run(sql(rows)).catch((error: { code: number }) => error.code);
    if (typeof tight === 'number') expect(QUOTA_ERRORS).toContain(tight);
    else expect(sorted(tight)).toEqual(sorted(free));
    expect(server.memory.counts).not.toEqual(before);
    await run('SET tidb_mem_quota_query = 1 << 30');
    expect(await run('SELECT 1')).toEqual([[1]]);
  };
  await fc.assert(fc.asyncProperty(TRIALS, trial), { seed: 13, numRuns: 24 });
});

test('INL_MERGE_JOIN is rejected in versions that honour it, and ignored in others', async () => {
  const text = joining('INL_MERGE_JOIN(b)', 'b.id = a.other')(9);
  for (const [profile, { sql, session }] of clients) {
    const result = sql.execute(session, text);
    if (profile === 'v8.5.0') expect((await result).rows).toHaveLength(1);
    else await expect(result).rejects.toThrow('does not simulate the hint INL_MERGE_JOIN');
  }
});

type Trial = typeof TRIALS extends fc.Arbitrary<infer Value> ? Value : never;

function sorted(rows: readonly (readonly unknown[])[]): string[] {
  return rows.map((row) => row.map(String).join()).sort();
}

const UNITS: Readonly<Record<string, number>> = { Bytes: 1, KB: 2 ** 10, MB: 2 ** 20, GB: 2 ** 30 };

/** Peak memory of the operators with this name, from EXPLAIN ANALYZE's `memory` column. */
function memoryOf(rows: readonly (readonly unknown[])[], operator: string): number {
  const own = rows.filter(([id]) =>
    String(id)
      .replace(/^[^A-Za-z]*/, '')
      .startsWith(operator),
  );
  return Math.max(
    ...own.map((row) => {
      const [, figure = '0', unit = ''] = /^([\d.]+) (\w+)$/.exec(String(row[7])) ?? [];
      return Number(figure) * (UNITS[unit] ?? 0);
    }),
  );
}

import type { Pool, RowDataPacket } from 'mysql2/promise';
import { expect, test } from 'vitest';
import type { AppDefinition } from '../index.ts';
import { faultOnApp, poolOf, runApp } from '../testing/application.ts';
import { differenceNote } from './differences.ts';
import type { AppStatement } from './statement.ts';

/** The note on one transaction with these statements. */
function noteOn(...texts: (string | Partial<AppStatement>)[]): string | undefined {
  const all = texts.map((text) => {
    const given = typeof text === 'string' ? { sql: text } : text;
    return { inTransaction: true, ...given } as AppStatement;
  });
  return differenceNote('tidb', { all, involved: [all] });
}

const INSERT = { sql: 'INSERT INTO t (n) VALUES (1)', insertId: '1' };
const CANCELLED = {
  atUs: 0,
  outcome: 'error',
  text: '8175 Your query has been cancelled',
} as const;

test.each([
  [/a shared lock/, ['SELECT n FROM t LOCK IN SHARE MODE']],
  [/SERIALIZABLE/, ['SET TRANSACTION ISOLATION LEVEL SERIALIZABLE']],
  [/AUTO_INCREMENT/, [INSERT, { sql: 'SELECT n FROM t WHERE `t`.`id` > 7', inTransaction: false }]],
  [/as of BEGIN/, ['SELECT n FROM t WHERE id = 1 FOR UPDATE', 'SELECT SUM(n) FROM u']],
  [/TiDB's error 8175/, [{ sql: 'DELETE FROM t', response: CANCELLED }]],
  [/^MySQL would also lock gaps/, ['SELECT n FROM t WHERE n = 1 FOR UPDATE', INSERT]],
])('the note matches %s', (expected, statements) => {
  expect(noteOn(...statements)).toMatch(expected);
});

test('statements that behave alike in both get no note, whatever their strings contain', () => {
  const read = "SELECT n FROM t WHERE id <> 1 AND paid > 0 AND note = 'skip locked'";
  expect(noteOn(read, 'SELECT n FROM u WHERE id = 1 FOR UPDATE', INSERT)).toBeUndefined();
});

/** Each request takes the next job, and records that it has run it. */
function runQueue(database: 'mysql' | 'tidb', errors: Set<number>) {
  const work = async (pool: Pool): Promise<void> => {
    const db = await pool.getConnection();
    try {
      await db.beginTransaction();
      const take = 'SELECT id FROM jobs LIMIT 1 FOR UPDATE SKIP LOCKED';
      const [[job]] = await db.query<(RowDataPacket & { id: number })[]>(take);
      await db.query('INSERT INTO runs VALUES (?)', [job?.id]);
      await db.query('DELETE FROM jobs WHERE id = ?', [job?.id]);
      await db.commit();
    } catch (error) {
      errors.add(Object(error).errno);
      await db.rollback();
    }
    db.release();
  };
  const queue: Omit<AppDefinition<Pool>, 'name'> = {
    database,
    concurrency: 6,
    pauseMs: 100,
    async setup(host) {
      const pool = poolOf(host);
      await pool.query('CREATE TABLE jobs (id INT PRIMARY KEY)');
      await pool.query('CREATE TABLE runs (job INT)');
      await pool.query('INSERT INTO jobs VALUES ?', [Array.from({ length: 99 }, (_, i) => [i])]);
    },
    start: (host) => poolOf(host),
    request: () => ({ f: 'work', perform: work }),
    async check(query) {
      const twice = 'SELECT job FROM runs WHERE job >= 0 GROUP BY job HAVING COUNT(*) > 1';
      return (await query(twice)).length > 0 && 'a job ran twice';
    },
  };
  return runApp(queue, { plan: [faultOnApp('quota_cancel', 30)] });
}

test('a job queue fails on TiDB, with a note, and is valid on MySQL', async () => {
  const errors = { tidb: new Set<number>(), mysql: new Set<number>() };
  const tidb = await runQueue('tidb', errors.tidb);
  const mysql = await runQueue('mysql', errors.mysql);
  const note = /SKIP LOCKED, which locks nothing in TiDB.* set database: 'mysql'/;
  const failed = tidb.result.checks.find(({ name }) => name === 'app.check');
  expect(failed?.evidence?.note).toMatch(note);
  expect(mysql.verdict).toBe('valid');
  expect(errors).toEqual({ tidb: new Set([8175]), mysql: new Set([1205]) });
});

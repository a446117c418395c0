import { expect, test } from 'vitest';
import { SECOND_US } from '../../base/time-units.ts';
import { SimulatedSql } from '../../testing/sql/simulated-sql.ts';

test('INSERT … VALUES locks without a new timestamp; UPDATE fetches one', async () => {
  const sql = new SimulatedSql();
  const session = await sql.connect();
  await sql.execute(session, 'CREATE TABLE t (id INT PRIMARY KEY, v INT)');
  await sql.execute(session, 'INSERT INTO t VALUES (1, 1)');
  await sql.execute(session, 'BEGIN');
  await sql.execute(session, 'SELECT * FROM t WHERE id = 1 FOR UPDATE');
  sql.killPd();
  const inserted = await sql.settle(session.execute('INSERT INTO t VALUES (2, 2)'), SECOND_US);
  expect(inserted).toMatchObject({ affectedRows: 1 });
  expect(await sql.settle(session.execute('UPDATE t SET v = 3'), SECOND_US)).toBeUndefined();
});

test('INSERT … VALUES finds the key that was committed after its transaction began', async () => {
  const sql = new SimulatedSql();
  const session = await sql.connect();
  const other = await sql.connect();
  await sql.execute(session, 'CREATE TABLE t (id INT PRIMARY KEY, v INT)');
  await sql.execute(session, 'BEGIN');
  await sql.execute(other, 'INSERT INTO t VALUES (1, 1)');
  await expect(sql.execute(session, 'INSERT INTO t VALUES (1, 2)')).rejects.toMatchObject({
    code: 1062,
  });
  const more = 'INSERT INTO t VALUES (1, 2) ON DUPLICATE KEY UPDATE v = v + 10';
  await sql.execute(session, more);
  expect((await sql.execute(session, 'SELECT v FROM t')).rows).toEqual([[11]]);
});

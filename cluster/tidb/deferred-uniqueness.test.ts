import { expect, test } from 'vitest';
import { SimulatedSql } from '../../testing/sql/simulated-sql.ts';

test('a deferred uniqueness check also covers a key that the transaction has locked', async () => {
  const cluster = new SimulatedSql();
  const session = await cluster.connect();
  const execute = (sql: string) => cluster.execute(session, sql);
  await execute('CREATE TABLE t (id INT PRIMARY KEY, code INT UNIQUE)');
  await execute('INSERT INTO t VALUES (1, 1)');
  await execute('SET tidb_constraint_check_in_place_pessimistic = OFF');
  await execute('BEGIN PESSIMISTIC');
  await execute('UPDATE t SET id = 1 WHERE code = 1');
  await expect(execute('INSERT INTO t VALUES (2, 1); COMMIT')).rejects.toMatchObject({
    code: 1062,
  });
});

import { expect, test } from 'vitest';
import { SimulatedSql } from '../../../../testing/sql/simulated-sql.ts';

test('a lookup after a write merges that write, and does not scan the table', async () => {
  const sql = new SimulatedSql();
  const session = await sql.connect();
  const rows = Array.from({ length: 5000 }, (_, id) => `(${id}, ${id >> 1}, 0)`);
  await sql.execute(session, 'CREATE TABLE t (id INT PRIMARY KEY, k INT, v INT, KEY (k))');
  await sql.execute(session, `INSERT INTO t VALUES ${rows.join()}`);
  await sql.execute(session, 'BEGIN; UPDATE t SET k = 7, v = 1 WHERE id = 0');
  await sql.execute(session, 'UPDATE t SET k = 8 WHERE id = 14');
  const timeOf = async (index: string): Promise<number> => {
    const fromUs = sql.nowUs;
    const query = `SELECT id, v FROM t ${index} WHERE k = 7 ORDER BY id`;
    expect((await sql.execute(session, query)).rows.map(String)).toEqual(['0,1', '15,0']);
    return sql.nowUs - fromUs;
  };
  expect(await timeOf('USE INDEX (k)')).toBeLessThan((await timeOf('IGNORE INDEX (k)')) / 2);
});

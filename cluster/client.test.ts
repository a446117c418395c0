import { expect, test } from 'vitest';
import { SimulatedSql } from '../testing/sql/simulated-sql.ts';

test('statements sent concurrently through one session run sequentially', async () => {
  const sql = new SimulatedSql();
  const session = await sql.connect();
  const rows = Array.from({ length: 500 }, (_, i) => `(${i}, ${i % 7})`).join();
  await sql.execute(
    session,
    `CREATE TABLE t (id INT PRIMARY KEY, v INT); INSERT INTO t VALUES ${rows}`,
  );
  const join = 'SELECT /*+ HASH_JOIN(a, b) */ COUNT(*) FROM t a JOIN t b ON a.v = b.v';
  const texts = [join, 'SET @pairs = 1', `SET @pairs = (${join})`, 'SELECT @pairs'];
  const answers = Promise.all(texts.map((text) => session.execute(text)));
  const settled = await sql.settle(answers, 60_000_000);
  expect(settled?.map((answer) => answer.rows)).toEqual([[[35716]], [], [], [[35716]]]);
});

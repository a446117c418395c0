import { expect, onTestFinished, test } from 'vitest';
import { asParameter } from '../../../checker/contract/scenario-sql.ts';
import { MysqlSession } from '../../../runner/mysql-client/mysql-session.ts';
import { quotaCommand } from '../testing/quota-command.ts';

const { server } = quotaCommand();

test('a prepared statement sends integers, and long strings in pieces, as parameters', async () => {
  const setup = 'CREATE TABLE t (a INT); INSERT INTO t VALUES (1), (2), (3), (4), (5)';
  const { port } = await server([], 'v8.5.0', setup);
  const address = { host: '127.0.0.1', port, user: 'root', database: 'test', connectTimeout: 0 };
  const session = await MysqlSession.open(address);
  onTestFinished(() => session.close());
  const length = `LENGTH(${asParameter("REPEAT('ab', 600000)")})`;
  const condition = `a > ${asParameter('1')} AND a + ${length} < ${asParameter('1200005')}`;
  for (const sql of [`SELECT a FROM t WHERE ${condition}`, `DELETE FROM t WHERE ${condition}`])
    expect((await session.digest(sql, 'prepared', 0)).rows).toBe(3);
});

/** `mysql.system.test.ts` runs the same scripts on a real server. */
import { describe, expect, test } from 'vitest';
import { runGoldenScripts } from '../../../testing/golden/golden-script.ts';
import { SessionWorld, simulatedServer } from '../../../testing/sql/session-world.ts';
import { SimulatedSql } from '../../../testing/sql/simulated-sql.ts';
import { ConnectionLost } from '../../shared/errors.ts';

const COMMON = new URL('./testdata/', import.meta.url);
const UNLIKE_MARIADB = new URL('./testdata/unlike-mariadb/', import.meta.url);

function simulatedMysql(): SimulatedSql {
  return new SimulatedSql('v8.5.0', 1, 2, [], undefined, 'mysql');
}

describe('on the simulator', () => {
  const world = (): SessionWorld =>
    new SessionWorld({ ...simulatedServer(simulatedMysql()), showsCodesOnly: true });
  runGoldenScripts(COMMON, world);
  runGoldenScripts(UNLIKE_MARIADB, world);

  test('an outage of PD drops the connection instead of giving error 9001', async () => {
    const sql = simulatedMysql();
    const session = await sql.connect();
    sql.killPd();
    await expect(sql.execute(session, 'BEGIN')).rejects.toThrow(ConnectionLost);
  });

  test('the version does not name TiDB, and a limit of TiDB is a refusal', async () => {
    const sql = simulatedMysql();
    const session = await sql.connect();
    expect((await sql.execute(session, 'SELECT VERSION()')).rows).toEqual([['8.4.2-wavetank']]);
    await sql.execute(session, 'CREATE TABLE t (id INT PRIMARY KEY)');
    const altered = sql.execute(session, 'ALTER TABLE t ADD COLUMN v INT UNIQUE');
    await expect(altered).rejects.toThrow(/^Wavetank does not simulate MySQL's result/);
  });

  test.each([
    [
      'SELECT y FROM t LEFT JOIN LATERAL (SELECT a AS y) b ON TRUE',
      "LATERAL.* mode: 'planetscale'",
    ],
    ["SELECT * FROM JSON_TABLE('[]', '$[*]' COLUMNS (a INT PATH '$')) j", 'JSON_TABLE'],
    ["SELECT JSON_VALUE('1', '$')", 'the function JSON_VALUE'],
    ["SELECT * FROM t WHERE MATCH (a) AGAINST ('x')", 'FULLTEXT search'],
    ['SELECT * FROM v', 'the use of the view v'],
    ['CREATE TRIGGER g BEFORE INSERT ON t FOR EACH ROW SET NEW.a = 1', 'triggers'],
    ['CREATE DEFINER = `a`@`b` FUNCTION f() RETURNS INT RETURN 1', 'stored procedures'],
    ['CREATE TABLE u (place POINT)', 'spatial types'],
    ['CREATE TABLE u (a TEXT COLLATE utf8mb4_0900_as_cs)', 'the collation'],
    ['CREATE TABLE u (a JSON DEFAULT (JSON_ARRAY(NOW())))', 'a DEFAULT'],
  ])("%s is refused as Wavetank's limit", async (statement, feature) => {
    const sql = simulatedMysql();
    const session = await sql.connect();
    await sql.execute(session, 'CREATE VIEW v AS SELECT 1; CREATE TABLE t (a TEXT, FULLTEXT (a))');
    await expect(sql.execute(session, statement)).rejects.toThrow(
      new RegExp(`^Wavetank does not simulate ${feature}`),
    );
  });

  test('the rows that a dead node had locked are skipped until its locks expire', async () => {
    const sql = simulatedMysql();
    const [dying, other] = [await sql.connect(0), await sql.connect(1)];
    const take = 'SELECT id FROM jobs ORDER BY id LIMIT 1 FOR UPDATE SKIP LOCKED';
    await sql.execute(dying, 'CREATE TABLE jobs (id INT PRIMARY KEY)');
    await sql.execute(dying, `INSERT INTO jobs VALUES (1), (2); BEGIN; ${take}`);
    const node = sql.cluster.nodes().find(({ name }) => name === 'tidb-0');
    sql.cluster.kill(node?.id as number);
    expect((await sql.execute(other, take)).rows).toEqual([[2]]);
    expect((await sql.execute(other, 'DELETE FROM jobs WHERE id = 1')).affectedRows).toBe(1);
  });
});

import { createConnection } from 'mysql2/promise';
import { expect, test } from 'vitest';
import { SimulatedSql } from '../../testing/sql/simulated-sql.ts';
import { VirtualWire } from '../../testing/sql/virtual-wire.ts';

test('mysql2 reads JSON as values and BIT as bytes, in the text and binary protocols', async () => {
  const wire = new VirtualWire();
  const sql = new SimulatedSql();
  await sql.connect();
  const document = { é: ['😀', 1.5, null, true] };
  const session = async () => {
    const connection = await createConnection(wire.options(sql.cluster.source, 0));
    await connection.query('CREATE TABLE t (j JSON, b BIT(12))');
    await connection.execute('INSERT INTO t VALUES (?, ?)', [document, Buffer.from([15, 200])]);
    const query = `SELECT j, b, j->>'$."é"[0]' AS text, JSON_ARRAY(b > 1) AS list FROM t`;
    const results = [await connection.query(query), await connection.execute(query)];
    connection.destroy();
    return results.map(([rows]) => rows);
  };
  const row = { j: document, b: Buffer.from([15, 200]), text: '😀', list: [true] };
  expect(await sql.settle(session(), 10_000_000, () => wire.drain())).toEqual([[row], [row]]);
});

import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { datumText, SimulatedSql } from '../../testing/sql/simulated-sql.ts';

const letter = fc.constantFrom(...'aAáÄbBsSßzZ _%é', 'ss', 'e\u0301', '가', '中', '😀', '\u0001');
const text = fc.array(letter, { maxLength: 3 }).map((letters) => letters.join(''));
const collation = fc.constantFrom(
  'utf8mb4_general_ci',
  'utf8mb4_unicode_ci',
  'utf8mb4_0900_ai_ci',
  'utf8mb4_bin',
);

const CONDITIONS = [
  's = ?',
  's > ?',
  's <= ?',
  's IN (?, ?)',
  's BETWEEN ? AND ?',
  'EXISTS (SELECT 1 FROM t u WHERE u.s = t.s AND u.id < t.id)',
];

test('an index orders strings by their collation', async () => {
  const sql = new SimulatedSql();
  const session = await sql.connect();
  const rows = async (query: string): Promise<string[]> => {
    const result = await sql.execute(session, query);
    return result.rows.map((row) => row.map(datumText).join(' '));
  };
  const texts = fc.array(text, { minLength: 8, maxLength: 8 });
  const property = fc.asyncProperty(
    collation,
    texts,
    text,
    text,
    async (order, given, low, high) => {
      await rows('DROP TABLE IF EXISTS t');
      await rows(`CREATE TABLE t (id INT PRIMARY KEY, s VARCHAR(9) COLLATE ${order}, KEY k (s))`);
      await rows(`INSERT INTO t VALUES ${given.map((each, i) => `(${i}, '${each}')`).join(', ')}`);
      for (const condition of CONDITIONS) {
        const values = [`'${low}'`, `'${high}'`];
        const where = condition.replace(/\?/g, () => values.shift() as string);
        const [indexed, scanned] = ['USE', 'IGNORE'].map(
          (how) => `SELECT id FROM t ${how} INDEX (k) WHERE ${where} ORDER BY s, id`,
        ) as [string, string];
        expect(await rows(indexed), indexed).toEqual(await rows(scanned));
      }
    },
  );
  await fc.assert(property, { seed: 3, numRuns: 40, endOnFailure: true });
});

import { expect, test } from 'vitest';
import { render } from '../../../rules/render.ts';
import { SimulatedSql } from '../../../testing/sql/simulated-sql.ts';
import type { BugName } from '../../shared/bugs.ts';

const SETUP = `
  CREATE TABLE t (name VARCHAR(8), n INT, v INT, code INT UNIQUE, PRIMARY KEY (name, n) NONCLUSTERED);
  INSERT INTO t VALUES ('a', 1, 5, 1), ('a', 2, 9, 2), ('a', 3, 5, NULL), ('b', 1, NULL, 4);
  CREATE TABLE other (id INT PRIMARY KEY)`;

/** Runs statements in a transaction that already holds a lock on the last row. */
async function audited(sql: string, bugs: BugName[] = []) {
  const simulated = new SimulatedSql('v8.5.0', 1, 1, bugs);
  const session = await simulated.connect();
  await simulated.execute(session, `${SETUP}; ADMIN CHECK TABLE t; BEGIN PESSIMISTIC`);
  await simulated.execute(session, `SELECT v FROM t WHERE code = 4 FOR UPDATE; ${sql}`);
  const { violations, skipped } = simulated.cluster.collector;
  const found = violations.map(({ message }) => render(message)).join();
  return { found, skipped: skipped['state.locks.selected'] };
}

test.each<[BugName, sql: string, key: string]>([
  [
    'sql.scanSkipsLock',
    "SELECT v FROM t WHERE name = 'a' ORDER BY v DESC LIMIT 1 FOR UPDATE",
    't(2)',
  ],
  ['sql.scanSkipsLock', 'SELECT * FROM t WHERE v > 0 ORDER BY v LIMIT 1 FOR UPDATE', 't(1)'],
  ['sql.scanSkipsLock', 'SELECT * FROM t WHERE code NOT IN (1, 4) OR n < -1 FOR UPDATE', 't(2)'],
  ['sql.unchangedRowNotLocked', 'UPDATE t SET v = 9 WHERE n BETWEEN 2 AND 3', 't(2)'],
  ['sql.absentKeyNotLocked', 'SELECT v FROM t WHERE code IN (1, 7) FOR UPDATE', 't.code(7'],
  ['txn.pointGetSkipsLock', "DELETE FROM t WHERE name = 'c' AND n = 1", 't(4)'],
  ['sql.uniqueKeyNotLocked', "INSERT INTO t VALUES ('c', 1, 0, NULL)", 't.PRIMARY(c'],
  ['sql.uniqueKeyNotLocked', 'DELETE FROM t WHERE code IS NULL', 't.PRIMARY(a'],
  ['sql.uniqueKeyNotLocked', 'UPDATE t SET v = 0 WHERE n = 3', 't.PRIMARY(a'],
])('%s is found without a second transaction in: %s', async (bug, sql, key) => {
  expect((await audited(sql, [bug])).found).toContain(`did not lock ${key}`);
  expect(await audited(sql)).toEqual({ found: '', skipped: 0 });
});

test('a rare statement is audited after a busy table has used up its allowance', async () => {
  const routine = 'SELECT v FROM t WHERE code = 1 FOR UPDATE;'.repeat(20);
  const rare = 'SELECT id FROM other WHERE id = 7 FOR UPDATE';
  const { found, skipped } = await audited(routine + rare, ['sql.absentKeyNotLocked']);
  expect(skipped).toBeGreaterThan(0);
  expect(found).toContain('did not lock other(7)');
});

test('the audit finds the rows of a region that was split after an earlier statement', async () => {
  const select = 'SELECT * FROM t WHERE v = 9 FOR UPDATE';
  const sql = `COMMIT; SPLIT TABLE t BY (2); BEGIN PESSIMISTIC; DELETE FROM t WHERE code = 4; ${select}`;
  expect((await audited(sql, ['sql.scanSkipsLock'])).found).toContain('did not lock t(2)');
  expect(await audited(sql)).toEqual({ found: '', skipped: 0 });
});

test('a statement whose rows the audit cannot derive is counted as skipped', async () => {
  const sql = "SELECT * FROM t WHERE v + 1 = 6 FOR UPDATE; DELETE FROM t WHERE n = '1'";
  expect(await audited(sql)).toEqual({ found: '', skipped: 2 });
});

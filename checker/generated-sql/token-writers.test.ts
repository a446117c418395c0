import { expect, test } from 'vitest';
import type { Op } from '../history.ts';
import { TokenWriters } from './token-writers.ts';

function contend(index: number, outcome: Op['outcome'], sql: string): Op {
  const value = { statements: ['BEGIN', sql, 'COMMIT'], counts: {} };
  return { index, process: 0, f: 'contend', outcome, value, invokedAtUs: 0, completedAtUs: 1 };
}

test('a mismatch that names a token involves the INSERT of that row, and its DELETE', () => {
  const writers = new TokenWriters();
  writers.add(contend(1, 'fail', 'INSERT INTO t VALUES (5, 5, 15)'));
  writers.add(contend(2, 'fail', 'DELETE FROM t WHERE id = 1 AND token = 5'));
  writers.add(contend(3, 'ok', 'DELETE FROM t WHERE token = 5'));
  writers.add(contend(4, 'info', 'INSERT IGNORE INTO t VALUES (1, 2, 5)'));
  const mismatch = { sql: '', expected: 'no row with token 5', observed: 'that row' };
  const involved = writers.involvedIn(contend(9, 'ok', ''), { ...mismatch, check: 'conflicts' });
  expect(involved.map(({ op, role }) => `${op} ${role}`)).toEqual([
    '9 saw the impossible result',
    '4 sent the INSERT of token 5',
    '3 sent the DELETE of token 5',
  ]);
});

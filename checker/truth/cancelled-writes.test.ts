import { expect, test } from 'vitest';
import { defineCase, simulate } from '../../library/index.ts';

let id = 0;
const insertAndDelete = defineCase({
  name: 'insert-and-delete',
  summary: 'each transaction deletes the row that it has inserted',
  tables: ['CREATE TABLE t (id INT PRIMARY KEY)'],
  client: () => () => ({
    f: 'undo',
    value: null,
    async perform(session) {
      const row = ++id;
      await session.execute(`INSERT INTO t VALUES (${row})`);
      await session.execute(`DELETE FROM t WHERE id = ${row}`);
    },
  }),
  rules: { any: () => undefined },
});

test.each(['optimistic', 'pessimistic'] as const)(
  'a transaction whose writes cancel out is not reported as lost (%s)',
  async (txnMode) => {
    const settings = { seed: 1, runTime: '1s', nemesis: 'none', txnMode };
    expect(await simulate({ case: insertAndDelete, ...settings })).toMatchObject({
      verdict: 'valid',
    });
  },
);

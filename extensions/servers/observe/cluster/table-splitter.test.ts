import { expect, test } from 'vitest';
import type { Session } from '../../../../cluster/shared/session.ts';
import { TableSplitter } from './table-splitter.ts';

/** The rows of `tidb_indexes` for the ledger, as TiDB returns them. */
const INDEXES = [
  ['PRIMARY', 'account_id', 'NO'],
  ['transaction_id', 'transaction_id', 'NO'],
  ['PRIMARY', 'posting_group_id', 'NO'],
];

function tableWith(indexes: string[][], samples: Record<string, string[][]>) {
  const table = { regions: 1, splits: [] as string[] };
  const rowsOf = (sql: string): unknown[] => {
    if (sql.startsWith('SPLIT')) table.regions = 2 * table.splits.push(sql);
    if (sql.startsWith('SHOW')) return Array(table.regions).fill([]);
    return sql.includes('tidb_indexes')
      ? indexes
      : (samples[/QUOTE\(`?(\w+)/.exec(sql)?.[1] ?? ''] ?? []);
  };
  const session = {
    id: 1,
    close() {},
    execute: async (sql: string) => ({ rows: rowsOf(sql) }),
  } as unknown as Session;
  const splitter = new TableSplitter('t', 2);
  return Object.assign(table, { tend: () => splitter.ensureSplit(session) });
}

test('rows and indexes with values are split, and split again only after a merge', async () => {
  const table = tableWith(INDEXES, {
    _tidb_rowid: [["'1'"], ["'9'"]],
    account_id: [
      ["'acc1'", "'5'"],
      ["'acc7'", "'3'"],
    ],
  });
  const splits = ["SPLIT TABLE `t` BY ('9')", "SPLIT TABLE `t` INDEX `PRIMARY` BY ('acc7', '3')"];
  await table.tend();
  await table.tend();
  expect(table.splits).toEqual(splits);
  table.regions--;
  await table.tend();
  expect(table.splits).toEqual([...splits, ...splits]);
});

test('a table that begins empty is split by its clustered key once it has rows', async () => {
  const id: string[][] = [];
  const table = tableWith([['PRIMARY', 'id', 'YES']], { id });
  await table.tend();
  id.push(["'1'"], ["'2'"]);
  await table.tend();
  expect(table.splits).toEqual(["SPLIT TABLE `t` BY ('2')"]);
});

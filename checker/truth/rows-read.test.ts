import { expect, test } from 'vitest';
import type { InspectedRows } from '../../cluster/inspect/held-rows.ts';
import { newColumn } from '../../cluster/shared/columns/column.ts';
import { Dictionary } from '../../cluster/shared/columns/dictionary.ts';
import { NOTHING_KNOWN } from '../../testing/runs/clockwork.ts';
import { runCheck } from '../check.ts';
import { ROWS_CHECK, RowsRead } from './rows-read.ts';

type Row = readonly [account: number, group: bigint, cid: number, amount: number, balance: number];

const ROWS: readonly Row[] = [
  [1, 2n ** 62n + 1n, 0, 0, 0],
  [1, 7n, 1, -5, -5],
  [2, 2n ** 62n + 2n, 0, 0, 0],
  [2, 7n, 1, 5, 5],
];

/** A replica on this store that lacks rows committed after `completeTs`. */
function replica(store: string, rows: readonly Row[], completeTs = 100): InspectedRows {
  const dictionary = new Dictionary();
  const kinds = ['string', 'int', 'int', 'int', 'int'] as const;
  const columns = kinds.map((kind) => newColumn(kind, dictionary, rows.length));
  for (const [account, ...numbers] of rows) {
    for (const [i, value] of [`acc${account}`, ...numbers].entries()) columns[i]?.push(value);
  }
  return {
    store,
    completeTs,
    applied: 9,
    each: (_names, _readTs, visit) => rows.forEach((_row, at) => void visit(columns, at)),
  };
}

function check(read: readonly Row[], replicas: readonly [InspectedRows, ...InspectedRows[]]) {
  const rowsRead = new RowsRead({ ...NOTHING_KNOWN, held: () => [{ id: 4, replicas }] });
  const value = {
    attempt: 1,
    last: true,
    readTs: 50,
    accounts: read.map(([account]) => account),
    groups: read.map(([, group]) => String(group)),
    cids: read.map(([, , cid]) => cid),
    amounts: read.map(([, , , amount]) => amount),
    balances: read.map(([, , , , balance]) => balance),
  };
  const times = { invokedAtUs: 1, completedAtUs: 2 };
  rowsRead.add({ index: 9, process: 0, f: 'read', outcome: 'ok', value, ...times });
  return runCheck(ROWS_CHECK, rowsRead);
}

test('a read that returns the rows of every replica passes, in any order', () => {
  const replicas = [replica('tikv-0', ROWS), replica('tikv-1', ROWS)] as const;
  expect(check([...ROWS].reverse(), replicas)).toMatchObject({ verdict: 'valid' });
});

test.each([
  ['without a row', ROWS.slice(1), '1 entry of acc1, but the stores hold 2'],
  [
    'with a different value',
    [[1, 2n ** 62n, 0, 0, 0] as const, ...ROWS.slice(1)],
    'entries of acc1 that differ from those in the stores',
  ],
])('a read %s is invalid', (_title, read, difference) => {
  expect(check(read, [replica('tikv-0', ROWS)])).toMatchObject({
    name: 'truth.rows',
    evidence: { keys: ['acc1'], rows: { total: 1 } },
    examined: ROWS.length,
    unit: 'row',
    verdict: 'invalid',
    ops: [9],
    atUs: 2,
    cause: `the final read returned ${difference}`,
  });
});

test('a replica that has lost a row is found, although no client read from it', () => {
  const replicas = [replica('tikv-0', ROWS), replica('tikv-1', ROWS.slice(1))] as const;
  expect(check(ROWS, replicas)?.cause).toBe(
    'tikv-1 differs from tikv-0 in 1 row of region 4, and has lost entry 0 of acc1, ' +
      'although it has applied the same writes',
  );
});

test('no row is examined if the table was not read', () => {
  expect(runCheck(ROWS_CHECK, new RowsRead(NOTHING_KNOWN)).examined).toBe(0);
});

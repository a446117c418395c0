import { ONE_ROW } from '../checker/statements/deviation.ts';
import type { PossibleRows } from '../checker/statements/record.ts';
import { numberOf } from './shared/responses.ts';
import { integersFrom, NON_NEGATIVE } from './shared/statements/domains.ts';
import type { PlainTransaction } from './shared/statements/plain-transaction.ts';
import { SINGLE_READ } from './shared/styles/index.ts';
import {
  allRows,
  BEYOND_ALL_KEYS,
  firstRows,
  integersIn,
} from './shared/transactions/keyed-table.ts';
import type { Workload, WorkloadOperation } from './shared/transactions/workload.ts';

const COUNTERS = 8;
const TABLE = integersIn('counters', { id: 'INT', strayDistance: BEYOND_ALL_KEYS });

/** Jepsen's monotonic: no client may ever see a counter decrease. */
export const MONOTONIC: Workload = {
  name: 'monotonic',
  summary: 'counters that are incremented and read; no counter may decrease',
  checkedAs: 'monotonic',
  table: TABLE,
  rows: { count: () => COUNTERS, initial: 0 },
  defaults: {},
  tables: () => [firstRows(TABLE.name, COUNTERS, 0)],
  start: () => ({
    client: (random) => () =>
      random.nextInt(2) === 0 ? READ : increment(random.nextInt(COUNTERS)),
    finalReads: [() => READ],
  }),
};

const READ: WorkloadOperation = {
  f: 'read',
  ...SINGLE_READ,
  value: null,
  perform: (txn) => counters(txn, '', allRows(COUNTERS, NON_NEGATIVE)),
};

function increment(id: number): WorkloadOperation {
  return {
    f: 'inc',
    locksItsReads: true,
    rows: () => [{ id }],
    value: { [id]: null },
    async perform(txn) {
      const change = 'val = val + 1';
      const sql = `UPDATE counters SET ${change} WHERE id = ${id}`;
      const rows = [{ id, val: 1 }] as const;
      await txn.write({ sql, verb: 'update', before: ['different'], table: TABLE, rows, change });
      const columns = [integersFrom(id, id), integersFrom(1)];
      return counters(txn, ` WHERE id = ${id}`, { ...ONE_ROW, columns });
    },
  };
}

async function counters(
  txn: PlainTransaction,
  where: string,
  possible: PossibleRows,
): Promise<Record<string, number>> {
  const rows = await txn.query(`SELECT id, val FROM counters${where}`, possible);
  return Object.fromEntries(rows.map(([id, value]) => [String(id), numberOf(value)]));
}

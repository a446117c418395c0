import { write } from '../checker/timestamps/accesses.ts';
import { integersFrom } from './shared/statements/domains.ts';
import { SINGLE_READ } from './shared/styles/index.ts';
import { insertionOf } from './shared/styles/write-forms.ts';
import { integersIn } from './shared/transactions/keyed-table.ts';
import {
  type Workload,
  type WorkloadOperation,
  writeOperation,
} from './shared/transactions/workload.ts';

/** Keys that are read together. */
const GROUP = 3;
const TABLE = integersIn('long_fork');

/**
 * Jepsen's long fork: each key is written once, and groups of keys are read in one statement. Two
 * readers must never observe two writes in opposite orders.
 */
export const LONG_FORK: Workload = {
  name: 'long-fork',
  summary: 'single-key writes, read in groups; all readers must see them in the same order',
  checkedAs: 'long-fork',
  table: TABLE,
  rows: {},
  defaults: {},
  start() {
    let written = 0;
    return {
      client: (random) => () => {
        // The keys of the latest group are still being written while they are read.
        if (random.nextInt(4) > 0)
          return readGroup(Math.floor(written / GROUP) - random.nextInt(2));
        const key = written++;
        const insertion = insertionOf(TABLE, [{ id: key, val: 1 }]);
        return writeOperation([['w', key, 1]], { ...insertion, access: write(key, 1) });
      },
      // Under heavy faults no other read may have succeeded.
      finalReads: [() => readGroup(Math.floor(written / GROUP))],
    };
  },
};

function readGroup(group: number): WorkloadOperation {
  const first = Math.max(0, group) * GROUP;
  const keys = Array.from({ length: GROUP }, (_, i) => first + i);
  return {
    f: 'read',
    ...SINGLE_READ,
    value: keys.map((key) => ['r', key, null]),
    async perform(txn) {
      const sql = `SELECT id FROM long_fork WHERE id IN (${keys.join(', ')})`;
      const columns = [integersFrom(first, first + GROUP - 1)];
      const rows = await txn.query(sql, { least: 0, most: GROUP, columns, areDistinct: true });
      const found = new Set(rows.map(([id]) => Number(id)));
      return keys.map((key) => ['r', key, found.has(key) ? 1 : null]);
    },
  };
}

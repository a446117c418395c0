import { SINGLE_READ } from './styles/index.ts';
import { integersIn } from './transactions/keyed-table.ts';
import { type Workload, type WorkloadOperation, writeOperation } from './transactions/workload.ts';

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
        const sql = `INSERT INTO long_fork (id, val) VALUES (${key}, 1)`;
        return writeOperation([['w', key, 1]], { sql, table: TABLE, rows: [{ id: key, val: 1 }] });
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
    async perform(session) {
      const sql = `SELECT id FROM long_fork WHERE id IN (${keys.join(', ')})`;
      const { rows } = await session.execute(sql);
      const found = new Set(rows.map(([id]) => Number(id)));
      return keys.map((key) => ['r', key, found.has(key) ? 1 : null]);
    },
  };
}

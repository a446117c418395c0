import type { Session } from '../cluster/shared/session.ts';
import { numberOf } from './responses.ts';
import { SINGLE_READ } from './styles/index.ts';
import { writeRows } from './styles/styled-transaction.ts';
import { BEYOND_ALL_KEYS, integersIn } from './transactions/keyed-table.ts';
import type { Workload, WorkloadOperation } from './transactions/workload.ts';

const COUNTERS = 8;
const TABLE = integersIn('counters', { id: 'INT', strayDistance: BEYOND_ALL_KEYS });

/** Jepsen's monotonic: no client may ever see a counter decrease. */
export const MONOTONIC: Workload = {
  name: 'monotonic',
  summary: 'counters that are incremented and read; no counter may decrease',
  checkedAs: 'monotonic',
  table: TABLE,
  rows: { initial: 0 },
  defaults: {},
  tables: () => [
    `INSERT INTO counters VALUES ${Array.from({ length: COUNTERS }, (_, id) => `(${id}, 0)`)}`,
  ],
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
  perform: (session) => counters(session, ''),
};

function increment(id: number): WorkloadOperation {
  return {
    f: 'inc',
    locksItsReads: true,
    value: { [id]: null },
    async perform(session) {
      const change = 'val = val + 1';
      const sql = `UPDATE counters SET ${change} WHERE id = ${id}`;
      await writeRows(session, { sql, table: TABLE, rows: [{ id, val: 1 }], change });
      return counters(session, ` WHERE id = ${id}`);
    },
  };
}

async function counters(session: Session, where: string): Promise<Record<string, number>> {
  const { rows } = await session.execute(`SELECT id, val FROM counters${where}`);
  return Object.fromEntries(rows.map(([id, value]) => [String(id), numberOf(value)]));
}

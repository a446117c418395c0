import type { Session } from '../cluster/shared/session.ts';
import type { Operation } from './case-definition.ts';
import { numberOf } from './responses.ts';
import { newTable, type Workload } from './transactions/workload.ts';

const COUNTERS = 8;

/** Jepsen's monotonic: no client may ever see a counter decrease. */
export const MONOTONIC: Workload = {
  name: 'monotonic',
  summary: 'counters that are incremented and read; no counter may decrease',
  checkedAs: 'monotonic',
  rows: { table: 'counters', initial: 0 },
  defaults: {},
  tables: () => [
    ...newTable('counters', 'id INT PRIMARY KEY, val BIGINT NOT NULL'),
    `INSERT INTO counters VALUES ${Array.from({ length: COUNTERS }, (_, id) => `(${id}, 0)`)}`,
  ],
  start: () => ({
    client: (random) => () =>
      random.nextInt(2) === 0 ? READ : increment(random.nextInt(COUNTERS)),
    finalReads: [() => READ],
  }),
};

const READ: Operation = { f: 'read', value: null, perform: (session) => counters(session, '') };

function increment(id: number): Operation {
  return {
    f: 'inc',
    value: { [id]: null },
    async perform(session) {
      await session.execute(`UPDATE counters SET val = val + 1 WHERE id = ${id}`);
      return counters(session, ` WHERE id = ${id}`);
    },
  };
}

async function counters(session: Session, where: string): Promise<Record<string, number>> {
  const { rows } = await session.execute(`SELECT id, val FROM counters${where}`);
  return Object.fromEntries(rows.map(([id, value]) => [String(id), numberOf(value)]));
}

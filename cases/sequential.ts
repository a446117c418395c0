import type { Operation } from './case-definition.ts';
import { newTable, type Workload, writeOperation } from './transactions/workload.ts';

/** Length of a chain, after which its client starts a new one. */
const LENGTH = 20;

/**
 * Jepsen's sequential: each client writes one row after the other, and no client sees a later row
 * without those before it.
 */
export const SEQUENTIAL: Workload = {
  name: 'sequential',
  summary: 'each client inserts rows one at a time; all clients must see them in that order',
  checkedAs: 'sequential',
  rows: { table: 'chains' },
  defaults: {},
  tables: () => newTable('chains', 'chain BIGINT, element INT, PRIMARY KEY (chain, element)'),
  start({ concurrency }) {
    const written = new Array<number>(concurrency).fill(0);
    const chainOf = (client: number): number =>
      Math.floor((written[client] as number) / LENGTH) * concurrency + client;
    return {
      client: (random, client) => () => {
        if (random.nextInt(2) === 0) return read(chainOf(random.nextInt(concurrency)));
        const row = [chainOf(client), (written[client] as number) % LENGTH];
        written[client] = (written[client] as number) + 1;
        return writeOperation(row, `INSERT INTO chains VALUES (${row.join(', ')})`);
      },
      // Under heavy faults no other read may have succeeded.
      finalReads: [() => read(chainOf(0))],
    };
  },
};

function read(chain: number): Operation {
  return {
    f: 'read',
    value: [chain, []],
    async perform(session) {
      const { rows } = await session.execute(`SELECT element FROM chains WHERE chain = ${chain}`);
      return [chain, rows.map(([element]) => Number(element))];
    },
  };
}

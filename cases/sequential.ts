import type { PossibleRows } from '../checker/statements/record.ts';
import { integersFrom } from './shared/statements/domains.ts';
import { SINGLE_READ } from './shared/styles/index.ts';
import { insertionOf } from './shared/styles/write-forms.ts';
import type { KeyedTable } from './shared/transactions/keyed-table.ts';
import {
  type Workload,
  type WorkloadOperation,
  writeOperation,
} from './shared/transactions/workload.ts';

/** Length of a chain, after which its client starts a new one. */
const LENGTH = 20;

const ELEMENTS: PossibleRows = {
  least: 0,
  most: LENGTH,
  columns: [integersFrom(0, LENGTH - 1)],
  areDistinct: true,
};

const TABLE: KeyedTable = {
  name: 'chains',
  columns: (clustering) => `chain BIGINT, element INT, PRIMARY KEY (chain, element)${clustering}`,
  key: ['chain', 'element'],
  indexed: ['chain'],
  strayOf: (row) => ({ ...row, element: LENGTH }),
};

/**
 * Jepsen's sequential: each client writes one row after the other, and no client sees a later row
 * without those before it.
 */
export const SEQUENTIAL: Workload = {
  name: 'sequential',
  summary: 'each client inserts rows one at a time; all clients must see them in that order',
  checkedAs: 'sequential',
  table: TABLE,
  rows: {},
  defaults: {},
  start({ concurrency }) {
    const written = new Array<number>(concurrency).fill(0);
    const chainOf = (client: number): number =>
      Math.floor((written[client] as number) / LENGTH) * concurrency + client;
    return {
      client: (random, client) => () => {
        if (random.nextInt(2) === 0) return read(chainOf(random.nextInt(concurrency)));
        const [chain, element] = [chainOf(client), (written[client] as number) % LENGTH];
        written[client] = (written[client] as number) + 1;
        return writeOperation([chain, element], insertionOf(TABLE, [{ chain, element }]));
      },
      // Under heavy faults no other read may have succeeded.
      finalReads: [() => read(chainOf(0))],
    };
  },
};

function read(chain: number): WorkloadOperation {
  return {
    f: 'read',
    ...SINGLE_READ,
    value: [chain, []],
    async perform(txn) {
      const rows = await txn.query(`SELECT element FROM chains WHERE chain = ${chain}`, ELEMENTS);
      return [chain, rows.map(([element]) => Number(element))];
    },
  };
}

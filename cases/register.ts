import { registersIn } from './rw-register.ts';
import type { CaseRandom } from './shared/case-definition.ts';
import { UnexpectedAnswer } from './shared/responses.ts';
import { SINGLE_READ } from './shared/styles/index.ts';
import { type KeyOptions, KeyPool } from './shared/transactions/key-pool.ts';
import {
  type TransactionOptions,
  type Workload,
  type WorkloadOperation,
  writeOperation,
} from './shared/transactions/workload.ts';

export type RegisterOptions = TransactionOptions & KeyOptions;

/** Values are below this, so that a compare-and-set sometimes finds the expected value. */
const VALUES = 5;
const { table, read, writeOf } = registersIn('register');

/**
 * Jepsen's register: reads, writes and compare-and-sets of single keys. Each must appear to take
 * effect atomically between its invocation and its completion.
 */
export const REGISTER: Workload<RegisterOptions> = {
  name: 'register',
  summary: 'reads, writes and compare-and-sets of single rows; each row is linearizable',
  checkedAs: 'cas-register',
  table,
  rows: {},
  defaults: { keyCount: 10, maxWritesPerKey: 100 },
  start(options) {
    const pool = new KeyPool(options);
    return { client: (random) => () => nextOperation(pool, random) };
  },
};

function nextOperation(pool: KeyPool, random: CaseRandom): WorkloadOperation {
  const key = pool.randomKey(random);
  const kind = random.nextInt(3);
  if (kind === 0) {
    const value = [key, null];
    return {
      f: 'read',
      ...SINGLE_READ,
      value,
      perform: async (txn) => [key, await read(txn, key, '')],
    };
  }
  pool.valueFor(key);
  const written = random.nextInt(VALUES);
  if (kind === 1) return writeOperation([key, written], writeOf(key, written));
  const expected = random.nextInt(VALUES);
  const value = [key, [expected, written]];
  return {
    f: 'cas',
    locksItsReads: true,
    rows: () => [{ id: key }],
    value,
    async perform(txn) {
      const found = await read(txn, key, ' FOR UPDATE');
      if (found !== expected) throw new UnexpectedAnswer(`expected ${expected}, found ${found}`);
      await txn.write(writeOf(key, written));
      return value;
    },
  };
}

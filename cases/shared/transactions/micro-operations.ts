/** Transactions of random reads and writes, as Elle generates them. */
import type { CaseRandom } from '../case-definition.ts';
import type { PlainTransaction } from '../statements/plain-transaction.ts';
import type { RowWrite } from '../styles/write-forms.ts';
import { type KeyOptions, KeyPool } from './key-pool.ts';
import type { KeyedTable } from './keyed-table.ts';
import type { Load, ReadLock, TransactionOptions, WorkloadOperation } from './workload.ts';

export interface AccessOptions extends TransactionOptions, KeyOptions {
  /** Maximum number of reads and writes in a transaction. */
  readonly maxTxnLength: number;
}

/** Few keys by default, so that transactions conflict. */
export const ACCESS_DEFAULTS = { keyCount: 5, maxTxnLength: 4, maxWritesPerKey: 32 } as const;

/** One micro-operation in Elle's notation: function, key and value. */
type Access = readonly [f: string, key: number, value: unknown];

export interface AccessStore {
  readonly table: KeyedTable;
  /** Name of its write operation in a history. */
  readonly writes: string;
  read(txn: PlainTransaction, key: number, lock: string): Promise<unknown>;
  writeOf(id: number, value: number): RowWrite;
}

export function accessLoad(options: AccessOptions, store: AccessStore): Load {
  const pool = new KeyPool(options);
  return {
    client: (random) => () =>
      transaction(store, randomAccesses(pool, options, store, random), options.readLock),
    finalReads: [() => transaction(store, pool.current.map(read), 'none')],
  };
}

const read = (key: number): Access => ['r', key, null];

function randomAccesses(
  pool: KeyPool,
  options: AccessOptions,
  store: AccessStore,
  random: CaseRandom,
): Access[] {
  const unread = pool.takeUnread();
  if (unread !== undefined) return [read(unread)];
  const length = 1 + random.nextInt(options.maxTxnLength);
  return Array.from({ length }, () => {
    const key = pool.randomKey(random);
    return random.nextInt(2) === 0 ? read(key) : [store.writes, key, pool.valueFor(key)];
  });
}

function transaction(
  store: AccessStore,
  accesses: readonly Access[],
  readLock: ReadLock,
): WorkloadOperation {
  // A read-only transaction reads from its snapshot and needs no locks.
  const isReadOnly = accesses.every(([f]) => f !== store.writes);
  const lock = readLock === 'none' || isReadOnly ? '' : ' FOR UPDATE';
  return {
    f: 'txn',
    value: accesses,
    isReadOnly,
    rows: () => accesses.map(([, id]) => ({ id })),
    allowsAutocommit: accesses.length === 1,
    async perform(txn) {
      const done: Access[] = [];
      for (const [f, key, value] of accesses) {
        if (f === store.writes) await txn.write(store.writeOf(key, Number(value)));
        done.push([f, key, f === store.writes ? value : await store.read(txn, key, lock)]);
      }
      return done;
    },
  };
}

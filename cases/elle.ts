import type { PossibleRows } from '../checker/statements/record.ts';
import { write } from '../checker/timestamps/accesses.ts';
import type { CaseRandom } from './shared/case-definition.ts';
import { numberOf } from './shared/client/responses.ts';
import { ANY_STATE } from './shared/statements/affected-rows.ts';
import { NON_NEGATIVE, stringsLike } from './shared/statements/domains.ts';
import type { PlainTransaction } from './shared/statements/plain-transaction.ts';
import { into, type RowWrite } from './shared/styles/write-forms.ts';
import { integersIn, type KeyedTable } from './shared/transactions/keyed-table.ts';
import type {
  Load,
  ReadLock,
  TransactionOptions,
  Workload,
  WorkloadOperation,
} from './shared/transactions/workload.ts';

export interface AccessOptions extends TransactionOptions, KeyOptions {
  /** Maximum number of reads and writes in a transaction. */
  readonly maxTxnLength: number;
}

/** Few keys by default, so that transactions conflict. */
const ACCESS_DEFAULTS = { keyCount: 5, maxTxnLength: 4, maxWritesPerKey: 32 } as const;

/** One micro-operation in Elle's notation: function, key and value. */
type Access = readonly [f: string, key: number, value: unknown];

interface Store {
  readonly table: KeyedTable;
  /** Name of its write operation in a history. */
  readonly writes: string;
  read(txn: PlainTransaction, key: number, lock: string): Promise<unknown>;
  writeOf(id: number, value: number): RowWrite;
}

const LIST_TABLE: KeyedTable = {
  ...integersIn('lists'),
  columns: (clustering) => `id BIGINT PRIMARY KEY${clustering}, val TEXT NOT NULL`,
  indexed: ['val(255)'],
  widened: ['val TEXT NOT NULL', 'val MEDIUMTEXT NOT NULL'],
};

const LIST_ROW: PossibleRows = {
  least: 0,
  most: 1,
  columns: [stringsLike(/^\d+(?:,\d+)*$/, 'a list of appended integers')],
};
const REGISTER_ROW: PossibleRows = { least: 0, most: 1, columns: [NON_NEGATIVE] };

/** A list is stored as a comma-separated string, as in Jepsen's tests of SQL databases. */
const LISTS: Store = {
  table: LIST_TABLE,
  writes: 'append',

  async read(txn, key, lock) {
    const rows = await txn.query(`SELECT val FROM lists WHERE id = ${key}${lock}`, LIST_ROW);
    const text = rows[0]?.[0];
    return txn.saw(key, typeof text === 'string' ? text.split(',').map(Number) : [], lock !== '');
  },

  writeOf(id, value) {
    const rows = [{ id, val: `'${value}'` }] as const;
    const change = `val = CONCAT(val, ',${value}')`;
    const sql = `INSERT ${into(LIST_TABLE, rows)} ON DUPLICATE KEY UPDATE ${change}`;
    const before = ['absent', 'different'] as const;
    return {
      sql,
      verb: 'upsert',
      before,
      access: write(id, value),
      table: LIST_TABLE,
      rows,
      change,
    };
  },
};

/**
 * Elle's list-append: a read returns all earlier appends, so the version order can be inferred from
 * the history, and each anomaly can be classified.
 */
export const LIST_APPEND: Workload<AccessOptions> = {
  name: 'list-append',
  summary: 'transactions that read lists and append to them; no cycle that isolation forbids',
  checkedAs: 'list-append',
  table: LIST_TABLE,
  rows: {},
  defaults: ACCESS_DEFAULTS,
  start: (options) => accessLoad(options, LISTS),
};

export function registersIn(name: string): Store {
  const table = integersIn(name);
  return {
    table,
    writes: 'w',
    async read(txn, key, lock) {
      const [row] = await txn.query(
        `SELECT val FROM ${name} WHERE id = ${key}${lock}`,
        REGISTER_ROW,
      );
      return txn.saw(key, row === undefined ? null : numberOf(row[0]), lock !== '');
    },
    writeOf(id, val) {
      const rows = [{ id, val }] as const;
      return {
        sql: `INSERT ${into(table, rows)} ON DUPLICATE KEY UPDATE val = ${val}`,
        verb: 'upsert',
        before: ANY_STATE,
        access: write(id, val),
        table,
        rows,
      };
    },
  };
}

const REGISTERS = registersIn('registers');

/** Elle's rw-register: like list-append, but overwrites reveal less of the version order. */
export const RW_REGISTER: Workload<AccessOptions> = {
  name: 'rw-register',
  summary: 'transactions that read and write registers; no cycle that isolation forbids',
  checkedAs: 'rw-register',
  table: REGISTERS.table,
  rows: {},
  defaults: ACCESS_DEFAULTS,
  start: (options) => accessLoad(options, REGISTERS),
};

/** Generates transactions of a few random reads and writes. */
function accessLoad(options: AccessOptions, store: Store): Load {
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
  store: Store,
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
  store: Store,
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

/** Which keys are in use, and for how long. */
export interface KeyOptions {
  /** Keys in use at the same time. */
  readonly keyCount: number;
  /** A key is retired after this many writes. */
  readonly maxWritesPerKey: number;
}

/**
 * The keys of a run, shared by its clients as in Elle. Only a few are active, so that transactions
 * conflict, and each is retired early, so that histories stay cheap to check. The values written to
 * a key are unique.
 */
export class KeyPool {
  private readonly keys: number[] = [];
  private readonly written = new Map<number, number>();
  private readonly unread: number[] = [];
  private next = 0;

  constructor(private readonly options: KeyOptions) {
    while (this.next < options.keyCount) this.keys.push(this.next++);
  }

  randomKey(random: CaseRandom): number {
    return this.keys[random.nextInt(this.keys.length)] as number;
  }

  valueFor(key: number): number {
    const value = (this.written.get(key) ?? 0) + 1;
    this.written.set(key, value);
    const index = this.keys.indexOf(key);
    if (value >= this.options.maxWritesPerKey && index >= 0) {
      this.keys[index] = this.next++;
      this.written.delete(key);
      this.unread.push(key);
    }
    return value;
  }

  /** Takes a retired key for a last read, because writes that are never read prove nothing. */
  takeUnread(): number | undefined {
    return this.unread.shift();
  }

  get current(): readonly number[] {
    return this.keys;
  }
}

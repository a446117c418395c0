import type { Session } from '../../cluster/shared/session.ts';
import type { CaseRandom, Operation } from '../case-definition.ts';
import { numberOf } from '../responses.ts';
import {
  type Load,
  newTable,
  type ReadLock,
  type TransactionOptions,
  type Workload,
} from './workload.ts';

export interface AccessOptions extends TransactionOptions, KeyOptions {
  /** Maximum number of reads and writes in a transaction. */
  readonly maxTxnLength: number;
}

/** Few keys by default, so that transactions conflict. */
const ACCESS_DEFAULTS = { keyCount: 5, maxTxnLength: 4, maxWritesPerKey: 32 } as const;

/** One micro-operation in Elle's notation: function, key and value. */
type Access = readonly [f: string, key: number, value: unknown];

interface Store {
  /** Name of its write operation in a history. */
  readonly writes: string;
  read(session: Session, key: number, lock: string): Promise<unknown>;
  writeSql(key: number, value: number): string;
}

/** A list is stored as a comma-separated string, as in Jepsen's tests of SQL databases. */
const LISTS: Store = {
  writes: 'append',

  async read(session, key, lock) {
    const { rows } = await session.execute(`SELECT val FROM lists WHERE id = ${key}${lock}`);
    const text = rows[0]?.[0];
    return typeof text === 'string' ? text.split(',').map(Number) : [];
  },

  writeSql: (key, value) =>
    `INSERT INTO lists (id, val) VALUES (${key}, '${value}') ` +
    `ON DUPLICATE KEY UPDATE val = CONCAT(val, ',${value}')`,
};

/**
 * Elle's list-append: a read returns all earlier appends, so the version order can be inferred from
 * the history, and each anomaly can be classified.
 */
export const LIST_APPEND: Workload<AccessOptions> = {
  name: 'list-append',
  summary: 'transactions that read lists and append to them; no cycle that isolation forbids',
  checkedAs: 'list-append',
  rows: { table: 'lists' },
  defaults: ACCESS_DEFAULTS,
  tables: () => newTable('lists', 'id BIGINT PRIMARY KEY, val TEXT NOT NULL'),
  start: (options) => accessLoad(options, LISTS),
};

export function registersIn(table: string): Store {
  return {
    writes: 'w',
    async read(session, key, lock) {
      const { rows } = await session.execute(`SELECT val FROM ${table} WHERE id = ${key}${lock}`);
      return rows.length === 0 ? null : numberOf(rows[0]?.[0]);
    },
    writeSql: (key, value) =>
      `INSERT INTO ${table} (id, val) VALUES (${key}, ${value}) ` +
      `ON DUPLICATE KEY UPDATE val = ${value}`,
  };
}

/** Elle's rw-register: like list-append, but overwrites reveal less of the version order. */
export const RW_REGISTER: Workload<AccessOptions> = {
  name: 'rw-register',
  summary: 'transactions that read and write registers; no cycle that isolation forbids',
  checkedAs: 'rw-register',
  rows: { table: 'registers' },
  defaults: ACCESS_DEFAULTS,
  tables: () => newTable('registers', 'id BIGINT PRIMARY KEY, val BIGINT NOT NULL'),
  start: (options) => accessLoad(options, registersIn('registers')),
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

function transaction(store: Store, accesses: readonly Access[], readLock: ReadLock): Operation {
  // A read-only transaction reads from its snapshot and needs no locks.
  const isReadOnly = accesses.every(([f]) => f !== store.writes);
  const lock = readLock === 'none' || isReadOnly ? '' : ' FOR UPDATE';
  return {
    f: 'txn',
    value: accesses,
    async perform(session) {
      const done: Access[] = [];
      for (const [f, key, value] of accesses) {
        if (f === store.writes) await session.execute(store.writeSql(key, Number(value)));
        done.push([f, key, f === store.writes ? value : await store.read(session, key, lock)]);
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

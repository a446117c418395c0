import type { Session } from '../../cluster/shared/session.ts';
import { numberOf } from '../answers.ts';
import type { CaseRandom, Operation } from '../case-definition.ts';
import {
  type Load,
  newTable,
  type ReadLock,
  type TransactionOptions,
  type Workload,
} from './workload.ts';

export interface AccessOptions extends TransactionOptions, KeyOptions {
  /** Accesses of a transaction are from 1 to this. */
  readonly maxTxnLength: number;
}

/** Their defaults: few keys, so that transactions meet. */
const ACCESS_DEFAULTS = { keyCount: 5, maxTxnLength: 4, maxWritesPerKey: 32 } as const;

/** One access: word, key and value, as Elle writes it. */
type Access = readonly [f: string, key: number, value: unknown];

interface Store {
  /** Word for its writes in a history. */
  readonly writes: string;
  read(session: Session, key: number, lock: string): Promise<unknown>;
  writeSql(key: number, value: number): string;
}

/** A list is a text of numbers with commas between them, as in Jepsen's tests of SQL databases. */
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
 * Elle's list-append: reading a list shows all earlier appends, so that the order of transactions
 * can be told from outside, and every anomaly by its name.
 */
export const LIST_APPEND: Workload<AccessOptions> = {
  name: 'list-append',
  summary: 'transactions that read lists and append to them; no cycle that isolation forbids',
  judgedAs: 'list-append',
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

/** Elle's rw-register: as list-append, with values that are written over and so tell less. */
export const RW_REGISTER: Workload<AccessOptions> = {
  name: 'rw-register',
  summary: 'transactions that read and write registers; no cycle that isolation forbids',
  judgedAs: 'rw-register',
  defaults: ACCESS_DEFAULTS,
  tables: () => newTable('registers', 'id BIGINT PRIMARY KEY, val BIGINT NOT NULL'),
  start: (options) => accessLoad(options, registersIn('registers')),
};

/** Transactions of a few reads and writes each, drawn by chance. */
function accessLoad(options: AccessOptions, store: Store): Load {
  const pool = new KeyPool(options);
  return {
    client: (random) => () =>
      transaction(store, draw(pool, options, store, random), options.readLock),
    finalReads: [() => transaction(store, pool.current.map(read), 'none')],
  };
}

const read = (key: number): Access => ['r', key, null];

function draw(pool: KeyPool, options: AccessOptions, store: Store, random: CaseRandom): Access[] {
  const unread = pool.takeUnread();
  if (unread !== undefined) return [read(unread)];
  const length = 1 + random.nextInt(options.maxTxnLength);
  return Array.from({ length }, () => {
    const key = pool.draw(random);
    return random.nextInt(2) === 0 ? read(key) : [store.writes, key, pool.valueFor(key)];
  });
}

function transaction(store: Store, accesses: readonly Access[], readLock: ReadLock): Operation {
  // A transaction that only reads has its snapshot and needs no locks.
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
  /** A key that was written so often gives way to a new one. */
  readonly maxWritesPerKey: number;
}

/**
 * The keys of a run, shared by its clients, as in Elle: a few at a time, so that transactions meet,
 * and each for a while only, so that histories stay easy to judge. Every value of a key is new.
 */
export class KeyPool {
  private readonly keys: number[] = [];
  private readonly written = new Map<number, number>();
  private readonly unread: number[] = [];
  private next = 0;

  constructor(private readonly options: KeyOptions) {
    while (this.next < options.keyCount) this.keys.push(this.next++);
  }

  draw(random: CaseRandom): number {
    return this.keys[random.nextInt(this.keys.length)] as number;
  }

  valueFor(key: number): number {
    const value = (this.written.get(key) ?? 0) + 1;
    this.written.set(key, value);
    const place = this.keys.indexOf(key);
    if (value >= this.options.maxWritesPerKey && place >= 0) {
      this.keys[place] = this.next++;
      this.written.delete(key);
      this.unread.push(key);
    }
    return value;
  }

  /** Takes a retired key that was not read since: unread writes prove nothing. */
  takeUnread(): number | undefined {
    return this.unread.shift();
  }

  get current(): readonly number[] {
    return this.keys;
  }
}

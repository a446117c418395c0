import { CommitOrder, type Misorder } from '../invariants/commit-order.ts';
import type { Invariants } from '../invariants/invariants.ts';
import { nameOfKey } from '../invariants/message-parts.ts';
import type { Fate } from '../invariants/transaction-rules.ts';
import type { Lock } from '../mvcc/records.ts';
import type { Key } from '../shared/key.ts';
import { virtualUs } from '../shared/timestamp.ts';
import type { TidbShared } from '../tidb/index.ts';
import type { StoreStorage } from '../tikv/index.ts';
import { type HeldRegion, heldRows } from './held-rows.ts';
import { rowAt } from './row-at.ts';

/** A locked row, and when the transaction that locks it began; virtual µs. */
export interface LockedRow {
  readonly row: string;
  readonly beganUs: number;
}

/** The true outcome of transactions, which no client can see. */
export interface Truth {
  /** The outcome of a recent transaction; undefined if none of its records was seen. */
  fateOf(startTs: number): Fate | undefined;
  /** Its commit timestamp, if it is one of those and was committed. */
  commitTsOf(startTs: number): number | undefined;
  /** Start timestamps of transactions that still hold a lock. */
  undecided(): ReadonlySet<number>;
  /** A TiDB node whose workers are still running although no statement is, if there is one. */
  stranded(): { readonly node: string; readonly workers: number } | undefined;
  /** The first row of the oldest transaction that still has locks on disk, if there is one. */
  oldestLock(): LockedRow | undefined;
  /** Start timestamps of transactions whose COMMIT got no response. */
  unanswered(): ReadonlySet<number>;
  /** The first transaction whose commit_ts was issued before it requested the commit. */
  misorder(): Misorder | undefined;
  /** Commits whose timestamps `misorder` has compared with real time. */
  commitsOrdered(): number;
  tables(): readonly { readonly name: string; readonly columns: readonly string[] }[];
  /** A table of the clients' database as the stores hold it; see {@link heldRows}. */
  held(table: string): readonly HeldRegion[];
  /** A row at a timestamp, from the stores that have it; see {@link rowAt}. */
  rowAt(key: Key, readTs: number): readonly { readonly store: string; readonly row: string }[];
}

/** Reads the truth from the invariants' records and from the stores themselves. */
export class ClusterTruth implements Truth {
  readonly order = new CommitOrder(
    () => this.invariants.newestTs,
    (startTs) => this.commitTsOf(startTs),
  );

  constructor(
    private readonly invariants: Invariants,
    private readonly stores: ReadonlyMap<number, StoreStorage>,
    private readonly shared: () => TidbShared,
  ) {}

  fateOf(startTs: number): Fate | undefined {
    return this.invariants.transactions.fateOf(startTs);
  }

  commitTsOf(startTs: number): number | undefined {
    return this.invariants.commitTsOf(startTs);
  }

  undecided(): ReadonlySet<number> {
    const locked = new Set<number>();
    for (const { engine } of this.stores.values()) {
      for (const { startTs } of engine.locks.inRange('', '')) locked.add(startTs);
    }
    return locked;
  }

  stranded(): ReturnType<Truth['stranded']> {
    for (const { parts, sessions } of this.shared().instances.values()) {
      const { process, storage } = parts;
      if (!process.alive || storage.scanWorkers === 0) continue;
      // A client that timed out may have left its statement running.
      if ([...sessions.values()].some(({ running }) => running !== undefined)) continue;
      return { node: process.name, workers: storage.scanWorkers };
    }
    return undefined;
  }

  oldestLock(): LockedRow | undefined {
    let oldest: Lock | undefined;
    for (const { engine } of this.stores.values()) {
      for (const lock of engine.locks.inRange('', '')) {
        if (oldest === undefined || lock.startTs < oldest.startTs) oldest = lock;
      }
    }
    return oldest && { row: nameOfKey(oldest.primary), beganUs: virtualUs(oldest.startTs) };
  }

  unanswered(): ReadonlySet<number> {
    return this.order.unanswered;
  }

  misorder(): Misorder | undefined {
    return this.order.conclude();
  }

  commitsOrdered(): number {
    return this.order.compared;
  }

  tables(): ReturnType<Truth['tables']> {
    const tables = this.shared().schema.tablesOf('test');
    return tables.map(({ name, columns }) => ({ name, columns: columns.map((one) => one.name) }));
  }

  held(table: string): readonly HeldRegion[] {
    return heldRows(this.stores, this.shared().schema.table('test', table), this.invariants.nameOf);
  }
  rowAt(key: Key, readTs: number): { store: string; row: string }[] {
    const table = this.shared().schema.table('test', key.space.name);
    const replicas = rowAt(this.stores, table, key, readTs);
    return replicas.map(({ store, row }) => ({ store: this.invariants.nameOf(store), row }));
  }
}

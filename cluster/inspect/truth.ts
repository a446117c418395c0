import { CommitOrder, type Misorder } from '../invariants/commit-order.ts';
import { nameOfKey } from '../invariants/invariant-words.ts';
import type { Invariants } from '../invariants/invariants.ts';
import type { Fate } from '../invariants/transaction-rules.ts';
import type { Lock } from '../mvcc/records.ts';
import type { Key } from '../shared/key.ts';
import { virtualUs } from '../shared/timestamp.ts';
import type { TidbShared } from '../tidb/index.ts';
import type { StoreStorage } from '../tikv/index.ts';
import { type HeldRegion, heldRows } from './held-rows.ts';
import { rowAt } from './row-at.ts';

/** A row, and when the transaction began that has it locked; virtual µs. */
export interface LockedRow {
  readonly row: string;
  readonly beganUs: number;
}

/** The true outcome of transactions, which no client can see. */
export interface Truth {
  /** The fate of one of the latest 200,000 transactions; undefined if nothing was seen of it. */
  fateOf(startTs: number): Fate | undefined;
  /** Its commit timestamp, if it is one of those and was committed. */
  commitTsOf(startTs: number): number | undefined;
  /** Start timestamps of transactions that some key is still locked by. */
  undecided(): ReadonlySet<number>;
  /** A TiDB node with workers that go on though no statement runs, if there is one. */
  stranded(): { readonly node: string; readonly workers: number } | undefined;
  /** The first row of the oldest transaction that still has locks on disk, if there is one. */
  oldestLock(): LockedRow | undefined;
  /** Start timestamps of transactions whose clients asked for a commit and got no answer. */
  unanswered(): ReadonlySet<number>;
  /** The first transaction that was committed at a timestamp older than its wish to commit. */
  misorder(): Misorder | undefined;
  /** Commits whose timestamps `misorder` has compared with real time. */
  commitsOrdered(): number;
  tables(): readonly { readonly name: string; readonly columns: readonly string[] }[];
  /** A table of the clients' database as the stores hold it; see {@link heldRows}. */
  held(table: string): readonly HeldRegion[];
  /** A row at a timestamp, by the stores that know it; see {@link rowAt}. */
  rowAt(key: Key, readTs: number): readonly { readonly store: string; readonly row: string }[];
}

/** Learns the truth from the witness of the stores, and from the stores themselves. */
export class ClusterTruth implements Truth {
  readonly order = new CommitOrder(
    () => this.witness.newestTs,
    (startTs) => this.commitTsOf(startTs),
  );

  constructor(
    private readonly witness: Invariants,
    private readonly stores: ReadonlyMap<number, StoreStorage>,
    private readonly shared: () => TidbShared,
  ) {}

  fateOf(startTs: number): Fate | undefined {
    return this.witness.transactions.fateOf(startTs);
  }

  commitTsOf(startTs: number): number | undefined {
    return this.witness.commitTsOf(startTs);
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
      // A client that has given up may have left its statement running.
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
    return heldRows(this.stores, this.shared().schema.table('test', table), this.witness.nameOf);
  }
  rowAt(key: Key, readTs: number): { store: string; row: string }[] {
    const table = this.shared().schema.table('test', key.space.name);
    const replicas = rowAt(this.stores, table, key, readTs);
    return replicas.map(({ store, row }) => ({ store: this.witness.nameOf(store), row }));
  }
}

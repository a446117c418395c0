import type { Invariants } from '../checks/events/invariants.ts';
import type { TransactionOutcome } from '../checks/events/transaction-rules.ts';
import type { Key } from '../shared/key.ts';
import { composeTs, virtualUs } from '../shared/timestamp.ts';
import type { TidbShared } from '../tidb/index.ts';
import type { StoreStorage } from '../tikv/index.ts';
import { CommitOrder, type Misorder } from './commit-order.ts';
import { type HeldRegion, heldRows } from './held-rows.ts';
import { type ReplicaOfRow, rowAt } from './row-at.ts';

/** A table of the clients' database. */
export interface TableShape {
  readonly name: string;
  readonly columns: readonly string[];
  /** Names of the key spaces of its indexes. */
  readonly indexes: readonly string[];
}

type StoredRow = Omit<ReplicaOfRow, 'store'> & { readonly store: string };

/** The true outcome of transactions, which no client can see. */
export interface Truth {
  /** The outcome of a recent transaction; undefined if none of its records was seen. */
  fateOf(startTs: number): TransactionOutcome | undefined;
  /** Its commit timestamp, if it is one of those and was committed. */
  commitTsOf(startTs: number): number | undefined;
  /** Start timestamps of transactions that still hold a lock. */
  undecided(): ReadonlySet<number>;
  /** A TiDB node whose workers are still running although no statement is, if there is one. */
  stranded(): { readonly node: string; readonly workers: number } | undefined;
  /** The physical time that the TSO has reached, as virtual µs. */
  timestampUs(): number;
  /** When the last backoff of a prewrite for a live transaction's lock ends. */
  prewriteBlockedUntilUs(): number;
  /** Start timestamps of transactions whose COMMIT got no response. */
  unanswered(): ReadonlySet<number>;
  /** The first transaction whose commit_ts was issued before it requested the commit. */
  misorder(): Misorder | undefined;
  /** Commits whose timestamps `misorder` has compared with real time. */
  commitsOrdered(): number;
  tables(): readonly TableShape[];
  /** A table of the clients' database as the stores hold it; see {@link heldRows}. */
  held(table: string): readonly HeldRegion[];
  /** A row at a timestamp, from the stores that have it; see {@link rowAt}. */
  rowAt(key: Key, readTs: number): readonly StoredRow[];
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

  fateOf(startTs: number): TransactionOutcome | undefined {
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

  timestampUs(): number {
    const { newestTs, responses } = this.invariants.pd;
    // Leaders that issue no timestamp still advance the saved window.
    return virtualUs(Math.max(newestTs, composeTs(responses.windowStartMs, 0)));
  }

  prewriteBlockedUntilUs(): number {
    return this.invariants.prewriteBlockedUntilUs;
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

  unanswered(): ReadonlySet<number> {
    return this.order.unanswered;
  }

  misorder(): Misorder | undefined {
    return this.order.conclude();
  }

  commitsOrdered(): number {
    return this.order.compared;
  }

  tables(): readonly TableShape[] {
    const tables = this.shared().schema.tablesOf('test');
    return tables.map(({ name, columns, indexes }) => ({
      name,
      columns: columns.map((one) => one.name),
      indexes: indexes.map(({ space }) => space.name),
    }));
  }

  held(table: string): readonly HeldRegion[] {
    return heldRows(this.stores, this.shared().schema.table('test', table), this.invariants.nameOf);
  }
  rowAt(key: Key, readTs: number): StoredRow[] {
    const table = this.shared()
      .schema.tablesOf('test')
      .find(({ name }) => name === key.space.name);
    // A user lock, or a row of another database or of a dropped table.
    if (table === undefined) return [];
    const replicas = rowAt(this.stores, table, key, readTs);
    return replicas.map((one) => ({ ...one, store: this.invariants.nameOf(one.store) }));
  }
}

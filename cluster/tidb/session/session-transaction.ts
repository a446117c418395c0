import { ER } from '../../../base/error-codes.ts';
import type { Bugs } from '../../shared/bugs.ts';
import { SqlError, unsupported } from '../../shared/errors.ts';
import { prefixEnd } from '../../shared/key.ts';
import type { TxnInfo } from '../../shared/session.ts';
import { MAX_TS } from '../../shared/timestamp.ts';
import type { Process, Wait } from '../../sim/index.ts';
import { MysqlTransaction, type RowLockTable } from '../mysql/index.ts';
import { schemaChanged } from '../schema/backfill-fence.ts';
import type { SchemaStore } from '../schema/catalog.ts';
import type { SessionVariables } from '../settings/session-variables.ts';
import type { Savepoint } from '../sql/index.ts';
import {
  type CommitProtocols,
  ENTRY_LIMIT,
  type Interruption,
  type MemBuffer,
  type ReplicaRead,
  type Storage,
  type Transaction,
} from '../transaction.ts';
import { commitInfoOf } from './last-txn-info.ts';

/** The parts of the node and session that a transaction depends on. */
interface Dependencies {
  readonly storage: Storage;
  readonly schema: SchemaStore;
  readonly bugs: Bugs;
  /** Whether this version supports savepoints. */
  readonly savepoints: boolean;
  readonly variables: SessionVariables;
  readonly interruption: Interruption;
  readonly process: Process;
  /** Only with MySQL's behaviour. */
  readonly rowLocks: RowLockTable | undefined;
}

/** Maximum statements remembered per transaction. */
const MAX_TEXTS = 50;

/**
 * A session's transaction: an explicit one, or one per statement under autocommit. Source: TiDB
 * `session/txn.go`, `sessiontxn/isolation`.
 */
export class SessionTransaction {
  private open: Transaction | undefined = undefined;
  /** The transaction of an autocommit DML statement, or one that is committing. */
  private transient: Transaction | undefined = undefined;
  /** The open transaction is a read-only stale read. */
  private isStaleRead = false;
  /** See `BackfillFence`. Undefined before the current transaction's first write. */
  private firstWriteEpoch: number | undefined = undefined;
  /** Savepoints of the open transaction, oldest first. */
  private savepoints: { readonly name: string; readonly checkpoint: number }[] = [];
  /** The transaction's statements so far, oldest first. */
  texts: string[] = [];
  /** Start timestamp of the latest transaction, even if that has ended. */
  latestTs = 0;
  /** What a client can learn of the latest transaction. Responses carry it for free. */
  info: TxnInfo | undefined = undefined;
  /** The latest transaction that tried to commit any key. */
  lastWriter: Transaction | undefined = undefined;
  /** With MySQL's behaviour: the counterpart of the current transaction, until it commits. */
  mysql: MysqlTransaction | undefined = undefined;

  constructor(private readonly dependencies: Dependencies) {}

  get isOpen(): boolean {
    return this.open !== undefined;
  }

  /** The open transaction, or that of the running autocommit statement. */
  get current(): Transaction | undefined {
    return this.open ?? this.transient;
  }

  /** Start timestamp of the open transaction, once it has something to commit. */
  get dirtyTs(): number | undefined {
    return this.open?.dirty === true ? this.open.startTs : undefined;
  }

  /** The open transaction's snapshot timestamp; undefined under READ COMMITTED. */
  get snapshot(): number | undefined {
    if (this.open?.readCommitted !== false) return undefined;
    return this.mysql === undefined ? this.open.startTs : this.mysql.snapshotTs;
  }

  /** Whether the next plain SELECT takes shared locks, as under MySQL's SERIALIZABLE. */
  get locksReads(): boolean {
    if (this.dependencies.rowLocks === undefined) return false;
    if (this.open !== undefined) return this.mysql?.isSerializable === true;
    const { autocommits, nextIsolation, isolation } = this.dependencies.variables.settings;
    return !autocommits && (nextIsolation || isolation) === 'SERIALIZABLE';
  }

  get bufferedBytes(): number {
    return this.open?.buffer.bytes ?? 0;
  }

  /** Records SQL received from the client. */
  recordSql(sql: string): void {
    if (this.open === undefined) this.texts = [];
    if (this.texts.length < MAX_TEXTS) this.texts.push(sql);
  }

  /** BEGIN. Requires that no transaction is open. The default mode is `tidb_txn_mode`. */
  *begin(mode?: 'pessimistic' | 'optimistic'): Wait<Transaction> {
    const pessimistic = mode === undefined ? this.isPessimistic : mode === 'pessimistic';
    this.open = this.configured(yield* this.start(pessimistic));
    const { startTs } = this.open;
    if (this.mysql === undefined)
      this.info = mode === 'optimistic' ? { startTs, isOptimistic: true } : { startTs };
    return this.open;
  }

  /** MySQL has no optimistic transactions. */
  private start(pessimistic: boolean): Wait<Transaction> {
    const { storage, rowLocks } = this.dependencies;
    return storage.begin(pessimistic || rowLocks !== undefined);
  }

  /** START TRANSACTION … AS OF TIMESTAMP. */
  beginStaleRead(readTs: number): void {
    this.open = this.dependencies.storage.snapshot(readTs, 'stale');
    this.isStaleRead = true;
  }

  /** Commits the open transaction, if any. DDL and BEGIN do this implicitly. */
  *commit(): Wait<undefined> {
    const txn = this.open;
    if (txn === undefined) return;
    const { isStaleRead } = this;
    this.forget();
    this.texts = [];
    if (isStaleRead) txn.rollback();
    else yield* this.during(txn, this.commitOnce(txn));
    if (this.info && txn.committed) this.info = { ...this.info, ...commitInfoOf(txn.committed) };
  }

  rollback(): void {
    if (this.open !== undefined) this.abort(this.open);
    this.forget();
  }

  private abort(txn: Transaction): void {
    txn.rollback();
    this.mysql?.rollback();
    this.mysql = undefined;
  }

  private forget(): void {
    this.open = undefined;
    this.isStaleRead = false;
    this.savepoints = [];
  }

  /**
   * Runs a statement in the open transaction or in a new one. Throws 1105 for a write in a stale
   * read transaction.
   */
  run<T>(reads: boolean, statement: (txn: Transaction) => Wait<T>): Wait<T> {
    if (this.open?.dirty !== true) this.firstWriteEpoch = undefined;
    if (!reads) this.firstWriteEpoch ??= this.dependencies.schema.fence.epoch;
    if (this.open === undefined) {
      const { autocommits } = this.dependencies.variables.settings;
      return autocommits ? this.runAutocommit(reads, statement) : this.beginAndRun(statement);
    }
    if (this.isStaleRead && !reads) {
      const why = 'only support read-only statement during read-only staleness transactions';
      throw new SqlError(ER.UNKNOWN_ERROR, why);
    }
    if (this.mysql?.isReadOnly === true && !reads) throw readOnlyError();
    return statement(this.open);
  }

  /**
   * A snapshot at the maximum timestamp, which saves an autocommit read of one key the request to
   * PD; undefined if the session needs a real timestamp. A follower read does, because a follower
   * may apply a write before its leader. Source: TiDB `AdviseOptimizeWithPlan`.
   */
  latestSnapshot(): Transaction | undefined {
    const { storage, variables, rowLocks } = this.dependencies;
    const { autocommits, replicaRead } = variables.settings;
    if (this.isOpen || !autocommits || replicaRead !== 'leader' || rowLocks !== undefined)
      return undefined;
    return this.configured(storage.snapshot(MAX_TS));
  }

  private *beginAndRun<T>(statement: (txn: Transaction) => Wait<T>): Wait<T> {
    return yield* statement(yield* this.begin());
  }

  /**
   * An autocommit statement runs optimistically first. After a write conflict it is retried,
   * pessimistically if that is the transaction mode.
   */
  private *runAutocommit<T>(reads: boolean, statement: (txn: Transaction) => Wait<T>): Wait<T> {
    const limit = this.dependencies.variables.number('tidb_retry_limit');
    for (let attempt = 0; ; attempt++) {
      const pessimistic = attempt > 0 && this.isPessimistic;
      const txn = this.configured(yield* this.start(pessimistic));
      try {
        const running = statement(txn);
        const result = yield* reads ? running : this.during(txn, running);
        yield* this.during(txn, this.commitOnce(txn));
        if (this.dependencies.rowLocks === undefined)
          this.info = { startTs: txn.startTs, ...(txn.committed && commitInfoOf(txn.committed)) };
        return result;
      } catch (error) {
        this.abort(txn);
        const conflict = error instanceof SqlError && error.code === ER.WRITE_CONFLICT;
        if (!conflict || attempt >= limit) throw error;
      }
    }
  }

  /** Runs `work` with `txn` visible as the session's current transaction. */
  private *during<T>(txn: Transaction, work: Wait<T>): Wait<T> {
    this.transient = txn;
    try {
      return yield* work;
    } finally {
      this.transient = undefined;
    }
  }

  /** Write buffer of the next statement's transaction; undefined under autocommit. */
  *buffer(): Wait<MemBuffer | undefined> {
    if (this.open === undefined && this.dependencies.variables.settings.autocommits)
      return undefined;
    return (this.open ?? (yield* this.begin())).buffer;
  }

  /**
   * SAVEPOINT, ROLLBACK TO and RELEASE SAVEPOINT. Rolling back undoes writes but keeps locks.
   * SAVEPOINT outside a transaction does nothing. Throws 1305, or 1235 in versions without
   * savepoints. Source: TiDB `executor/simple.go`.
   */
  *savepoint({ action, name }: Savepoint): Wait<void> {
    if (!this.dependencies.savepoints) throw unsupported('SAVEPOINT');
    const buffer = yield* this.buffer();
    const { savepoints } = this;
    const at = savepoints.findIndex((point) => point.name === name.toLowerCase());
    if (action === 'set') {
      if (buffer === undefined) return;
      if (at >= 0) savepoints.splice(at, 1);
      savepoints.push({ name: name.toLowerCase(), checkpoint: buffer.checkpoint() });
      return;
    }
    const point = savepoints[at];
    if (point === undefined)
      throw new SqlError(ER.SP_DOES_NOT_EXIST, `SAVEPOINT ${name} does not exist`);
    if (action === 'rollback') buffer?.revert(point.checkpoint);
    savepoints.length = action === 'rollback' ? at + 1 : at;
  }

  private get isPessimistic(): boolean {
    return this.dependencies.variables.settings.pessimistic;
  }

  /** Applies the session's variables to a new transaction. */
  private configured(txn: Transaction): Transaction {
    const { variables, rowLocks, process, interruption } = this.dependencies;
    const { settings } = variables;
    this.latestTs = txn.startTs;
    txn.replicaRead = settings.replicaRead as ReplicaRead;
    if (settings.nextIsolation !== '') variables.set('tx_isolation_one_shot', '');
    const isolation = settings.nextIsolation || settings.isolation;
    txn.readCommitted = isolation === 'READ-COMMITTED';
    txn.checksInPlace = settings.checksInPlace;
    txn.locksUnchanged = settings.locksUnchanged;
    txn.entryLimit = settings.entryLimit || ENTRY_LIMIT;
    txn.backoffWeight = settings.backoffWeight;
    if (rowLocks === undefined) return txn;
    txn.readCommitted ||= isolation === 'READ-UNCOMMITTED';
    // InnoDB does not lock the index entries that a statement leaves unchanged.
    txn.locksUnchanged = false;
    this.mysql = new MysqlTransaction(rowLocks, txn, process, interruption);
    this.mysql.isSerializable = isolation === 'SERIALIZABLE';
    return txn;
  }

  /** Commits without retrying, since a retry would not see the rows that the client read. */
  private commitOnce(txn: Transaction): Wait<void> {
    const { mysql } = this;
    this.mysql = undefined;
    return mysql === undefined
      ? this.commitInStores(txn)
      : mysql.commit(() => this.commitInStores(txn));
  }

  private commitInStores(txn: Transaction): Wait<void> {
    const { storage, schema, bugs, variables, interruption, process } = this.dependencies;
    const tables = new Set<number>();
    for (const { key } of txn.buffer.all()) tables.add(key.space.tableId);
    checkSchema(
      txn,
      tables,
      schema,
      bugs.has('sql.backfillMissesWrites') ? undefined : this.firstWriteEpoch,
    );
    if (txn.dirty) this.lastWriter = txn;
    const { asyncCommit, onePc } = variables.settings;
    const protocols = { asyncCommit, onePc, interruption };
    if (bugs.has('txn.blindAutoRetry')) return commitBlindly(storage, txn, protocols);
    const commit = txn.commit(protocols);
    return tables.size === 0 ? commit : schema.fence.commit({ process, tables }, commit);
  }
}

/**
 * A seeded defect, and TiDB's default until 3.0: after a write conflict, a new transaction writes
 * the same rows, even if the rows that the client read have changed. Source: Jepsen's report on
 * TiDB 2.1.7.
 */
function* commitBlindly(
  storage: Storage,
  txn: Transaction,
  protocols: CommitProtocols,
): Wait<void> {
  try {
    yield* txn.commit(protocols);
  } catch (error) {
    if (!(error instanceof SqlError) || error.code !== ER.WRITE_CONFLICT) throw error;
    const again = yield* storage.begin(false);
    for (const { key, values } of txn.buffer.range('', prefixEnd(''))) {
      if (values === undefined) again.buffer.delete(key);
      else again.buffer.put(key, values, false);
    }
    yield* again.commit(protocols);
  }
}

function readOnlyError(): SqlError {
  const message = 'Cannot execute statement in a READ ONLY transaction.';
  return new SqlError(ER.CANT_EXECUTE_IN_READ_ONLY_TRANSACTION, message);
}

/** Throws 8028 if the transaction wrote to a table that has since been altered. */
function checkSchema(
  txn: Transaction,
  tables: ReadonlySet<number>,
  { retired, fence }: SchemaStore,
  firstWriteEpoch: number | undefined,
): void {
  const isChanged = [...tables].some(
    (table) =>
      retired.has(table) ||
      (firstWriteEpoch !== undefined && fence.refuses(table, firstWriteEpoch)),
  );
  if (!isChanged) return;
  txn.rollback();
  throw schemaChanged();
}

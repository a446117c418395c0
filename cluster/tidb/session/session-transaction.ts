import type { Bugs } from '../../shared/bugs.ts';
import { SqlError, unsupported } from '../../shared/errors.ts';
import { prefixEnd } from '../../shared/key.ts';
import type { Wait } from '../../sim/index.ts';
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

/** Parts of its node and session that a transaction depends on. */
interface Surroundings {
  readonly storage: Storage;
  readonly schema: SchemaStore;
  readonly bugs: Bugs;
  /** The version has them. */
  readonly savepoints: boolean;
  readonly variables: SessionVariables;
  readonly interruption: Interruption;
}

/** Statements of a transaction that are remembered. */
const MAX_TEXTS = 50;

/**
 * The transaction of a session: the one that is open, or for each statement one of its own. Source:
 * TiDB `session/txn.go`, `sessiontxn/isolation`.
 */
export class SessionTransaction {
  private open: Transaction | undefined = undefined;
  /** That of a change of rows by itself, or one whose COMMIT is under way. */
  private passing: Transaction | undefined = undefined;
  /** The open one reads the past and may change nothing. */
  private readsPast = false;
  /** The savepoints of the open one, the first one first. */
  private savepoints: { readonly name: string; readonly checkpoint: number }[] = [];
  /** Its statements so far, the latest last. */
  texts: string[] = [];

  constructor(private readonly around: Surroundings) {}

  get isOpen(): boolean {
    return this.open !== undefined;
  }

  /** The open one, or that of the running statement. */
  get current(): Transaction | undefined {
    return this.open ?? this.passing;
  }

  /** Start timestamp of the open one, once it has something to commit. */
  get dirtyTs(): number | undefined {
    return this.open?.dirty === true ? this.open.startTs : undefined;
  }

  /** Timestamp that all reads of the open one have in common, if they do. */
  get snapshot(): number | undefined {
    return this.open?.readCommitted === false ? this.open.startTs : undefined;
  }

  get bufferedBytes(): number {
    return this.open?.buffer.bytes ?? 0;
  }

  /** The client has sent a text. */
  heard(sql: string): void {
    if (this.open === undefined) this.texts = [];
    if (this.texts.length < MAX_TEXTS) this.texts.push(sql);
  }

  /** BEGIN, while none is open; without a mode as the session says. */
  *begin(mode?: 'pessimistic' | 'optimistic'): Wait<Transaction> {
    const pessimistic = mode === undefined ? this.isPessimistic : mode === 'pessimistic';
    this.open = this.configured(yield* this.around.storage.begin(pessimistic));
    return this.open;
  }

  /** START TRANSACTION … AS OF TIMESTAMP. */
  beginPast(readTs: number): void {
    this.open = this.around.storage.snapshot(readTs, 'stale');
    this.readsPast = true;
  }

  /** Commits the open one, if there is one, as DDL and BEGIN do. */
  *commit(): Wait<undefined> {
    const txn = this.open;
    if (txn === undefined) return;
    const { readsPast } = this;
    this.forget();
    this.texts = [];
    if (readsPast) txn.rollback();
    else yield* this.during(txn, this.commitOnce(txn));
  }

  rollback(): void {
    this.open?.rollback();
    this.forget();
  }

  private forget(): void {
    this.open = undefined;
    this.readsPast = false;
    this.savepoints = [];
  }

  /**
   * Runs a statement in the open transaction, or in one of its own. Throws 1105 for a change of
   * rows in the past.
   */
  run<T>(reads: boolean, statement: (txn: Transaction) => Wait<T>): Wait<T> {
    if (this.open === undefined) {
      const { autocommits } = this.around.variables.settings;
      return autocommits ? this.runAlone(reads, statement) : this.beginAndRun(statement);
    }
    if (this.readsPast && !reads) {
      const why = 'only support read-only statement during read-only staleness transactions';
      throw new SqlError(1105, why);
    }
    return statement(this.open);
  }

  private *beginAndRun<T>(statement: (txn: Transaction) => Wait<T>): Wait<T> {
    return yield* statement(yield* this.begin());
  }

  /**
   * A statement that is its own transaction runs optimistically first; after a write conflict it is
   * run again with locks, where the transaction mode has them.
   */
  private *runAlone<T>(reads: boolean, statement: (txn: Transaction) => Wait<T>): Wait<T> {
    const limit = this.around.variables.number('tidb_retry_limit');
    for (let attempt = 0; ; attempt++) {
      const pessimistic = attempt > 0 && this.isPessimistic;
      const txn = this.configured(yield* this.around.storage.begin(pessimistic));
      try {
        const running = statement(txn);
        const result = yield* reads ? running : this.during(txn, running);
        yield* this.during(txn, this.commitOnce(txn));
        return result;
      } catch (error) {
        txn.rollback();
        const conflict = error instanceof SqlError && error.code === 9007;
        if (!conflict || attempt >= limit) throw error;
      }
    }
  }

  /** Does something in a transaction that does not stay open. */
  private *during<T>(txn: Transaction, work: Wait<T>): Wait<T> {
    this.passing = txn;
    try {
      return yield* work;
    } finally {
      this.passing = undefined;
    }
  }

  /** Buffer of the transaction that the next statement runs in; none if it runs by itself. */
  *buffer(): Wait<MemBuffer | undefined> {
    if (this.open === undefined && this.around.variables.settings.autocommits) return undefined;
    return (this.open ?? (yield* this.begin())).buffer;
  }

  /**
   * SAVEPOINT, ROLLBACK TO, RELEASE SAVEPOINT. Going back undoes changes and keeps locks. Outside
   * of a transaction nothing is saved. Throws 1305, and 1235 in versions without them. Source: TiDB
   * `executor/simple.go`.
   */
  *savepoint({ action, name }: Savepoint): Wait<void> {
    if (!this.around.savepoints) throw unsupported('SAVEPOINT');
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
    if (point === undefined) throw new SqlError(1305, `SAVEPOINT ${name} does not exist`);
    if (action === 'rollback') buffer?.revert(point.checkpoint);
    savepoints.length = action === 'rollback' ? at + 1 : at;
  }

  private get isPessimistic(): boolean {
    return this.around.variables.settings.pessimistic;
  }

  /** A new transaction, with what the session's variables say of it. */
  private configured(txn: Transaction): Transaction {
    const { variables } = this.around;
    const { settings } = variables;
    txn.replicaRead = settings.replicaRead as ReplicaRead;
    if (settings.nextIsolation !== '') variables.set('tx_isolation_one_shot', '');
    txn.readCommitted = (settings.nextIsolation || settings.isolation) === 'READ-COMMITTED';
    txn.checksInPlace = settings.checksInPlace;
    txn.locksUnchanged = settings.locksUnchanged;
    txn.entryLimit = settings.entryLimit || ENTRY_LIMIT;
    txn.backoffWeight = settings.backoffWeight;
    return txn;
  }

  /** Commits a client's changes on the rows as it has read them, or not at all. */
  private commitOnce(txn: Transaction): Wait<void> {
    const { storage, schema, bugs, variables, interruption } = this.around;
    checkSchema(txn, schema);
    const { asyncCommit, onePc } = variables.settings;
    const protocols = { asyncCommit, onePc, interruption };
    if (bugs.has('txn.blindAutoRetry')) return commitBlindly(storage, txn, protocols);
    return txn.commit(protocols);
  }
}

/**
 * A seeded defect, and TiDB's default until 3.0: after a write conflict the same rows are written
 * by a new transaction, even if the rows that the client had read have changed. Source: Jepsen's
 * report on TiDB 2.1.7.
 */
function* commitBlindly(
  storage: Storage,
  txn: Transaction,
  protocols: CommitProtocols,
): Wait<void> {
  try {
    yield* txn.commit(protocols);
  } catch (error) {
    if (!(error instanceof SqlError) || error.code !== 9007) throw error;
    const again = yield* storage.begin(false);
    for (const { key, values } of txn.buffer.range('', prefixEnd(''))) {
      if (values === undefined) again.buffer.delete(key);
      else again.buffer.put(key, values, false);
    }
    yield* again.commit(protocols);
  }
}

/** Throws 8028 if a transaction has changed rows of a table that was altered since. */
function checkSchema(txn: Transaction, { retired }: SchemaStore): void {
  let isChanged = false;
  for (const { key } of txn.buffer.all()) isChanged ||= retired.has(key.space.tableId);
  if (!isChanged) return;
  txn.rollback();
  throw new SqlError(
    8028,
    'Information schema is changed during the execution of the statement(for example, table ' +
      'definition may be updated by other DDL ran in parallel). If you see this error often, try ' +
      'increasing `tidb_max_delta_schema_count`. [try again later]',
  );
}

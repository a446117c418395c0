import type { HistoryChecker } from '../../../checker/checker.ts';
import type { HistoryHints, WorkloadName } from '../../../checker/workload/workloads.ts';
import type { CaseRandom, NamedSession, Operation } from '../case-definition.ts';
import type { PlainTransaction } from '../statements/plain-transaction.ts';
import type { SetupStatement } from '../statements/setup.ts';
import type { TxnStyle, TxnTraits } from '../styles/index.ts';
import type { RowWrite } from '../styles/write-forms.ts';
import type { TxnMode } from '../txn-mode.ts';
import type { TableOptions } from '../workload-table.ts';
import type { KeyedTable } from './keyed-table.ts';

/** Isolation levels that a session can set with SET TRANSACTION ISOLATION LEVEL. */
export const ISOLATION_LEVELS = [
  'read-uncommitted',
  'read-committed',
  'repeatable-read',
  'serializable',
] as const;

/** How a transaction reads the rows that it may later write. */
export const READ_LOCKS = ['none', 'for-update'] as const;

export type ReadLock = (typeof READ_LOCKS)[number];

/** Options that all cases but the ledger share. */
export interface TransactionOptions extends TableOptions {
  /** Number of concurrent clients. */
  readonly concurrency: number;
  readonly isolation: (typeof ISOLATION_LEVELS)[number];
  readonly readLock: ReadLock;
  /** Whether sessions set `tidb_replica_read` to `follower`. */
  readonly followerRead: 'on' | 'off';
  /** TiDB's transaction mode: whether conflicts block on locks, or are detected at commit. */
  readonly txnMode: TxnMode;
  readonly txnStyles: readonly TxnStyle[];
  /** Transactions started per second over all clients; undefined: unpaced. */
  readonly transfersPerSecond: number | undefined;
  /** Maximum think time before a statement, in µs. */
  readonly thinkUs: number;
  /** Whether some transactions run under a memory quota that their statements may exceed. */
  readonly quotaProbe: 'on' | 'off';
}

/** A correct TiDB passes with these defaults. */
export const TRANSACTION_DEFAULTS: TransactionOptions = {
  concurrency: 20,
  isolation: 'repeatable-read',
  readLock: 'for-update',
  followerRead: 'off',
  txnMode: 'pessimistic',
  txnStyles: [],
  primaryKey: 'default',
  tableFeatures: [],
  transfersPerSecond: undefined,
  thinkUs: 0,
  quotaProbe: 'off',
};

export interface WorkloadOperation extends Pick<Operation, 'f' | 'value'>, TxnTraits {
  /** It reads every row, and its client also has other operations. */
  readonly scansTable?: true;
  /**
   * Runs the statements between BEGIN and COMMIT, and returns the value to record.
   *
   * @param asUser runs a user's code on the session of that transaction
   */
  perform(
    txn: PlainTransaction,
    asUser: (operation: UserOperation) => Promise<unknown>,
  ): Promise<unknown>;
}

export type UserOperation = Operation<NamedSession>;

export type NextOperation = () => WorkloadOperation;

/** Operations that the clients of one run perform. */
export interface Load {
  /** Returns the operation generator of one client, which has its own random stream. */
  client(random: CaseRandom, client: number): NextOperation;
  /** Reads of the final state, run once after all clients have finished. */
  readonly finalReads?: readonly NextOperation[];
}

/** The parts of a transaction case that differ between workloads. */
export interface Workload<Options extends TransactionOptions = TransactionOptions> {
  readonly name: string;
  readonly summary: string;
  /** The `wavetank check` workload that its histories are checked as, or a custom checker. */
  readonly checkedAs: WorkloadName | (() => HistoryChecker);
  /** The case creates it before the statements of `tables`. A user's case has none. */
  readonly table?: KeyedTable;
  /** Present if the reads of that table identify their writes. */
  readonly rows?: {
    /** The number of rows after the setup, with ids from 0; default: none. */
    count?(options: Options): number;
    /** The value of each. */
    readonly initial?: number;
    /** Whether that holds only if no update is lost. */
    readonly needsReadLocks?: boolean;
  };
  /**
   * Its statements declare no responses, and its operations may fail for good on a healthy cluster,
   * as when a stock is sold out.
   */
  readonly isUserDefined?: true;
  /** Whether a transaction reads a row and then writes it, which is what `readLock` changes. */
  readonly readsBeforeWrites?: true;
  /** Facts about the initial rows that the checker needs. */
  hints?(options: Options): HistoryHints;
  /** Defaults of its own options, and overrides of the shared defaults. */
  readonly defaults: Omit<Options, keyof TransactionOptions> & Partial<TransactionOptions>;
  /** Statements that drop old tables, create new ones and insert their initial rows. */
  tables?(options: Options): readonly SetupStatement[];
  /** Called once per run. Its clients share the state inside the returned load. */
  start(options: Options): Load;
}

/** An operation of one statement whose result is ignored. */
export function writeOperation(value: unknown, write: RowWrite): WorkloadOperation {
  const perform = (txn: PlainTransaction) => txn.write(write).then(() => value);
  return { f: 'write', value, allowsAutocommit: true, perform };
}

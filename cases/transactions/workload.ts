import type { HistoryChecker } from '../../checker/checker.ts';
import type { HistoryHints, WorkloadName } from '../../checker/workloads.ts';
import type { CaseRandom, NextOperation, Operation } from '../case-definition.ts';

/** Isolation levels that a session can set with SET TRANSACTION ISOLATION LEVEL. */
export const ISOLATION_LEVELS = [
  'read-uncommitted',
  'read-committed',
  'repeatable-read',
  'serializable',
] as const;

/** How a transaction reads the rows that it may go on to write. */
export const READ_LOCKS = ['none', 'for-update'] as const;

export type ReadLock = (typeof READ_LOCKS)[number];

/** Options that all cases but the ledger share. */
export interface TransactionOptions {
  /** Clients at work at the same time. */
  readonly concurrency: number;
  readonly isolation: (typeof ISOLATION_LEVELS)[number];
  readonly readLock: ReadLock;
  /** TiDB's: whether conflicts are met by waiting, or at the end. */
  readonly txnMode: 'pessimistic' | 'optimistic';
  /** Transactions that all clients begin in a second; undefined: one after the other. */
  readonly transfersPerSecond: number | undefined;
  /** Longest pause of a client before a statement, in µs. */
  readonly thinkUs: number;
}

/** Their defaults: with them, a correct TiDB passes. */
export const TRANSACTION_DEFAULTS: TransactionOptions = {
  concurrency: 20,
  isolation: 'repeatable-read',
  readLock: 'for-update',
  txnMode: 'pessimistic',
  transfersPerSecond: undefined,
  thinkUs: 0,
};

/** Operations that the clients of one run perform. */
export interface Load {
  /** Makes the operations of one client, which has a stream of chances of its own. */
  client(random: CaseRandom, client: number): NextOperation;
  /** Reads done once after all clients have ended, to see the final state. */
  readonly finalReads?: readonly NextOperation[];
}

/** The parts of a transaction case that differ between workloads. */
export interface Workload<Options extends TransactionOptions = TransactionOptions> {
  readonly name: string;
  readonly summary: string;
  /** The workload of `wavetank check` that its histories are judged as, or a judge of its own. */
  readonly judgedAs: WorkloadName | (() => HistoryChecker);
  /** Facts about the first rows, for the judge. */
  hints?(options: Options): HistoryHints;
  /** Of the options that it adds, and of shared ones that it has otherwise. */
  readonly defaults: Omit<Options, keyof TransactionOptions> & Partial<TransactionOptions>;
  /** Statements that make the tables and their first rows, in a database that may have old ones. */
  tables(options: Options): readonly string[];
  /** Called once a run: its clients share the state inside the load it returns. */
  start(options: Options): Load;
}

export function newTable(name: string, columns: string): string[] {
  return [`DROP TABLE IF EXISTS ${name}`, `CREATE TABLE ${name} (${columns})`];
}

/** An operation of one statement, whose answer tells nothing. */
export function writeOperation(value: unknown, sql: string): Operation {
  return { f: 'write', value, perform: (session) => session.execute(sql).then(() => value) };
}

/**
 * The program of a coprocessor request, which computes its result from the rows.
 *
 * A real TiKV gets a list of executors and their expressions as protobuf and interprets them. Here
 * the request carries an object that can already do the work: TiDB compiles its plan to closures
 * over typed columns, and a store runs them without knowing what they compute. So one evaluator
 * serves both kinds of node, as TiDB and TiKV promise of their two, and stores import nothing of
 * TiDB: the interface is theirs, the code behind it comes with the message, as the protobuf does.
 *
 * This is honest because a program is *pure*: it sees the columns of the rows it is given and the
 * constants it was compiled with, nothing of the session and nothing of the store. Each run starts
 * anew, because a request may be repeated, and on another store. Purity also lets a store
 * keep a result for as long as its rows stay (`bulk-scan.ts`).
 */
import type { Column } from '../../shared/columns/column.ts';
import type { Dictionary } from '../../shared/columns/dictionary.ts';
import type { PickedRows, PickingRule } from '../columns/settled-rows.ts';

/** Rows that are handed to a program at once. Source: TiKV `BATCH_MAX_SIZE`. */
export const BATCH_ROWS = 1024;

/** A selection, a partial aggregation, a TopN or a limit, in the order in which they run. */
export interface CopProgram {
  /** Executors above the scan: each costs time for every row that it takes in. */
  readonly executors: number;
  /** How it picks rows, if it does nothing else. */
  readonly picks?: PickingRule | undefined;
  /** Its aggregation of rows with these strings, if that is all it does, and of this kind. */
  bulk?(strings: Dictionary): BulkGrouping | undefined;
  /** Begins with the rows of one request. */
  start(): CopRun;
}

/**
 * An aggregation that can neither fail nor warn, and in which the order of the rows changes neither
 * the groups nor their order.
 */
export interface BulkGrouping {
  /** The same for programs that compute the same. */
  readonly name: string;
  /** The groups of some rows, together with those of `earlier` ones, which stay as they are. */
  groups(rows: PickedRows, earlier: PickedRows | undefined): PickedRows;
}

/** A warning of an expression: MySQL's code and text. */
export interface CopWarning {
  readonly code: number;
  readonly message: string;
}

/** One executor's part in a request. Source: tipb `ExecutorExecutionSummary`. */
export interface CopSummary {
  readonly rows: number;
  /** Batches that it was asked for. */
  readonly iterations: number;
}

export interface CopResult {
  readonly columns: readonly Column[];
  readonly rows: number;
  readonly warnings: readonly CopWarning[];
  /** One for each executor above the scan, the lowest first. */
  readonly summaries: readonly CopSummary[];
  /** Rows that the executors above the scan took in, all together. */
  readonly work: number;
}

/** A result, and how much was read for it. */
export interface ScannedRows extends CopResult {
  /** Visible rows. */
  readonly processedKeys: number;
  /** Records looked at, older versions and Lock records included. */
  readonly totalKeys: number;
  /** Where the next page begins; undefined: nothing is left to be read. */
  readonly resumeAt: string | undefined;
}

/** A program at work on one request. May throw `SqlError`, which becomes the answer. */
export interface CopRun {
  /** Rows of the result that are settled: a page is measured by them. */
  readonly produced: number;
  /**
   * Takes rows in, in the order of the scan; the columns are lent for the call. Where they hold
   * rows that it picked before, they stand for `scanned` rows. False: no further row can matter.
   */
  process(columns: readonly Column[], rows: number, scanned?: number): boolean;
  /** The result of all that was taken in; the columns belong to the caller. */
  finish(): CopResult;
}

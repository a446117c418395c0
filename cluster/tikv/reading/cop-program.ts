/**
 * The program of a coprocessor request, which computes its result from the rows.
 *
 * A real TiKV receives a list of executors and expressions as protobuf, and interprets them. Here
 * the request carries executable code instead: TiDB compiles its plan to closures over typed
 * columns, and a store runs them without knowing what they compute. So one evaluator serves both
 * kinds of node, which TiDB and TiKV promise to be equivalent, and the stores import nothing from
 * TiDB.
 *
 * This is sound because a program is *pure*: it sees only its input columns and its compiled
 * constants, and nothing of the session or the store. Each run starts from scratch, because a
 * request may be retried on another store. Purity also lets a store cache a result while its rows
 * are unchanged (`bulk-scan.ts`).
 */
import type { Column } from '../../shared/columns/column.ts';
import type { Dictionary } from '../../shared/columns/dictionary.ts';
import type { PickedRows, PickingRule } from '../columns/settled-rows.ts';

/** Rows that are handed to a program at once. Source: TiKV `BATCH_MAX_SIZE`. */
export const BATCH_ROWS = 1024;

/** A selection, a partial aggregation, a TopN or a limit, in the order in which they run. */
export interface CopProgram {
  /** Number of executors above the scan; each costs time per input row. */
  readonly executors: number;
  /** Its TopN, if it does nothing else. */
  readonly picks?: PickingRule | undefined;
  /** Its aggregation, if it does nothing else and qualifies for the fast path. */
  bulk?(strings: Dictionary): BulkGrouping | undefined;
  /** Starts a run for one request. */
  start(): CopRun;
}

/**
 * An aggregation that can neither fail nor warn, and in which the order of the rows changes neither
 * the groups nor their order.
 */
export interface BulkGrouping {
  /** Equal for equivalent programs. */
  readonly name: string;
  /** Aggregates rows and merges them with `earlier` groups, which are not modified. */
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
  /** Number of batches requested from it. */
  readonly iterations: number;
}

export interface CopResult {
  readonly columns: readonly Column[];
  readonly rows: number;
  readonly warnings: readonly CopWarning[];
  /** One for each executor above the scan, the lowest first. */
  readonly summaries: readonly CopSummary[];
  /** Total input rows of the executors above the scan. */
  readonly work: number;
}

/** A result, and how much was read for it. */
export interface ScannedRows extends CopResult {
  /** Visible rows. */
  readonly processedKeys: number;
  /** Records scanned, including older versions and Lock records. */
  readonly totalKeys: number;
  /** Where the next page begins; undefined: nothing is left to be read. */
  readonly resumeAt: string | undefined;
}

/** A program's run for one request. May throw `SqlError`, which becomes the response. */
export interface CopRun {
  /** Result rows that are final; they count towards the page size. */
  readonly produced: number;
  /**
   * Processes rows in scan order; the columns are valid only during the call. If they contain
   * cached TopN rows, they represent `scanned` rows. Returns false if no further row can matter.
   */
  process(columns: readonly Column[], rows: number, scanned?: number): boolean;
  /** The result for all input; the columns belong to the caller. */
  finish(): CopResult;
}

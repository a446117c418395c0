/** Above every timestamp. */
export const NEVER: bigint = 1n << 64n;

export type Cell = string | number | null;

/**
 * The versions that a read may return.
 *
 * - `snapshot`: the one at start_ts.
 * - `locked`: the one just below commit_ts, because nobody else can write the key until then.
 * - `either`: one of those two, if the history does not say whether the read took a lock.
 * - `statement`: any from the first to the second, as under READ COMMITTED.
 */
export type Visibility = 'snapshot' | 'locked' | 'either' | 'statement';

/** A read of one key. */
export interface KeyRead {
  /** The versions that it may return. */
  readonly kind: Visibility;
  /** The key, as its workload names it. */
  readonly key: Cell;
  /** Its value or its elements; null without a row. */
  readonly value: Cell | readonly Cell[];
  /** `by index`, if its transaction reads the key in several ways. */
  readonly path?: string;
  /** If present, the read shows only whether the key has a value or element within these bounds. */
  readonly within?: readonly [least?: number, most?: number];
}

/** What a query shows of one key. */
export type SeenKey = Pick<KeyRead, 'key' | 'value' | 'within'>;

/** A query that is no part of its workload, so that only the timestamps can judge it. */
export interface FurtherRead {
  /** Its text, with the values of its parameters. */
  readonly sql: string;
  /** Such as `by range of an index`. */
  readonly path: string;
  /** The versions that it may return. */
  readonly kind: Exclude<Visibility, 'either'>;
  /** It was not sent before this time; µs. */
  readonly sentAtUs: number;
  /** The key of each earlier write of its transaction. */
  readonly written: readonly Cell[];
  /** The rows that it returned, in their order. */
  readonly found: readonly SeenKey[];
  /** The keys that it covered without returning them. */
  readonly absent: readonly SeenKey[];
  /** What is wrong with its result, whatever the table holds. */
  readonly flaw?: 'wrong order' | 'unwanted row' | undefined;
}

/** The operation of a reader that follows the faults. It has only further reads. */
export const AIMED_READ = 'aimed-read';

/** A row of a table. */
export interface RowAddress {
  /** Name of the table. */
  readonly table: string;
  /** Values by the names of their columns. */
  readonly primaryKey: Readonly<Record<string, Cell>>;
}

/** A write of one key. */
export interface KeyWrite {
  /** Tells it from a read. */
  readonly kind: 'write';
  /** The key, as its workload names it. */
  readonly key: Cell;
  /** The new value or element; undefined for an increment whose result is unknown. */
  readonly value: Cell | undefined;
  /** The row that stores it, if key and value do not tell. */
  readonly row?: RowAddress;
}

/** The state in which a write finds its row: with the value that it writes, or with another. */
export type RowState = 'absent' | 'different' | 'equal';

/** A count of affected rows is a read, because it tells in which state a write found its row. */
export interface KeyCount extends Pick<KeyWrite, 'key' | 'value'> {
  /** Tells it from other reads. */
  readonly kind: 'count';
  /** The count in the response. */
  readonly affectedRows: number;
  /** The states that give this count. */
  readonly found: readonly RowState[];
}

export type KeyAccess = KeyRead | KeyWrite | KeyCount;

/** One operation of a history, as the reads and writes of a transaction. */
export interface TimedTransaction {
  readonly index: number;
  readonly process: number;
  readonly f: string;
  readonly outcome: 'ok' | 'fail' | 'info';
  readonly invokedAt: number;
  readonly completedAt: number;
  readonly startTs: bigint | undefined;
  readonly commitTs: bigint | undefined;
  /** Only without a commit_ts: it has committed at this timestamp or below. */
  readonly maxCommitTs?: bigint | undefined;
  /** False if the mode is unknown. */
  readonly isOptimistic: boolean;
  /** As in the history. Under `autocommit`, a point get has no start_ts. */
  readonly styles?: readonly string[] | undefined;
  /** In the order of its statements. It has only the reads that got a response. */
  readonly accesses: readonly KeyAccess[];
  readonly reads?: readonly FurtherRead[] | undefined;
  /** Whether its client has chosen a start_ts in the past. */
  readonly isHistorical?: boolean;
}

/** What the keys of a workload hold. No workload deletes a key. */
export interface KeyModel {
  /** A write replaces the value of a register, and adds a unique element to the others. */
  readonly holds: 'register' | 'list' | 'set';
  /** Whether a register can return to an earlier value. */
  readonly repeatsValues?: boolean;
  /** Whether a write can store the present value. TiDB skips it, so it need not conflict. */
  readonly hasIdleWrites?: boolean;
  /** Whether a row gets another hidden row id when it is deleted and inserted again. */
  readonly hasRowIds?: boolean;
  /** The value of a register before its first write; undefined if that is unknown. */
  initial(key: Cell): Cell | undefined;
  /** Whether a key is read again however long it has been idle, so that its value must be kept. */
  staysInUse?(key: Cell): boolean;
  nameOf(key: Cell): string;
  /** The words before a value in a message, if it does not explain itself. */
  valueName?(key: Cell): string;
}

export function nameOf({ f, index }: TimedTransaction): string {
  return `${f} #${index}`;
}

export function isWrite(access: KeyAccess): access is KeyWrite {
  return access.kind === 'write';
}

/** READ COMMITTED gives each statement a snapshot, and locks only the rows that exist. */
export function underReadCommitted(access: KeyAccess): KeyAccess {
  if (access.kind === 'write' || access.kind === 'count') return access;
  const { kind, value } = access;
  const isAbsent = value === null || (Array.isArray(value) && value.length === 0);
  return kind === 'locked' && !isAbsent ? access : { ...access, kind: 'statement' };
}

export function isAutocommit({ styles }: TimedTransaction): boolean {
  return styles?.includes('autocommit') === true;
}

/** An autocommit point get has no timestamp, which TiDB shows as 0 or as 2^64 − 1. */
export function isTimestamp(digits: string): boolean {
  return /^[1-9]\d*$/.test(digits) && BigInt(digits) < NEVER - 1n;
}

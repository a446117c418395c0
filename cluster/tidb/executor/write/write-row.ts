import { ER } from '../../../../base/error-codes.ts';
import { SqlError } from '../../../shared/errors.ts';
import type { Key, Stored } from '../../../shared/key.ts';
import type { Wait } from '../../../sim/index.ts';
import type { Chunk } from '../../chunk.ts';
import { pageBytes, utf8Bytes } from '../../memory/chunk-bytes.ts';
import { type IndexInfo, type TableInfo, typeAt } from '../../schema/catalog.ts';
import {
  handleKey,
  handleOfEntry,
  indexKey,
  pick,
  type Row,
  recordKey,
  recordValues,
  rowOf,
} from '../../schema/catalog-keys.ts';
import type { Links } from '../../schema/foreign-keys.ts';
import type { Transaction } from '../../transaction.ts';
import type { StatementContext } from '../context.ts';
import { drain, type Plan } from '../plan.ts';
import { lockRows } from '../read/select-lock.ts';
import { tuplesOf } from '../rows/columns.ts';
import { duplicateEntry } from './duplicate-entry.ts';

const NO_VALUES: readonly Stored[] = [];

/** Whether the row's index key must be unique: the index is unique and the key has no NULL. */
function isDistinct(index: IndexInfo, row: Row): boolean {
  return index.unique && !index.columns.some((at) => row[at] === null);
}

/**
 * Writes a unique key. Throws 1062 if this transaction has already written it. The store is checked
 * later, unless this transaction has deleted the key.
 */
function putUnique(txn: Transaction, key: Key, values: readonly Stored[]): void {
  const own = txn.buffer.get(key);
  if (own?.values !== undefined) throw duplicateEntry(key);
  txn.buffer.put(key, values, own === undefined || own.presumeNotExists);
}

/**
 * Locks the keys that a pessimistic statement has written: records, and old and new unique index
 * entries. The stores reject a key that is presumed not to exist but does. A key that the
 * transaction has already locked is checked by reading it instead. Throws 1062. Source: TiDB
 * `handlePessimisticDML`, `KeyNeedToLock`.
 *
 * @param checked the statement has already checked for duplicates
 */
export function* lockWritten(
  ctx: StatementContext,
  keys: readonly Key[],
  checked = false,
): Wait<void> {
  const { txn, forUpdateTs } = ctx;
  if (!txn.pessimistic) return;
  // The commit does not check a key that the transaction has locked, so that cannot be deferred.
  const isDue = (key: Key): boolean => !isPresumedAbsent(txn, key) || txn.holds(key);
  const now = txn.checksInPlace || checked ? keys : keys.filter(isDue);
  const held = checked ? [] : now.filter((key) => txn.holds(key) && isJustInserted(txn, key));
  if (held.length > 0) {
    const found = yield* txn.batchGet(held, forUpdateTs);
    const taken = held.find((_, i) => found[i] !== undefined);
    if (taken !== undefined) throw duplicateEntry(taken);
  }
  const onlyRows = ctx.bugs.has('sql.uniqueKeyNotLocked');
  const locks = onlyRows ? now.filter(({ space }) => space.indexId === 0) : now;
  if (locks.length > 0) yield* lockRows(ctx, locks);
}

/** The keys to lock for a row that matched but already has its new values. */
export function unchangedKeys(txn: Transaction, table: TableInfo, row: Row): Key[] {
  return [recordKey(table, row), ...(txn.locksUnchanged ? uniqueKeys(table, row) : [])];
}

/** The keys on which another row can conflict with this one. */
export function uniqueKeys(table: TableInfo, row: Row): Key[] {
  const keys = table.clustered ? [recordKey(table, row)] : [];
  for (const index of table.indexes) {
    if (isDistinct(index, row)) keys.push(indexKey(table, index, row));
  }
  return keys;
}

/** The unique keys of `after` that `before` lacks. */
export function addedKeys(table: TableInfo, before: Row, after: Row): Key[] {
  const had = new Set(uniqueKeys(table, before).map(({ encoded }) => encoded));
  return uniqueKeys(table, after).filter(({ encoded }) => !had.has(encoded));
}

/** Puts a row and its index entries into the transaction, and adds to `locks`. Throws 1062. */
export function addRow(txn: Transaction, table: TableInfo, row: Row, locks: Key[] = []) {
  const record = recordKey(table, row);
  const values = recordValues(table, row);
  checkEntrySize(table, values, txn.entryLimit);
  if (table.clustered) {
    putUnique(txn, record, values);
    locks.push(record);
  } else txn.buffer.put(record, values, false);
  for (const index of table.indexes) {
    const key = indexKey(table, index, row);
    const handle = index.unique ? pick(table, row, table.handle) : NO_VALUES;
    if (isDistinct(index, row)) {
      putUnique(txn, key, handle);
      locks.push(key);
    } else txn.buffer.put(key, handle, false);
  }
  return locks;
}

/** Removes a row and its index entries. Returns the keys to lock. */
export function removeRow(txn: Transaction, table: TableInfo, row: Row): Key[] {
  const record = recordKey(table, row);
  const locks = [record];
  txn.buffer.delete(record);
  for (const index of table.indexes) {
    const key = indexKey(table, index, row);
    txn.buffer.delete(key);
    if (isDistinct(index, row)) locks.push(key);
  }
  return locks;
}

/**
 * Replaces a row: only entries that change are touched. Returns the keys to lock. Throws 1062.
 */
export function replaceRow(
  { txn, bugs }: StatementContext,
  table: TableInfo,
  before: Row,
  after: Row,
): Key[] {
  const from = recordKey(table, before);
  const to = recordKey(table, after);
  const locks = [from];
  const values = recordValues(table, after);
  checkEntrySize(table, values, txn.entryLimit);
  const moved = from.encoded !== to.encoded;
  if (moved) {
    txn.buffer.delete(from);
    putUnique(txn, to, values);
    locks.push(to);
  } else txn.buffer.put(to, values, isPresumedAbsent(txn, to));
  for (const index of table.indexes) {
    const old = indexKey(table, index, before);
    const next = indexKey(table, index, after);
    const same = old.encoded === next.encoded;
    if (isDistinct(index, before) && (!same || txn.locksUnchanged)) locks.push(old);
    const handle = index.unique ? pick(table, after, table.handle) : NO_VALUES;
    if (same && !moved && index.unique) txn.buffer.putUntouched(next, handle, to);
    if (same && !(moved && index.unique)) continue;
    if (!same && !bugs.has('sql.indexEntryLeft')) txn.buffer.delete(old);
    if (!same && isDistinct(index, after)) {
      putUnique(txn, next, handle);
      locks.push(next);
    } else txn.buffer.put(next, handle, isPresumedAbsent(txn, next));
  }
  return locks;
}

/** Whether a key is presumed not to exist. Rewriting the key must preserve the flag. */
function isPresumedAbsent(txn: Transaction, key: Key): boolean {
  return txn.buffer.get(key)?.presumeNotExists === true;
}

/**
 * A locked key is checked only once, as client-go remembers whether it existed. After a lost lock,
 * a second read could find another transaction's row, and fail even a DELETE with 1062.
 */
function isJustInserted(txn: Transaction, key: Key): boolean {
  const own = txn.buffer.get(key);
  return own?.presumeNotExists === true && !own.isRewrite;
}

/** Row header: version, flags, two column counts. Each column then has an id and an end offset. */
const HEADER = 6;
const COLUMN = 4;
/** `t`, the table id, `_r`, the row id. */
const KEY = 19;

/**
 * Throws 8025 for a record that is too large for one entry of a store. Source: client-go
 * `MemDB.Set`, TiDB `util/rowcodec/row.go`.
 */
function checkEntrySize(table: TableInfo, values: readonly Stored[], limit: number): void {
  let characters = 0;
  for (const value of values) if (typeof value === 'string') characters += value.length;
  // A UTF-16 unit takes at most three bytes, and the rest of a row is small.
  if (characters < limit / 4) return;
  let size = KEY + HEADER;
  for (const [i, value] of values.entries()) {
    size += COLUMN;
    if (value === null) continue;
    size += COLUMN + valueBytes(value, typeAt(table, table.stored[i] as number).bytes === true);
  }
  if (size <= limit) return;
  const text = `entry too large, the max entry size is ${limit}, the size of data is ${size}`;
  throw new SqlError(ER.ENTRY_TOO_LARGE, text);
}

/** Integers take as few bytes as they need. */
function valueBytes(value: NonNullable<Stored>, isBinary: boolean): number {
  if (typeof value === 'string') return isBinary ? value.length : utf8Bytes(value);
  const whole = typeof value === 'bigint' ? value : BigInt(Math.trunc(value));
  return [1, 2, 4].find((bytes) => BigInt.asIntN(8 * bytes, whole) === whole) ?? 8;
}

/** A changed row whose foreign keys are checked at the end of the statement. */
export interface LinkedRow {
  readonly table: TableInfo;
  readonly links: Links;
  /** Undefined for an inserted row. */
  readonly before: Row | undefined;
  /** Undefined for a deleted row. */
  readonly after: Row | undefined;
}

/** Records a change if the table has, or is referenced by, foreign keys. */
export function noteChange(
  ctx: StatementContext,
  { table, links }: { readonly table: TableInfo; readonly links: Links | undefined },
  before: Row | undefined,
  after: Row | undefined,
): void {
  if (links !== undefined) ctx.linkedRows.push({ table, links, before, after });
}

/** IGNORE: undoes a row change that violates a foreign key. */
export function undoChange(ctx: StatementContext, { table, before, after }: LinkedRow): void {
  if (after === undefined) addRow(ctx.txn, table, before as Row);
  else if (before === undefined) removeRow(ctx.txn, table, after);
  else replaceRow(ctx, table, after, before);
  ctx.affectedRows--;
}

/** An existing row that has a unique key which the statement is about to write. */
interface Duplicate {
  readonly row: Row;
  readonly key: Key;
  /** Message of error 1062. */
  readonly message: string;
}

/**
 * Finds an existing row with any of these keys, as REPLACE, ON DUPLICATE KEY UPDATE and IGNORE do
 * before writing.
 */
export function* duplicateOf(
  ctx: StatementContext,
  table: TableInfo,
  keys: readonly Key[],
): Wait<Duplicate | undefined> {
  for (const key of keys) {
    const values = yield* currentValues(ctx, key);
    if (values === undefined) continue;
    const index = table.indexes.find(({ space }) => space.id === key.space.id);
    const handle = index ? handleOfEntry(index, key, values) : key.values;
    const stored = index ? yield* currentValues(ctx, handleKey(table, handle)) : values;
    if (stored === undefined) continue;
    return { row: rowOf(table, handle, stored), key, message: duplicateEntry(key).message };
  }
  return undefined;
}

/** Current values of a key: the transaction's own change, else the newest committed ones. */
function* currentValues(ctx: StatementContext, key: Key): Wait<readonly Stored[] | undefined> {
  const own = ctx.txn.buffer.get(key);
  if (own !== undefined) return own.values;
  return yield* ctx.txn.get(key, ctx.forUpdateTs);
}

/**
 * Reads the input rows of a DML statement. TiDB processes them chunk by chunk, so only one chunk at
 * a time is tracked for operator `id`; the written rows are tracked in the transaction's buffer.
 */
export function* readRows(ctx: StatementContext, id: number, plan: Plan): Wait<Stored[][]> {
  const tracker = ctx.memory.newExecutorTracker(id);
  const track = (chunk: Chunk): Wait<void> =>
    tracker.replaceBytesUsed(pageBytes(chunk, plan.types));
  try {
    const chunks = yield* drain(plan.open(ctx), track);
    const last = chunks.at(-1);
    const point = 'at the end of its input';
    ctx.memory.audit?.compare('dml-input', tracker, last ? pageBytes(last, plan.types) : 0, point);
    return chunks.flatMap(tuplesOf);
  } finally {
    tracker.close();
  }
}

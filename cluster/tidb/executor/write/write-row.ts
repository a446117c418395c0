import { SqlError } from '../../../shared/errors.ts';
import type { Key, Stored } from '../../../shared/key.ts';
import type { Wait } from '../../../sim/index.ts';
import type { Chunk } from '../../chunk.ts';
import { duplicateEntry } from '../../ddl/duplicate-entry.ts';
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
import { tuplesOf } from '../rows/columns.ts';
import { lockForUpdate } from './select-lock.ts';

const NO_VALUES: readonly Stored[] = [];

/** Whether an index lets only one row have this key: it is unique and nothing in it is NULL. */
function isDistinct(index: IndexInfo, row: Row): boolean {
  return index.unique && !index.columns.some((at) => row[at] === null);
}

/**
 * Writes a key that must be unique. Throws 1062 if this transaction has written it; whether
 * the store has it is asked later, but not for a key that this transaction has removed.
 */
function putUnique(txn: Transaction, key: Key, values: readonly Stored[]): void {
  const own = txn.buffer.get(key);
  if (own?.values !== undefined) throw duplicateEntry(key);
  txn.buffer.put(key, values, own === undefined || own.presumeNotExists);
}

/**
 * Locks what a statement of a pessimistic transaction has written: records, and the entries of
 * unique indexes, new ones and old ones. The stores refuse a key that must be absent and is not; of
 * one that the transaction has locked before, they are asked for the value. Throws 1062. Source:
 * TiDB `handlePessimisticDML`, `KeyNeedToLock`.
 *
 * @param checked the statement has seen which keys are absent
 */
export function* lockWritten(
  ctx: StatementContext,
  keys: readonly Key[],
  checked = false,
): Wait<void> {
  const { txn, forUpdateTs } = ctx;
  if (!txn.pessimistic) return;
  const now = txn.checksInPlace || checked ? keys : keys.filter((key) => !presumed(txn, key));
  const held = checked ? [] : now.filter((key) => txn.holds(key) && presumed(txn, key));
  if (held.length > 0) {
    const found = yield* txn.batchGet(held, forUpdateTs);
    const taken = held.find((_, i) => found[i] !== undefined);
    if (taken !== undefined) throw duplicateEntry(taken);
  }
  if (now.length > 0) yield* lockForUpdate(ctx, now);
}

/**
 * The keys to lock of a row that a statement was to change, and that has its new values already.
 */
export function unchangedKeys(txn: Transaction, table: TableInfo, row: Row): Key[] {
  return [recordKey(table, row), ...(txn.locksUnchanged ? uniqueKeys(table, row) : [])];
}

/** The keys by which another row can be a duplicate of this one. */
export function uniqueKeys(table: TableInfo, row: Row): Key[] {
  const keys = table.clustered ? [recordKey(table, row)] : [];
  for (const index of table.indexes) {
    if (isDistinct(index, row)) keys.push(indexKey(table, index, row));
  }
  return keys;
}

/** A row's unique keys that it did not have before. */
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
  } else txn.buffer.put(to, values, presumed(txn, to));
  for (const index of table.indexes) {
    const old = indexKey(table, index, before);
    const next = indexKey(table, index, after);
    const same = old.encoded === next.encoded;
    if (isDistinct(index, before) && (!same || txn.locksUnchanged)) locks.push(old);
    if (same && !(moved && index.unique)) continue;
    const handle = index.unique ? pick(table, after, table.handle) : NO_VALUES;
    if (!same && !bugs.has('sql.indexEntryLeft')) txn.buffer.delete(old);
    if (!same && isDistinct(index, after)) {
      putUnique(txn, next, handle);
      locks.push(next);
    } else txn.buffer.put(next, handle, presumed(txn, next));
  }
  return locks;
}

/** Whether a key is presumed to be absent; it still is when it is written anew. */
function presumed(txn: Transaction, key: Key): boolean {
  return txn.buffer.get(key)?.presumeNotExists === true;
}

/**
 * Version, flags and two counts of columns; then each column's number, and where its value ends.
 */
const HEADER = 6;
const COLUMN = 4;
/** `t`, the table's number, `_r`, the row's number. */
const KEY = 19;

/**
 * Throws 8025 for a record that is too large for one entry of a store. Source: client-go
 * `MemDB.Set`, TiDB `util/rowcodec/row.go`.
 */
function checkEntrySize(table: TableInfo, values: readonly Stored[], limit: number): void {
  let characters = 0;
  for (const value of values) if (typeof value === 'string') characters += value.length;
  // A character has three bytes at most; the rest of a row is small.
  if (characters < limit / 4) return;
  let size = KEY + HEADER;
  for (const [i, value] of values.entries()) {
    size += COLUMN;
    if (value === null) continue;
    size += COLUMN + valueBytes(value, typeAt(table, table.stored[i] as number).bytes === true);
  }
  if (size <= limit) return;
  const text = `entry too large, the max entry size is ${limit}, the size of data is ${size}`;
  throw new SqlError(8025, text);
}

/** Integers take as few bytes as they need. */
function valueBytes(value: NonNullable<Stored>, isBinary: boolean): number {
  if (typeof value === 'string') return isBinary ? value.length : utf8Bytes(value);
  const whole = typeof value === 'bigint' ? value : BigInt(Math.trunc(value));
  return [1, 2, 4].find((bytes) => BigInt.asIntN(8 * bytes, whole) === whole) ?? 8;
}

/** A changed row of a table with foreign keys: they are looked at when the statement is done. */
export interface LinkedRow {
  readonly table: TableInfo;
  readonly links: Links;
  /** Undefined: it is new. */
  readonly before: Row | undefined;
  /** Undefined: it is gone. */
  readonly after: Row | undefined;
}

/** Takes note of a change, if the table has to do with foreign keys. */
export function noteChange(
  ctx: StatementContext,
  { table, links }: { readonly table: TableInfo; readonly links: Links | undefined },
  before: Row | undefined,
  after: Row | undefined,
): void {
  if (links !== undefined) ctx.linkedRows.push({ table, links, before, after });
}

/** IGNORE: a row that a foreign key forbids to change stays as it was. */
export function takeBack(ctx: StatementContext, { table, before, after }: LinkedRow): void {
  if (after === undefined) addRow(ctx.txn, table, before as Row);
  else if (before === undefined) removeRow(ctx.txn, table, after);
  else replaceRow(ctx, table, after, before);
  ctx.affectedRows--;
}

/** A row that has one of the keys a statement wants to give to another. */
interface Duplicate {
  readonly row: Row;
  readonly key: Key;
  /** Message of error 1062. */
  readonly message: string;
}

/**
 * Looks for a row that has one of some keys already, as REPLACE, ON DUPLICATE KEY UPDATE and IGNORE
 * do before they write.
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
 * Reads the rows that a statement is to change or to insert. TiDB changes them chunk by chunk, so
 * that one chunk at a time is charged to the operator with this number, and the changed rows to the
 * transaction's buffer.
 */
export function* readRows(ctx: StatementContext, id: number, plan: Plan): Wait<Stored[][]> {
  const tracker = ctx.memory.newExecutorTracker(id);
  const pay = (chunk: Chunk): Wait<void> => tracker.replaceBytesUsed(pageBytes(chunk, plan.types));
  try {
    return (yield* drain(plan.open(ctx), pay)).flatMap(tuplesOf);
  } finally {
    tracker.close();
  }
}

import { folds, sortKey } from '../../shared/collations/sort-key.ts';
import { type Key, makeKey, type Stored } from '../../shared/key.ts';
import { type IndexInfo, type TableInfo, typeAt } from './catalog.ts';
import type { SqlType } from './catalog-type.ts';

/** A row as stored values, in the order of the table's columns. */
export type Row = readonly Stored[];

/**
 * A value in key form. Under PAD SPACE trailing spaces are insignificant, so keys omit them, except
 * in binary strings.
 */
export function keyValue(value: Stored, type: SqlType): Stored {
  if (typeof value !== 'string' || type.bytes === true) return value;
  return type.collation !== undefined || value.endsWith(' ')
    ? sortKey(value, type.collation)
    : value;
}

export function memberOf({ members = [], collation }: SqlType, text: string): string | undefined {
  const key = sortKey(text, collation);
  return members.find((member) => sortKey(member, collation) === key);
}

/** Whether a key preserves a value exactly. If not, the record stores it a second time. */
export function isWholeInKey({ kind, name, bytes, members, collation }: SqlType): boolean {
  if (kind !== 'string' || bytes === true) return true;
  return !folds(collation) && (name === 'CHAR' || members !== undefined);
}

export function recordKey(table: TableInfo, row: Row): Key {
  const { records, handle } = table;
  return withOriginalValues(makeKey(records, pick(table, row, handle)), row, handle);
}

export function handleKey(table: TableInfo, handle: readonly Stored[]): Key {
  return makeKey(table.records, handle);
}

export function recordValues(table: TableInfo, row: Row): Stored[] {
  const { stored } = table;
  const values: Stored[] = new Array(stored.length);
  for (let i = 0; i < stored.length; i++) values[i] = row[stored[i] as number] as Stored;
  return values;
}

/** Assembles a row from a record's key and values. */
export function rowOf(table: TableInfo, key: Row, values: Row): Stored[] {
  const row: Stored[] = new Array(table.columns.length);
  const { handle, stored } = table;
  for (let i = 0; i < handle.length; i++) row[handle[i] as number] = key[i] as Stored;
  for (let i = 0; i < stored.length; i++) row[stored[i] as number] = values[i] as Stored;
  return row;
}

export function indexKey(table: TableInfo, index: IndexInfo, row: Row): Key {
  const { columns, handleInKey, unique } = index;
  const values = pick(table, row, columns, handleInKey ? table.handle.length : 0);
  const needsHandle = !unique || values.includes(null);
  for (let i = columns.length; i < values.length; i++) {
    const offset = table.handle[i - columns.length] as number;
    values[i] = needsHandle ? keyValue(row[offset] as Stored, typeAt(table, offset)) : null;
  }
  return withOriginalValues(makeKey(index.space, values), row, index.columns);
}

/** Attaches the original column values to a key whose stored values differ, for messages. */
function withOriginalValues(key: Key, row: Row, offsets: readonly number[]): Key {
  for (let i = 0; i < offsets.length; i++) {
    if (row[offsets[i] as number] === key.values[i]) continue;
    key.spelled = offsets.map((at) => row[at] as Stored);
    break;
  }
  return key;
}

export function handleOfEntry(index: IndexInfo, key: Key, values: readonly Stored[]): Row {
  return index.unique ? values : key.values.slice(index.columns.length);
}

/**
 * The values at some offsets in key form, with `more` spare slots. Keys are long-lived, so the
 * array is sized exactly.
 */
export function pick(table: TableInfo, row: Row, offsets: readonly number[], more = 0): Stored[] {
  const values: Stored[] = new Array(offsets.length + more);
  for (let i = 0; i < offsets.length; i++) {
    const offset = offsets[i] as number;
    values[i] = keyValue(row[offset] as Stored, typeAt(table, offset));
  }
  return values;
}

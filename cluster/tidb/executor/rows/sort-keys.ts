/**
 * Key columns for grouping, joining and sorting. Under a case- or accent-insensitive collation each
 * string is replaced by its sort key, so that operators can still compare codes and characters.
 */

import { cached } from '../../../../base/cached.ts';
import { folds, sortKey } from '../../../shared/collations/sort-key.ts';
import { type Column, StringColumn } from '../../../shared/columns/column.ts';
import { Dictionary } from '../../../shared/columns/dictionary.ts';
import type { Chunk } from '../../chunk.ts';
import { ensureCapacity } from '../../ensure-capacity.ts';
import type { SqlType } from '../../schema/catalog-type.ts';
import type { Compiled, StatementContext } from '../context.ts';
import { jsonKey } from '../expression/json/json-document.ts';
import { computeColumn } from './columns.ts';

/** Cache of the sort keys of a dictionary's strings, for one collation. */
interface SortKeys {
  readonly keys: Dictionary;
  /** Code of the sort key + 1, indexed by the string's code. */
  known: Int32Array;
}

const SORT_KEYS = new WeakMap<Dictionary, Map<string | undefined, SortKeys>>();

/** Whether strings of this type compare otherwise than by their characters under PAD SPACE. */
export function hasSortKeys({ collation, json, bytes }: SqlType): boolean {
  return json === true || bytes === true || folds(collation);
}

function sortKeyOf(text: string, { collation, json, bytes }: SqlType): string {
  // Operators ignore trailing spaces, which are significant in a binary string.
  if (bytes === true) return `${text}\0`;
  return json === true ? jsonKey(text) : sortKey(text, collation);
}

/** Converts a column to sort keys; returns it unchanged under `utf8mb4_bin`. */
export function keyColumn(column: Column, type: SqlType): Column {
  if (column.kind !== 'string' || column.allNull || !hasSortKeys(type)) return column;
  const { collation = type.json ? 'json' : 'binary' } = type;
  const { dictionary, codes, length } = column;
  const all = cached(SORT_KEYS, dictionary, () => new Map<string | undefined, SortKeys>());
  const own = cached(all, collation, () => ({ keys: new Dictionary(), known: new Int32Array(0) }));
  own.known = ensureCapacity(own.known, dictionary.strings.length);
  const { keys, known } = own;
  const keyed = new StringColumn(Math.max(1, length), keys);
  for (let row = 0; row < length; row++) {
    const code = codes[row] as number;
    if (code >= 0) known[code] ||= keys.code(sortKeyOf(column.get(row) as string, type)) + 1;
    keyed.codes[row] = code < 0 ? code : (known[code] as number) - 1;
  }
  keyed.length = length;
  return keyed;
}

export function keyColumns(columns: readonly Column[], types: readonly SqlType[]): Column[] {
  return columns.map((column, i) => keyColumn(column, types[i] as SqlType));
}

export function computeKey(ctx: StatementContext, compiled: Compiled, chunk: Chunk): Column {
  return keyColumn(computeColumn(ctx, compiled, chunk), compiled.type);
}

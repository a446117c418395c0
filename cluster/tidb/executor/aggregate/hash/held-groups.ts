/** For the memory audit: the sizes of a HashAgg's parts, from the groups that they hold. */
import type { Column } from '../../../../shared/columns/column.ts';
import type { Chunk } from '../../../chunk.ts';
import { dataBytes, sumOf } from '../../../memory/chunk-bytes.ts';
import { extraBuckets } from '../../held-bytes.ts';
import type { Groups } from '../grouping.ts';
import type { GroupBytes } from './hash-agg-bytes.ts';
import type { GroupParts } from './partial-groups.ts';

/** The encoded keys of groups. */
function keyBytes({ codec }: GroupBytes, { columns, length }: Chunk): number {
  let sum = 0;
  if (length === 0) return sum;
  codec.lengths(columns, 0, length, (each, count) => {
    sum += each * count;
  });
  return sum;
}

/** The keys and partial results of groups, with the keys that are also output columns. */
function entryBytes(bytes: GroupBytes, keys: Chunk): number {
  const { columns, length } = keys;
  if (length === 0) return 0;
  const strings = sumOf(bytes.keptStrings, (key) => dataBytes(columns[key] as Column, length));
  return keyBytes(bytes, keys) + length * bytes.states + strings;
}

/** The growth of a set of group keys. */
function setBytes(bytes: GroupBytes, keys: Chunk): number {
  const { stringSetBucket, setCountsKeys } = bytes.tables;
  return stringSetBucket * extraBuckets(keys.length) + (setCountsKeys ? keyBytes(bytes, keys) : 0);
}

/** Groups in one map that owns their values: a restored partition, or a single-threaded HashAgg. */
export function ownMapBytes(bytes: GroupBytes, groups: Groups): number {
  const buckets = bytes.tables.aggBucket * extraBuckets(groups.count);
  return buckets + entryBytes(bytes, groups.keyRows) + groups.countValueBytes();
}

/** The map and the key set of a single-threaded HashAgg. */
export function unparallelBytes(bytes: GroupBytes, groups: Groups): number {
  const empty = bytes.tables.aggBucket + bytes.tables.stringSetBucket;
  return empty + ownMapBytes(bytes, groups) + setBytes(bytes, groups.keyRows);
}

/** The tables that the workers of a parallel HashAgg start with. */
export function emptyWorkersBytes({ bytes: { tables }, concurrency }: GroupParts): number {
  return (
    concurrency * (2 * tables.aggBucket + (tables.finalTakesOver ? 0 : tables.stringSetBucket))
  );
}

/** The maps of a partial worker, without the variable-length values of its aggregates. */
export function partialMapsBytes(
  { bytes, concurrency }: GroupParts,
  keys: readonly Chunk[],
): number {
  const { tables, codec, slice } = bytes;
  const groupsByMap = new Int32Array(tables.mapPerFinalWorker ? concurrency : 1);
  let entries = 0;
  for (const chunk of keys.filter(({ length }) => length > 0)) {
    const { columns, length } = chunk;
    const maps = groupsByMap.length;
    const sizes = maps === 1 ? [length] : codec.routes(columns, 0, length, maps).sizes;
    for (const [map, size] of sizes.entries()) (groupsByMap[map] as number) += size;
    entries += entryBytes(bytes, chunk) + length * slice;
  }
  return entries + tables.aggBucket * sumOf(groupsByMap, extraBuckets);
}

/**
 * The tables of a final worker, whose values stay with the partial workers.
 *
 * @param adopted groups of the partial worker whose map it takes over, from v8.0
 */
export function finalTablesBytes(bytes: GroupBytes, groups: Groups, adopted: number): number {
  const { tables, states, slice } = bytes;
  const { count, keyRows } = groups;
  if (tables.finalTakesOver)
    return tables.aggBucket * (extraBuckets(count) - extraBuckets(adopted));
  const entries = keyBytes(bytes, keyRows) + count * (states + slice);
  return tables.aggBucket * extraBuckets(count) + entries + setBytes(bytes, keyRows);
}

import { sumOf } from '../../memory/chunk-bytes.ts';
import type { TableBytes } from '../go-map-bytes.ts';
import { extraBuckets } from '../held-bytes.ts';
import { type BuildTable, ENTRY_BYTES, FIRST_SLICE, LARGEST_SLICE, SHARDS } from './build-table.ts';

/** For the memory audit: the size of a join's hash table, from a walk over its entries. */
export function heldTableBytes(table: BuildTable, { tracksJoinTable, joinBucket }: TableBytes) {
  if (!tracksJoinTable) return 0;
  const keysByShard = new Int32Array(SHARDS);
  let entries = 0;
  table.forEachEntry((hash, isFirstOfKey) => {
    entries++;
    if (isFirstOfKey) (keysByShard[(hash >>> 0) % SHARDS] as number)++;
  });
  let capacity = 0;
  for (let slice = FIRST_SLICE; capacity < entries; slice = Math.min(LARGEST_SLICE, 2 * slice)) {
    capacity += slice;
  }
  return capacity * ENTRY_BYTES + joinBucket * sumOf(keysByShard, extraBuckets);
}

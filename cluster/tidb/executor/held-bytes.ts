/**
 * For the memory audit: sizes of whole data structures. Operators track their growth step by step,
 * with other code, so that the two results check each other.
 */
import type { Chunk } from '../chunk.ts';
import { listBytes, sumOf } from '../memory/chunk-bytes.ts';
import type { SqlType } from '../schema/catalog-type.ts';
import { LOAD_FACTOR } from './go-map-bytes.ts';

/** Memory of chunks that are kept as they arrived. */
export function chunkListBytes(chunks: readonly Chunk[], types: readonly SqlType[]): number {
  return sumOf(chunks, (chunk) => listBytes(chunk, types));
}

/** Buckets of a Go map with this many keys, besides the one that it starts with. */
export function extraBuckets(keys: number): number {
  let buckets = 1;
  while (keys > LOAD_FACTOR * buckets) buckets *= 2;
  return buckets - 1;
}

import fc from 'fast-check';
import type { Stored } from '../../cluster/shared/key.ts';
import type { ProfileName } from '../../cluster/shared/profiles.ts';
import type { Chunk } from '../../cluster/tidb/chunk.ts';
import { BIGINT, DOUBLE, decimalType, TEXT } from '../../cluster/tidb/schema/catalog-type.ts';
import { ChunkSourcePlan, chunkOf } from './operator-world.ts';

/** Column types of the rows in spill tests: an integer and a string key, then values. */
export const ROW_TYPES = [BIGINT, TEXT, decimalType(10, 2), decimalType(40, 3), DOUBLE] as const;

/** Rows and settings for one run of an operator. */
export interface SpillTrial {
  readonly seed: number;
  readonly rows: number;
  /** Maximum number of distinct keys. */
  readonly keys: number;
  readonly chunkRows: number;
  /** Quota as a percentage of the memory that the operator uses without a quota. */
  readonly quotaPart: number;
  readonly concurrency: number;
  readonly profile: ProfileName;
}

/** Trials of all sizes. */
export const SPILL_TRIALS: fc.Arbitrary<SpillTrial> = fc.record({
  seed: fc.integer({ min: 1, max: 2 ** 30 }),
  rows: fc.integer({ min: 0, max: 4000 }),
  keys: fc.oneof(fc.integer({ min: 1, max: 20 }), fc.integer({ min: 1000, max: 6000 })),
  chunkRows: fc.integer({ min: 100, max: 3000 }),
  quotaPart: fc.integer({ min: 10, max: 90 }),
  concurrency: fc.integer({ min: 1, max: 5 }),
  profile: fc.constantFrom<ProfileName>('v5.5.0-nightly', 'v6.5.0', 'v8.5.0'),
});

/** Replaces an occasional value with NULL. */
function orNull(value: Stored, draw: number): Stored {
  return draw % 13 === 0 ? null : value;
}

/** Generates a trial's rows from its seed, so that a failing trial is short to print. */
export function rowsOf({ seed, rows, keys }: SpillTrial, prefix = ''): Stored[][] {
  let state = seed;
  const draw = (below: number): number => {
    state = (Math.imul(state, 1_103_515_245) + 12_345) >>> 0;
    return (state >>> 8) % below;
  };
  return Array.from({ length: rows }, () => {
    const key = draw(keys);
    const wide = key % 7 === 0 ? BigInt(key) * 2n ** 50n : key - 3;
    return [
      orNull(wide, draw(100)),
      orNull(`${prefix}k${key % 2 === 0 ? `${key} ` : key}`, draw(100)),
      orNull(draw(1_000_000) - 500_000, draw(100)),
      orNull(`${draw(1_000_000)}000000000000.${100 + draw(900)}`, draw(100)),
      orNull(draw(1024) / 4, draw(100)),
    ];
  });
}

/** Rows as an operator's input. */
export function sourceOf(rows: readonly (readonly Stored[])[], chunkRows: number): ChunkSourcePlan {
  return new ChunkSourcePlan(ROW_TYPES, rows.length, function* (): Iterable<Chunk> {
    for (let at = 0; at < rows.length; at += chunkRows) {
      yield chunkOf(ROW_TYPES, rows.slice(at, at + chunkRows));
    }
  });
}
